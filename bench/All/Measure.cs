using System.Text.Json.Nodes;

namespace MesosOrleans.Bench.All;

/// <summary>One row of the table: a figure of a bench, and what is aimed at.</summary>
/// <param name="Text">What is measured.</param>
/// <param name="Name">Of the figure in the bench's JSON, with a dot for one within an object. Its end is its unit.</param>
/// <param name="Aim">The least or the most that it should be; null: none.</param>
/// <param name="IsLeast">Whether more is better.</param>
internal sealed record Measure(string Text, string Name, double? Aim = null, bool IsLeast = false)
{
    private static readonly (string End, Func<double, double> Microseconds)[] Times =
        [("_per_s", rate => 1e6 / rate), ("_s", time => time * 1e6), ("_ms", time => time * 1e3), ("_us", time => time), (".ns", time => time / 1e3)];

    /// <summary>The command line of another bench, by whose figure this one is divided; null: it stands for itself.</summary>
    public string? Of { get; init; }

    public double Read(Turn turn) => (double)Name.Split('.').Aggregate((JsonNode)turn.Figures, (node, name) => node[name]!);

    /// <summary>How many bare calls take as long, of a rate as long as one item; null: the figure is no time, but a size, a count or a ratio.</summary>
    public double? InCalls(Turn turn) => Array.Find(Times, unit => Name.EndsWith(unit.End, StringComparison.Ordinal)).Microseconds?.Invoke(Read(turn)) / turn.CallMicroseconds;

    public bool? IsMet(double figure) => Aim is { } aim ? IsLeast ? figure >= aim : figure <= aim : null;
}

/// <summary>A bench as its command line has it, and the figures of it that are shown.</summary>
/// <param name="Full">Its name and flags.</param>
/// <param name="Quick">The flags that <c>--quick</c> adds, or gives other values.</param>
/// <param name="Measures">The rows.</param>
internal sealed record BenchRun(string Full, string Quick, params Measure[] Measures)
{
    public string Arguments(bool isQuick) => isQuick ? string.Join(' ', Full.Split(' ').ExceptBy(Quick.Split(' ').Select(NameOf), NameOf).Append(Quick)) : Full;

    private static string NameOf(string flag) => flag.Split('=')[0];
}

/// <summary>One run of a bench.</summary>
/// <param name="Figures">What it printed.</param>
/// <param name="CallMicroseconds">Its baseline: what a call that does nothing cost a silo just before.</param>
internal sealed record Turn(JsonObject Figures, double CallMicroseconds)
{
    /// <summary>The bench that measures the baseline, and the name of its figure.</summary>
    public const string BaselineCommand = "baseline", BareCall = "call_us";
}
