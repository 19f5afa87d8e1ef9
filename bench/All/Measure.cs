using System.Text.Json.Nodes;

namespace MesosOrleans.Bench.All;

/// <summary>One row of the table: a figure of a bench, and what is aimed at.</summary>
/// <param name="Text">What is measured.</param>
/// <param name="Read">The figure.</param>
/// <param name="Aim">The least or the most that it should be; null: none.</param>
/// <param name="IsLeast">Whether more is better.</param>
internal sealed record Measure(string Text, Func<JsonObject, double> Read, double? Aim = null, bool IsLeast = false)
{
    public Measure(string text, string name, double? aim = null, bool isLeast = false)
        : this(text, figures => (double)figures[name]!, aim, isLeast)
    {
    }

    /// <summary>The command line of another bench, by whose figure this one is divided; null: it stands for itself.</summary>
    public string? Of { get; init; }

    public bool? IsMet(double figure) => Aim is { } aim ? IsLeast ? figure >= aim : figure <= aim : null;
}

/// <summary>A bench as its command line has it, and the figures of it that are shown.</summary>
/// <param name="Full">Its flags.</param>
/// <param name="Quick">With <c>--quick</c>; null: it is left out then.</param>
/// <param name="Measures">The rows.</param>
internal sealed record BenchRun(string Full, string? Quick, params Measure[] Measures);
