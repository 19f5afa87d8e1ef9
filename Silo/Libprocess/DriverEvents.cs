using MesosOrleans.Frameworks;
using MesosOrleans.Http.Schedulers;
using MesosOrleans.Libprocess;
using MesosOrleans.Protocol;
using MesosOrleans.Protocol.Libprocess;

namespace MesosOrleans.Silo.Libprocess;

/// <summary>Translates the events of the v1 API into the messages that scheduler drivers of every release take.</summary>
/// <param name="scheme">Of the agents' HTTP.</param>
/// <param name="masterMoves">Drivers may later detect the master at another address.</param>
internal sealed class DriverEvents(string scheme, bool masterMoves)
{
    /// <summary>Returns null for what drivers have no callback for: inverse offers and operation feedback.</summary>
    public (string Name, byte[] Body)? Of(SchedulerEvent happening, DriverState driver, FrameworkInfo framework)
    {
        var id = framework.Id!.Value;
        return new SchedulerEvents(framework, scheme).Of(happening) switch
        {
            { Offers.Offers: var offers } when happening is SchedulerEvent.OffersMade made =>
                Encode(SchedulerMessages.ResourceOffers, new() { Offers = offers, Pids = [.. PidsOf(made, offers, driver)] }),
            { Rescind: { } rescind } => Encode(SchedulerMessages.RescindResourceOffer, rescind),
            { Update.Status: var status } => Encode(TaskMessages.StatusUpdate, UpdateOf(status, id, driver)),
            { Message: { } it } => Encode(TaskMessages.ExecutorToFramework, new(it.SlaveId, id, it.ExecutorId, it.Data)),
            { Failure: { SlaveId: { } slave, ExecutorId: { } executor, Status: var status } } =>
                Encode(TaskMessages.ExitedExecutor, new(slave, id, executor, status ?? -1)),
            { Failure.SlaveId: { } slave } => Encode(SchedulerMessages.LostSlave, new(slave)),
            { Error.Message: var error } => Encode(SchedulerMessages.FrameworkError, new(error)),
            _ => null,
        };
    }

    // A driver sends its framework messages to this PID, and keeps it across leaders. So it must not be that of a master that can move.
    private IEnumerable<string> PidsOf(SchedulerEvent.OffersMade made, IEnumerable<OfferMessage> offers, DriverState driver)
    {
        var mesosAgents = made.Offers.Where(offer => offer.IsOfMesosAgent).Select(offer => offer.SlaveId).ToHashSet();
        foreach (var offer in offers)
        {
            if (!masterMoves || offer.Url?.Address is not { } agent)
            {
                yield return driver.MasterPid;
                continue;
            }

            // A driver closes its connection to an agent at once, so only the key can tell the agent who has sent a message.
            var actor = mesosAgents.Contains(offer.SlaveId) ? "slave(1)" : $"slave(1){Sender.KeySeparator}{driver.MessageKey}";
            yield return $"{actor}@{agent.Ip ?? agent.Hostname}:{agent.Port}";
        }
    }

    private static StatusUpdateMessage UpdateOf(TaskStatusMessage status, FrameworkId framework, DriverState driver)
    {
        // An old driver drops an update in a state that it does not know, and one without a UUID.
        if (driver.IsLegacy && status.State > ToldState.Staging)
        {
            status = status with { State = status.State is ToldState.Killing ? ToldState.Running : ToldState.Lost };
        }

        var update = new LibprocessUpdate(framework, status, status.Timestamp ?? 0)
        {
            ExecutorId = status.ExecutorId,
            SlaveId = status.SlaveId,
            Uuid = status.Uuid ?? (driver.IsLegacy ? Guid.NewGuid() : null),
        };
        // Mesos 0.19 sends the acknowledgement to this PID.
        return new(update, status.Uuid is null ? null : driver.MasterPid);
    }

    private static (string, byte[]) Encode<T>(MessageType<T> type, T message) => (type.Name, type.Write(message));
}
