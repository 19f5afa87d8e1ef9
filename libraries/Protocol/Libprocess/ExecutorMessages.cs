using System.Collections.Immutable;
using MesosOrleans.Wire;

namespace MesosOrleans.Protocol.Libprocess;

/// <summary>Messages between an executor driver and its agent (Mesos, src/messages/messages.proto).</summary>
internal static class ExecutorMessages
{
    public static readonly MessageType<RegisterExecutorMessage> RegisterExecutor =
        MessageType.Internal("RegisterExecutor", RegisterExecutorMessageCodec.Instance);
    public static readonly MessageType<ExecutorRegisteredMessage> ExecutorRegistered =
        MessageType.Internal("ExecutorRegistered", ExecutorRegisteredMessageCodec.Instance);
    public static readonly MessageType<SlaveIdMessage> ReconnectExecutor =
        MessageType.Internal("ReconnectExecutor", SlaveIdMessageCodec.Instance);
    public static readonly MessageType<ReregisterExecutorMessage> ReregisterExecutor =
        MessageType.Internal("ReregisterExecutor", ReregisterExecutorMessageCodec.Instance);
    public static readonly MessageType<ExecutorReregisteredMessage> ExecutorReregistered =
        MessageType.Internal("ExecutorReregistered", ExecutorReregisteredMessageCodec.Instance);
    public static readonly MessageType<UnreadMessage> ShutdownExecutor =
        MessageType.Internal("ShutdownExecutor", UnreadMessageCodec.Instance);
}

[Message]
internal sealed record RegisterExecutorMessage([property: Id(1)] FrameworkId FrameworkId, [property: Id(2)] ExecutorId ExecutorId);

[Message]
internal sealed record ExecutorRegisteredMessage(
    [property: Id(2)] ExecutorInfo ExecutorInfo,
    [property: Id(3)] FrameworkId FrameworkId,
    [property: Id(4)] FrameworkInfo FrameworkInfo,
    [property: Id(5)] SlaveId SlaveId,
    [property: Id(6)] SlaveInfo SlaveInfo);

[Message]
internal sealed record ReregisterExecutorMessage([property: Id(1)] ExecutorId ExecutorId, [property: Id(2)] FrameworkId FrameworkId)
{
    [Id(3)]
    public ImmutableArray<TaskInfo> Tasks { get; init; } = [];

    [Id(4)]
    public ImmutableArray<LibprocessUpdate> Updates { get; init; } = [];
}

[Message]
internal sealed record ExecutorReregisteredMessage([property: Id(1)] SlaveId SlaveId, [property: Id(2)] SlaveInfo SlaveInfo);
