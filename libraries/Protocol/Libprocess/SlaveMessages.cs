using System.Collections.Immutable;
using MesosOrleans.Values;
using MesosOrleans.Wire;

namespace MesosOrleans.Protocol.Libprocess;

/// <summary>
/// Messages between a Mesos agent and its master (Mesos, src/messages/messages.proto). CheckpointResources and ApplyOperation are left out
/// on purpose: they are the only messages that make an agent delete a volume.
/// </summary>
internal static class SlaveMessages
{
    /// <summary>Agents before Mesos 0.21 know only these two, which have no body.</summary>
    public const string LegacyPing = "PING", LegacyPong = "PONG";

    public static readonly MessageType<RegisterSlaveMessage> RegisterSlave =
        MessageType.Internal("RegisterSlave", RegisterSlaveMessageCodec.Instance);
    public static readonly MessageType<ReregisterSlaveMessage> ReregisterSlave =
        MessageType.Internal("ReregisterSlave", ReregisterSlaveMessageCodec.Instance);
    public static readonly MessageType<SlaveRegisteredMessage> SlaveRegistered =
        MessageType.Internal("SlaveRegistered", SlaveRegisteredMessageCodec.Instance);
    public static readonly MessageType<SlaveReregisteredMessage> SlaveReregistered =
        MessageType.Internal("SlaveReregistered", SlaveReregisteredMessageCodec.Instance);
    public static readonly MessageType<SlaveIdMessage> UnregisterSlave =
        MessageType.Internal("UnregisterSlave", SlaveIdMessageCodec.Instance);
    public static readonly MessageType<PingSlaveMessage> PingSlave = MessageType.Internal("PingSlave", PingSlaveMessageCodec.Instance);
    public static readonly MessageType<UnreadMessage> PongSlave = MessageType.Internal("PongSlave", UnreadMessageCodec.Instance);
    public static readonly MessageType<FrameworkPidMessage> UpdateFramework =
        MessageType.Internal("UpdateFramework", FrameworkPidMessageCodec.Instance);
    public static readonly MessageType<RunTaskGroupMessage> RunTaskGroup =
        MessageType.Internal("RunTaskGroup", RunTaskGroupMessageCodec.Instance);
    public static readonly MessageType<FrameworkIdMessage> ShutdownFramework =
        MessageType.Internal("ShutdownFramework", FrameworkIdMessageCodec.Instance);
    public static readonly MessageType<NamedExecutorMessage> ShutdownExecutor =
        MessageType.Internal("ShutdownExecutor", NamedExecutorMessageCodec.Instance);
    public static readonly MessageType<ShutdownSlaveMessage> Shutdown =
        MessageType.Internal("Shutdown", ShutdownSlaveMessageCodec.Instance);
}

[Message]
internal sealed record RegisterSlaveMessage([property: Id(1)] SlaveInfo Slave, [property: Id(2)] string? Version)
{
    [Id(3)]
    public Resources CheckpointedResources { get; init; } = Resources.Empty;
}

[Message]
internal sealed record ReregisterSlaveMessage([property: Id(2)] SlaveInfo Slave, [property: Id(6)] string? Version)
{
    [Id(3)]
    public ImmutableArray<ReportedTask> Tasks { get; init; } = [];

    [Id(4)]
    public ImmutableArray<ExecutorInfo> ExecutorInfos { get; init; } = [];

    [Id(7)]
    public Resources CheckpointedResources { get; init; } = Resources.Empty;

    [Id(8)]
    public ImmutableArray<FrameworkInfo> Frameworks { get; init; } = [];
}

/// <summary>mesos.Task of any release. Unlike <see cref="TaskSummary"/>, it has all states and the role of its resources.</summary>
[Message]
internal sealed record ReportedTask(
    [property: Id(1)] string Name,
    [property: Id(2)] TaskId TaskId,
    [property: Id(3)] FrameworkId FrameworkId,
    [property: Id(5)] SlaveId SlaveId,
    [property: Id(6)] ToldState State)
{
    [Id(4)]
    public ExecutorId? ExecutorId { get; init; }

    [Id(7)]
    public Resources Resources { get; init; } = Resources.Empty;

    [Id(8)]
    public ImmutableArray<TaskStatusMessage> Statuses { get; init; } = [];

    [Id(11), Wire(Wraps = "labels")]
    public ImmutableArray<Label> Labels { get; init; } = [];

    [Id(12)]
    public DiscoveryInfo? Discovery { get; init; }

    [Id(13)]
    public ContainerInfo? Container { get; init; }

    [Id(14)]
    public string? User { get; init; }

    [Id(16)]
    public KillPolicy? KillPolicy { get; init; }

    [Id(110)]
    public string? AllocatedRole { get; init; }
}

[Message]
internal sealed record MasterSlaveConnection([property: Id(1)] double? TotalPingTimeoutSeconds);

[Message]
internal sealed record SlaveRegisteredMessage([property: Id(1)] SlaveId SlaveId, [property: Id(2)] MasterSlaveConnection? Connection);

[Message]
internal sealed record SlaveReregisteredMessage([property: Id(1)] SlaveId SlaveId, [property: Id(3)] MasterSlaveConnection? Connection);

/// <summary>An agent that is told that it is not connected registers again.</summary>
[Message]
internal sealed record PingSlaveMessage([property: Id(1)] bool Connected);

[Message]
internal sealed record FrameworkPidMessage([property: Id(1)] FrameworkId FrameworkId, [property: Id(2)] string? Pid);

[Message]
internal sealed record RunTaskGroupMessage(
    [property: Id(1)] FrameworkInfo Framework, [property: Id(2)] ExecutorInfo Executor, [property: Id(3)] TaskGroupMessage TaskGroup);

[Message]
internal sealed record NamedExecutorMessage([property: Id(1)] ExecutorId? ExecutorId, [property: Id(2)] FrameworkId? FrameworkId);

[Message]
internal sealed record ShutdownSlaveMessage([property: Id(1)] string? Message);
