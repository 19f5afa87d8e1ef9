using MesosOrleans.Protocol;
using MesosOrleans.Wire;

namespace MesosOrleans.Operators;

/// <summary>What the masters tell who has subscribed to their state (mesos.master.Event).</summary>
[Message]
internal sealed record MasterEvent
{
    [Id(1)]
    public MasterEventType? Type { get; init; }

    [Id(2)]
    public SubscribedPart? Subscribed { get; init; }

    [Id(3)]
    public TaskAddedPart? TaskAdded { get; init; }

    [Id(4)]
    public TaskUpdatedPart? TaskUpdated { get; init; }

    [Id(5)]
    public AgentAddedPart? AgentAdded { get; init; }

    [Id(6)]
    public AgentRemovedPart? AgentRemoved { get; init; }

    [Id(7)]
    public FrameworkNewsPart? FrameworkAdded { get; init; }

    [Id(8)]
    public FrameworkNewsPart? FrameworkUpdated { get; init; }

    [Id(9)]
    public FrameworkRemovedPart? FrameworkRemoved { get; init; }

    /// <summary>A sign of life.</summary>
    public static MasterEvent Heartbeat { get; } = new() { Type = MasterEventType.Heartbeat };
}

[WireEnum]
internal enum MasterEventType
{
    Unknown = 0,
    Subscribed = 1,
    TaskAdded = 2,
    TaskUpdated = 3,
    AgentAdded = 4,
    AgentRemoved = 5,
    FrameworkAdded = 6,
    FrameworkUpdated = 7,
    FrameworkRemoved = 8,
    Heartbeat = 9,
}

[Message]
internal sealed record SubscribedPart
{
    [Id(1)]
    public StatePart? GetState { get; init; }

    [Id(2)]
    public double? HeartbeatIntervalSeconds { get; init; }
}

[Message]
internal sealed record TaskAddedPart([property: Id(1)] TaskSummary Task);

[Message]
internal sealed record TaskUpdatedPart([property: Id(1)] FrameworkId FrameworkId, [property: Id(2)] TaskStatus Status, [property: Id(3)] TaskState State);

[Message]
internal sealed record FrameworkNewsPart([property: Id(1)] FrameworkPart Framework);

[Message]
internal sealed record FrameworkRemovedPart([property: Id(1)] FrameworkInfo FrameworkInfo);

[Message]
internal sealed record AgentAddedPart([property: Id(1)] AgentPart Agent);

[Message]
internal sealed record AgentRemovedPart([property: Id(1)] SlaveId SlaveId);
