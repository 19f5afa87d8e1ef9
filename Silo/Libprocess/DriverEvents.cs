using MesosOrleans.Frameworks;
using MesosOrleans.Http.Schedulers;
using MesosOrleans.Protocol;
using MesosOrleans.Protocol.Libprocess;

namespace MesosOrleans.Silo.Libprocess;

/// <summary>Translates the events of the v1 API into the messages that scheduler drivers of every release take.</summary>
/// <param name="scheme">Of the agents' HTTP.</param>
/// <param name="masterMayMove">Drivers may later detect the master at another address.</param>
internal sealed class DriverEvents(string scheme, bool masterMayMove)
{
    /// <summary>Returns null for what drivers have no callback for: inverse offers and operation feedback.</summary>
    public (string Name, byte[] Body)? Of(SchedulerEvent happening, DriverState driver, FrameworkInfo framework)
    {
        var id = framework.Id!.Value;
        // Framework messages must go through the master. A driver keeps this PID across leaders, and warns at each launch without one.
        var agentPid = masterMayMove ? "" : driver.MasterPid;
        return new SchedulerEvents(framework, scheme).Of(happening) switch
        {
            { Offers.Offers: var offers } =>
                Encode(SchedulerMessages.ResourceOffers, new() { Offers = offers, Pids = [.. offers.Select(_ => agentPid)] }),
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
