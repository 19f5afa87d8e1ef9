using System.Collections.Immutable;
using System.Globalization;
using MesosOrleans.Protocol;

namespace MesosOrleans.Flags;

/// <summary>The operator's ceilings for the limits that tasks ask for.</summary>
internal static class TaskLimitFlags
{
    private const string LimitsExpected = "cpus, mem in megabytes, or both, for example cpus:4,mem:8192";

    public static readonly Flag<ResourceLimits> MaxLimits = Flag.Of(
        "max_task_limits", new FlagKind<ResourceLimits>("LIMITS", LimitsExpected, ParseLimits), "",
        "Most that one task may burst to, for example cpus:4,mem:8192. A higher limit fails the task, and Infinity means this much.");

    public static readonly Flag<ImmutableDictionary<string, ulong>> MaxRlimits = Flag.Of(
        "max_task_rlimits",
        new FlagKind<ImmutableDictionary<string, ulong>>("LIMITS", "NAME:LIMIT pairs, for example nofile:65536", Rlimit.ParseCeilings), "",
        "Highest rlimits that a task may ask for, for example nofile:65536,memlock:unlimited. "
        + "For the others, only root may exceed the agent's own hard limit.");

    public static ImmutableArray<Flag> All { get; } = [MaxLimits, MaxRlimits];

    private static ResourceLimits ParseLimits(string text) =>
        text.Split([',', ';'], StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries).Aggregate(
            default(ResourceLimits),
            (all, pair) => pair.Split(':', StringSplitOptions.TrimEntries) is [("cpus" or "mem") and var name, var number]
                && all[name] is null && double.TryParse(number, CultureInfo.InvariantCulture, out var value) && value >= 0
                    ? name == "cpus" ? all with { Cpus = value } : all with { Mem = value }
                    : throw new FormatException($"'{pair}' is malformed or repeats a name: expected {LimitsExpected}"));
}
