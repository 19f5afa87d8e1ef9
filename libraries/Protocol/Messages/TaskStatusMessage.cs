using System.Collections.Immutable;
using MesosOrleans.Wire;

namespace MesosOrleans.Protocol;

/// <summary>A task's state in the words of the scheduler API of Mesos 1.x (mesos.v1.TaskStatus), which has more of them than <see cref="TaskState"/>.</summary>
[Message]
internal sealed record TaskStatusMessage
{
    [Id(1)]
    public required TaskId TaskId { get; init; }

    [Id(2)]
    public required ToldState State { get; init; }

    [Id(4)]
    public string? Message { get; init; }

    [Id(9)]
    public TaskStatusSource? Source { get; init; }

    [Id(10)]
    public TaskStatusReason? Reason { get; init; }

    [Id(3)]
    public ImmutableArray<byte> Data { get; init; } = [];

    [Id(5)]
    public SlaveId? SlaveId { get; init; }

    [Id(7)]
    public ExecutorId? ExecutorId { get; init; }

    [Id(6)]
    public double? Timestamp { get; init; }

    /// <summary>Null: it is not to be acknowledged.</summary>
    [Id(11)]
    public Guid? Uuid { get; init; }

    [Id(8)]
    public bool? Healthy { get; init; }

    [Id(15)]
    public CheckStatusInfo? CheckStatus { get; init; }

    [Id(12), Wire(Wraps = "labels")]
    public ImmutableArray<Label> Labels { get; init; } = [];

    [Id(13)]
    public ContainerStatus? ContainerStatus { get; init; }

    [Id(14)]
    public TimeSpan? UnreachableTime { get; init; }

    [Id(16)]
    public TaskResourceLimitation? Limitation { get; init; }
}

/// <summary>The states that schedulers of Mesos 1.x are told (mesos.v1.TaskState). Those that <see cref="TaskState"/> has not are ways to be lost.</summary>
[WireEnum("TASK_")]
internal enum ToldState
{
    Starting = 0,
    Running = 1,
    Finished = 2,
    Failed = 3,
    Killed = 4,
    Lost = 5,
    Staging = 6,

    /// <summary>Refused: it will be each time.</summary>
    Error = 7,
    Killing = 8,

    /// <summary>It did not come to be launched.</summary>
    Dropped = 9,

    /// <summary>Its slave does not answer and was given up.</summary>
    Unreachable = 10,

    /// <summary>It is nowhere any more.</summary>
    Gone = 11,

    /// <summary>An operator has removed its slave for ever.</summary>
    GoneByOperator = 12,

    /// <summary>Nobody can say whether it ever was.</summary>
    Unknown = 13,
}
