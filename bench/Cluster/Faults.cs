using System.Text.Json.Nodes;

namespace MesosOrleans.Bench;

/// <summary>What must not happen in a bench: work that fails is quick, and its figures say nothing.</summary>
internal static class Faults
{
    /// <summary>How many of the benches of <c>mesos bench all</c> have failed.</summary>
    public const string FailedBenches = "failed_benches";

    private static readonly string[] Counts = ["failed", "lost", "conflicting", "double_used", FailedBenches];

    /// <summary>Such as <c>failed 2, lost 1</c>; null: none.</summary>
    public static string? Of(JsonObject figures) =>
        string.Join(", ", Counts.Where(name => figures[name] is { } count && count.ToJsonString() != "0").Select(name => $"{name} {figures[name]}")) is { Length: > 0 } faults ? faults : null;
}
