using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;
using MesosOrleans.Tasks;
using MesosOrleans.Wire;

namespace MesosOrleans.Http.Schedulers;

/// <summary>What a framework grain tells, in the words of the scheduler API of Mesos 1.x that this framework understands.</summary>
/// <param name="framework">With its capabilities.</param>
/// <param name="scheme">Of the agents' HTTP.</param>
internal sealed class SchedulerEvents(FrameworkInfo framework, string scheme)
{
    private readonly bool _hasRoles = framework.Has(FrameworkCapabilityType.MultiRole);
    private readonly bool _hasReservations = framework.Has(FrameworkCapabilityType.ReservationRefinement);
    private readonly bool _isPartitionAware = framework.Has(FrameworkCapabilityType.PartitionAware);

    /// <summary>The first event of a stream.</summary>
    /// <param name="id">The framework's from now on.</param>
    /// <param name="silo">That has the stream, and stands for the master.</param>
    /// <param name="heartbeat">Between two signs of life.</param>
    public static SchedulerEventMessage Subscribed(FrameworkId id, SiloFacts silo, TimeSpan heartbeat) => new()
    {
        Type = SchedulerEventType.Subscribed,
        Subscribed = new SubscriptionMessage(id)
        {
            HeartbeatIntervalSeconds = heartbeat.TotalSeconds,
            MasterInfo = MasterInfoMessage.Of(
                new() { Id = silo.Id, Ip = silo.Ip, Port = silo.Port, Pid = silo.Pid, Hostname = silo.Hostname, Domain = silo.Domain },
                MesosRelease.OfApis),
        },
    };

    /// <summary>The last event of a stream, where it has a reason to end.</summary>
    public static SchedulerEventMessage Error(string message) => new() { Type = SchedulerEventType.Error, Error = new ErrorMessage(message) };

    /// <summary>
    /// True for an update that its scheduler has to acknowledge: those that come from agents. What the masters say themselves has no UUID there, and is acknowledged by who hands it on.
    /// </summary>
    public static bool IsAcknowledged(TaskStatus status) => !status.IsReconciliation && status.Source is not TaskStatusSource.Master;

    public SchedulerEventMessage Of(SchedulerEvent happening) => happening switch
    {
        SchedulerEvent.OffersMade e => new() { Type = SchedulerEventType.Offers, Offers = new OffersMessage { Offers = [.. e.Offers.Select(Of)] } },
        SchedulerEvent.OfferRescinded e => new() { Type = SchedulerEventType.Rescind, Rescind = new RescindMessage(e.OfferId) },
        SchedulerEvent.InverseOffersMade e => new()
        {
            Type = SchedulerEventType.InverseOffers,
            InverseOffers = new InverseOffersMessage { InverseOffers = [.. e.InverseOffers.Select(Of)] },
        },
        SchedulerEvent.InverseOfferRescinded e =>
            new() { Type = SchedulerEventType.RescindInverseOffer, RescindInverseOffer = new(e.InverseOfferId) },
        SchedulerEvent.TaskUpdated e => new() { Type = SchedulerEventType.Update, Update = new UpdateMessage(Of(e.Update)) },
        SchedulerEvent.MessageReceived e => new() { Type = SchedulerEventType.Message, Message = new ExecutorDataMessage(e.SlaveId, e.ExecutorId, e.Data) },
        SchedulerEvent.ExecutorLost e => new()
        {
            Type = SchedulerEventType.Failure,
            Failure = new FailureMessage { SlaveId = e.SlaveId, ExecutorId = e.ExecutorId, Status = e.Status },
        },
        SchedulerEvent.SlaveLost e => new() { Type = SchedulerEventType.Failure, Failure = new FailureMessage { SlaveId = e.SlaveId } },
        SchedulerEvent.OperationUpdated e => new()
        {
            Type = SchedulerEventType.UpdateOperationStatus,
            UpdateOperationStatus = new(
                OperationStatusMessage.Of(e.Status) with { ConvertedResources = ResourceMessage.Of(e.Status.Converted, Format) }),
        },
        SchedulerEvent.OperationUnknown e => new()
        {
            Type = SchedulerEventType.UpdateOperationStatus,
            UpdateOperationStatus = new OperationNewsMessage(new OperationStatusMessage
            {
                OperationId = e.Operation.OperationId,
                State = OperationState.Unknown,
                Message = "Reconciliation: Operation is unknown",
                SlaveId = e.Operation.SlaveId,
            }),
        },
        SchedulerEvent.Error e => Error(e.Message),
        _ => throw new ArgumentOutOfRangeException(nameof(happening), happening, "not an event of a framework grain"),
    };

    private UrlMessage UrlOf(string? hostname, string? ip, int port) =>
        new(scheme, new AddressMessage { Hostname = hostname, Ip = ip ?? hostname, Port = port }) { Path = "/slave(1)" };

    private InverseOfferMessage Of(InverseOffer offer) =>
        InverseOfferMessage.Of(offer) with { Url = UrlOf(offer.Machine.Hostname, offer.Machine.Ip, offer.Port) };

    private OfferMessage Of(Offer offer) =>
        OfferMessage.Of(offer, _hasRoles ? offer.Role : null, Format) with { Url = UrlOf(offer.Hostname, offer.Ip, offer.Port) };

    private ResourceFormat Format => _hasReservations ? ResourceFormat.Stack : ResourceFormat.Role;

    private TaskStatusMessage Of(StatusUpdate update)
    {
        var status = update.Status;
        return new TaskStatusMessage
        {
            TaskId = status.TaskId,
            State = ToldStates.Of(status, _isPartitionAware),
            Message = status.Message,
            Source = status.Source,
            // What is asked for has this reason there, whatever its state comes from.
            Reason = status is { IsReconciliation: true, Reason: TaskStatusReason.SlaveRemovedByOperator or TaskStatusReason.TaskUnknown } ? TaskStatusReason.Reconciliation : status.Reason,
            Data = status.Data,
            SlaveId = status.SlaveId ?? update.SlaveId,
            // Clients look for an executor of every task that an agent has; that of a command bears its task's name.
            ExecutorId = status.ExecutorId ?? update.ExecutorId ?? (status.Source is TaskStatusSource.Master ? null : new ExecutorId(status.TaskId.Value)),
            Timestamp = status.Timestamp,
            Uuid = IsAcknowledged(status) ? update.Uuid : null,
            Healthy = status.Healthy,
            CheckStatus = status.CheckStatus,
            Limitation = status.Limitation,
            Labels = status.Labels,
            ContainerStatus = status.ContainerStatus,
            UnreachableTime = status.UnreachableTime,
        };
    }
}
