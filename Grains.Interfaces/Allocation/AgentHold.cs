using System.Collections.Immutable;
using MesosOrleans.Values;

namespace MesosOrleans.Allocation;

/// <summary>
/// Keeps room on one agent for a service or job that waits. The service scheduler writes these records, and the allocator offers that room
/// to no other framework. A reservation could not do this, because it takes only resources that are already free.
/// </summary>
[GenerateSerializer, Immutable, Alias("mesos.AgentHold")]
internal sealed record AgentHold
{
    /// <summary>By agent ID.</summary>
    public static readonly Registrar.RecordKind<AgentHold> Kind = new("queue-hold");

    /// <summary>The scheduler's key of the work that waits.</summary>
    [Id(0)]
    public required string Work { get; init; }

    [Id(1)]
    public required string Role { get; init; }

    [Id(2)]
    public required string Host { get; init; }

    [Id(3)]
    public int Priority { get; init; }

    /// <summary>What one task needs, without roles. It is empty while the work waits for its quota.</summary>
    [Id(4)]
    public Resources PerTask { get; init; }

    [Id(5)]
    public int Tasks { get; init; }

    /// <summary>Since when the work has started nothing.</summary>
    [Id(6)]
    public DateTimeOffset WaitingSince { get; init; }

    /// <summary>When the time limits of the tasks in the way have passed. Null if one has none.</summary>
    [Id(7)]
    public DateTimeOffset? ExpectedAt { get; init; }

    /// <summary>The IDs of the tasks that are preempted for it, or will be once the hold is in force.</summary>
    [Id(8)]
    public ImmutableArray<string> Victims { get => field.IsDefault ? [] : field; init; }

    /// <summary>
    /// The role whose quota limit the work needs room in too. Work that yields to the hold takes none of it, on any agent.
    /// </summary>
    [Id(9)]
    public string? LimitedRole { get; init; }

    public Resources Total => Enumerable.Repeat(PerTask, Tasks).Aggregate(Resources.Empty, (sum, one) => sum + one);
}
