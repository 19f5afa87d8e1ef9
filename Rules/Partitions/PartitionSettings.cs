namespace MesosOrleans.Partitions;

/// <summary>The silo's flags for agents that stop answering.</summary>
public sealed record PartitionSettings
{
    /// <summary>The least time between two removals (<c>--agent_removal_rate_limit</c>); null for no limit.</summary>
    public TimeSpan? RemovalInterval { get; init; }

    public TimeSpan PruneInterval { get; init; } = TimeSpan.FromMinutes(15);

    public TimeSpan MaxAge { get; init; } = TimeSpan.FromDays(14);

    public int MaxCount { get; init; } = 102_400;
}
