using System.Collections.Immutable;
using MesosOrleans.Wire;

namespace MesosOrleans.Protocol;

/// <summary>What a scheduler is told over HTTP, as it travels (mesos.v1.scheduler.Event). One of the parts, as the type says.</summary>
[Message]
internal sealed record SchedulerEventMessage
{
    [Id(1)]
    public required SchedulerEventType? Type { get; init; }

    [Id(2)]
    public SubscriptionMessage? Subscribed { get; init; }

    [Id(3)]
    public OffersMessage? Offers { get; init; }

    [Id(4)]
    public RescindMessage? Rescind { get; init; }

    [Id(5)]
    public UpdateMessage? Update { get; init; }

    [Id(6)]
    public ExecutorDataMessage? Message { get; init; }

    [Id(7)]
    public FailureMessage? Failure { get; init; }

    [Id(8)]
    public ErrorMessage? Error { get; init; }

    [Id(9)]
    public InverseOffersMessage? InverseOffers { get; init; }

    [Id(10)]
    public RescindInverseOfferMessage? RescindInverseOffer { get; init; }

    [Id(11)]
    public OperationNewsMessage? UpdateOperationStatus { get; init; }

    /// <summary>A sign of life.</summary>
    public static SchedulerEventMessage Heartbeat { get; } = new() { Type = SchedulerEventType.Heartbeat };
}

/// <summary>Kinds of events (mesos.v1.scheduler.Event.Type).</summary>
[WireEnum]
internal enum SchedulerEventType
{
    Unknown = 0,
    Subscribed = 1,
    Offers = 2,
    Rescind = 3,
    Update = 4,
    Message = 5,
    Failure = 6,
    Error = 7,
    Heartbeat = 8,
    InverseOffers = 9,
    RescindInverseOffer = 10,
    UpdateOperationStatus = 11,
}

[Message]
internal sealed record SubscriptionMessage([property: Id(1)] FrameworkId FrameworkId)
{
    [Id(2)]
    public double? HeartbeatIntervalSeconds { get; init; }

    [Id(3)]
    public MasterInfoMessage? MasterInfo { get; init; }
}

[Message]
internal sealed record OffersMessage
{
    [Id(1)]
    public ImmutableArray<OfferMessage> Offers { get; init; } = [];
}

[Message]
internal sealed record RescindMessage([property: Id(1)] OfferId OfferId);

[Message]
internal sealed record InverseOffersMessage
{
    [Id(1)]
    public ImmutableArray<InverseOfferMessage> InverseOffers { get; init; } = [];
}

[Message]
internal sealed record RescindInverseOfferMessage([property: Id(1)] OfferId InverseOfferId);

[Message]
internal sealed record UpdateMessage([property: Id(1)] TaskStatusMessage Status);

[Message]
internal sealed record OperationNewsMessage([property: Id(1)] OperationStatusMessage Status);

/// <summary>An executor is no more; without one, a slave.</summary>
[Message]
internal sealed record FailureMessage
{
    [Id(1)]
    public SlaveId? SlaveId { get; init; }

    [Id(2)]
    public ExecutorId? ExecutorId { get; init; }

    [Id(3)]
    public int? Status { get; init; }
}
