using System.Collections.Immutable;
using MesosOrleans.Wire;

namespace MesosOrleans.Protocol.Libprocess;

/// <summary>Messages between a scheduler driver and the master (Mesos, src/messages/messages.proto).</summary>
internal static class SchedulerMessages
{
    public static readonly MessageType<SchedulerCallMessage> Call = new("mesos.scheduler.Call", SchedulerCallMessageCodec.Instance);
    public static readonly MessageType<DriverSubscribeCall> Subscribe = new(Call.Name, DriverSubscribeCallCodec.Instance);
    public static readonly MessageType<RegisterFrameworkMessage> RegisterFramework =
        MessageType.Internal("RegisterFramework", RegisterFrameworkMessageCodec.Instance);
    public static readonly MessageType<ReregisterFrameworkMessage> ReregisterFramework =
        MessageType.Internal("ReregisterFramework", ReregisterFrameworkMessageCodec.Instance);
    public static readonly MessageType<FrameworkIdMessage> UnregisterFramework =
        MessageType.Internal("UnregisterFramework", FrameworkIdMessageCodec.Instance);
    public static readonly MessageType<FrameworkIdMessage> DeactivateFramework =
        MessageType.Internal("DeactivateFramework", FrameworkIdMessageCodec.Instance);
    public static readonly MessageType<LegacyLaunchMessage> LaunchTasks =
        MessageType.Internal("LaunchTasks", LegacyLaunchMessageCodec.Instance);
    public static readonly MessageType<ReviveOffersMessage> ReviveOffers =
        MessageType.Internal("ReviveOffers", ReviveOffersMessageCodec.Instance);
    public static readonly MessageType<ReconcileTasksMessage> ReconcileTasks =
        MessageType.Internal("ReconcileTasks", ReconcileTasksMessageCodec.Instance);
    public static readonly MessageType<ResourceRequestMessage> ResourceRequest =
        MessageType.Internal("ResourceRequest", ResourceRequestMessageCodec.Instance);
    public static readonly MessageType<FrameworkRegisteredMessage> FrameworkRegistered =
        MessageType.Internal("FrameworkRegistered", FrameworkRegisteredMessageCodec.Instance);
    public static readonly MessageType<FrameworkRegisteredMessage> FrameworkReregistered =
        MessageType.Internal("FrameworkReregistered", FrameworkRegisteredMessageCodec.Instance);
    public static readonly MessageType<ResourceOffersMessage> ResourceOffers =
        MessageType.Internal("ResourceOffers", ResourceOffersMessageCodec.Instance);
    public static readonly MessageType<RescindMessage> RescindResourceOffer =
        MessageType.Internal("RescindResourceOffer", RescindMessageCodec.Instance);
    public static readonly MessageType<SlaveIdMessage> LostSlave = MessageType.Internal("LostSlave", SlaveIdMessageCodec.Instance);
    public static readonly MessageType<FrameworkErrorMessage> FrameworkError =
        MessageType.Internal("FrameworkError", FrameworkErrorMessageCodec.Instance);
}

[Message]
internal sealed record RegisterFrameworkMessage([property: Id(1)] FrameworkInfo Framework);

[Message]
internal sealed record ReregisterFrameworkMessage([property: Id(2)] FrameworkInfo Framework, [property: Id(3)] bool Failover);

/// <summary>Without tasks, this declines the offers.</summary>
[Message]
internal sealed record LegacyLaunchMessage([property: Id(1)] FrameworkId FrameworkId, [property: Id(5)] Filters Filters)
{
    [Id(2)]
    public OfferId? OfferId { get; init; }

    [Id(3)]
    public ImmutableArray<TaskInfo> Tasks { get; init; } = [];

    [Id(6)]
    public ImmutableArray<OfferId> OfferIds { get; init; } = [];
}

[Message]
internal sealed record ReviveOffersMessage([property: Id(1)] FrameworkId FrameworkId)
{
    [Id(2)]
    public ImmutableArray<string> Roles { get; init; } = [];
}

[Message]
internal sealed record ReconcileTasksMessage([property: Id(1)] FrameworkId FrameworkId)
{
    [Id(2)]
    public ImmutableArray<TaskStatusMessage> Statuses { get; init; } = [];
}

[Message]
internal sealed record ResourceRequestMessage([property: Id(1)] FrameworkId FrameworkId)
{
    [Id(2)]
    public ImmutableArray<ResourceRequest> Requests { get; init; } = [];
}

[Message]
internal sealed record FrameworkRegisteredMessage(
    [property: Id(1)] FrameworkId FrameworkId, [property: Id(2)] MasterInfoMessage MasterInfo);

/// <summary>A driver crashes unless there are as many PIDs as offers.</summary>
[Message]
internal sealed record ResourceOffersMessage
{
    [Id(1)]
    public ImmutableArray<OfferMessage> Offers { get; init; } = [];

    [Id(2)]
    public ImmutableArray<string> Pids { get; init; } = [];
}

[Message]
internal sealed record FrameworkErrorMessage([property: Id(2)] string Message);

/// <summary>SUBSCRIBE is the one call whose field numbers differ from the v1 API's.</summary>
[Message]
internal sealed record DriverSubscribeCall
{
    [Id(1)]
    public FrameworkId? FrameworkId { get; init; }

    [Id(2)]
    public SchedulerCallType? Type { get; init; }

    [Id(3)]
    public DriverSubscribeMessage? Subscribe { get; init; }
}

[Message]
internal sealed record DriverSubscribeMessage([property: Id(1)] FrameworkInfo FrameworkInfo)
{
    [Id(2)]
    public bool Force { get; init; }

    [Id(3)]
    public ImmutableArray<string> SuppressedRoles { get; init; } = [];

    [Id(4)]
    public OfferConstraintsMessage? OfferConstraints { get; init; }
}
