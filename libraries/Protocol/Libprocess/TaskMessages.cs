using System.Collections.Immutable;
using MesosOrleans.Wire;

namespace MesosOrleans.Protocol.Libprocess;

/// <summary>Messages that several kinds of peers exchange about tasks (Mesos, src/messages/messages.proto).</summary>
internal static class TaskMessages
{
    public static readonly MessageType<RunTaskMessage> RunTask = MessageType.Internal("RunTask", RunTaskMessageCodec.Instance);
    public static readonly MessageType<LegacyKillMessage> KillTask = MessageType.Internal("KillTask", LegacyKillMessageCodec.Instance);
    public static readonly MessageType<StatusUpdateMessage> StatusUpdate =
        MessageType.Internal("StatusUpdate", StatusUpdateMessageCodec.Instance);
    public static readonly MessageType<StatusUpdateAcknowledgementMessage> StatusUpdateAcknowledgement =
        MessageType.Internal("StatusUpdateAcknowledgement", StatusUpdateAcknowledgementMessageCodec.Instance);
    public static readonly MessageType<FrameworkDataMessage> FrameworkToExecutor =
        MessageType.Internal("FrameworkToExecutor", FrameworkDataMessageCodec.Instance);
    public static readonly MessageType<FrameworkDataMessage> ExecutorToFramework =
        MessageType.Internal("ExecutorToFramework", FrameworkDataMessageCodec.Instance);
    public static readonly MessageType<ExitedExecutorMessage> ExitedExecutor =
        MessageType.Internal("ExitedExecutor", ExitedExecutorMessageCodec.Instance);
}

[Message]
internal sealed record FrameworkIdMessage([property: Id(1)] FrameworkId FrameworkId);

[Message]
internal sealed record SlaveIdMessage([property: Id(1)] SlaveId SlaveId);

/// <summary>Mesos 0.19 requires all four fields.</summary>
[Message]
internal sealed record RunTaskMessage(
    [property: Id(1)] FrameworkId? FrameworkId,
    [property: Id(2)] FrameworkInfo Framework,
    [property: Id(3)] string? Pid,
    [property: Id(4)] TaskInfo Task);

[Message]
internal sealed record LegacyKillMessage([property: Id(1)] FrameworkId FrameworkId, [property: Id(2)] TaskId TaskId)
{
    [Id(3)]
    public KillPolicy? KillPolicy { get; init; }
}

/// <summary>A driver acknowledges the update only if the message has a PID.</summary>
[Message]
internal sealed record StatusUpdateMessage([property: Id(1)] LibprocessUpdate Update, [property: Id(2)] string? Pid);

[Message]
internal sealed record StatusUpdateAcknowledgementMessage(
    [property: Id(1)] SlaveId SlaveId,
    [property: Id(2)] FrameworkId FrameworkId,
    [property: Id(3)] TaskId TaskId,
    [property: Id(4)] Guid Uuid);

[Message]
internal sealed record FrameworkDataMessage(
    [property: Id(1)] SlaveId SlaveId,
    [property: Id(2)] FrameworkId FrameworkId,
    [property: Id(3)] ExecutorId ExecutorId,
    [property: Id(4)] ImmutableArray<byte> Data);

[Message]
internal sealed record ExitedExecutorMessage(
    [property: Id(1)] SlaveId SlaveId,
    [property: Id(2)] FrameworkId FrameworkId,
    [property: Id(3)] ExecutorId ExecutorId,
    [property: Id(4)] int Status);
