using System.Globalization;

namespace MesosOrleans.Flags;

/// <summary>The silo's flags for agents that stop answering.</summary>
internal static class PartitionFlags
{
    private const string RateExpected = "a positive number of agents, a slash and a duration of at most 52weeks, for example 100/1mins";

    private static readonly TimeSpan Year = TimeSpan.FromDays(364);

    /// <summary>Its value is the time between two removals.</summary>
    public static readonly Flag<TimeSpan?> RemovalRateLimit = Flag.OptionalValue(
        "slave_removal_rate_limit", new FlagKind<TimeSpan>("N/DURATION", RateExpected, ParseRate),
        "Maximum rate at which agents that time out are removed or lose tasks, such as 100/1mins. By default, there is no limit.");

    public static readonly Flag<TimeSpan> GcInterval = Flag.Duration("registry_gc_interval", "15mins",
        "Time between checks for unreachable agents to remove.", min: TimeSpan.FromSeconds(1), max: Year);

    public static readonly Flag<TimeSpan> MaxAgentAge = Flag.Duration("registry_max_agent_age", "2weeks",
        "Time after which an unreachable agent is removed for good.", min: TimeSpan.Zero, max: Year * 100);

    public static readonly Flag<int> MaxAgentCount = Flag.Integer("registry_max_agent_count", 102_400,
        "Number of unreachable agents that the registry keeps. Pruning removes the oldest ones beyond it.");

    public static readonly Flag<int> MaxUnreachableTasks = Flag.Integer("max_unreachable_tasks_per_framework", 1000,
        "Number of unreachable tasks that the endpoints list for a framework.");

    public static readonly Flag[] All = [RemovalRateLimit, GcInterval, MaxAgentAge, MaxAgentCount, MaxUnreachableTasks];

    private static TimeSpan ParseRate(string text) =>
        text.Split('/') is [var count, var duration]
        && int.TryParse(count, NumberStyles.None, CultureInfo.InvariantCulture, out var agents) && agents > 0
        && DurationText.TryParse(duration, out var period) && period > TimeSpan.Zero && period <= Year
            ? period / agents
            : throw new FormatException($"'{text}' is not a rate: expected {RateExpected}");
}
