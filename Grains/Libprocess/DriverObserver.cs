using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;
using MesosOrleans.Sessions;

namespace MesosOrleans.Libprocess;

/// <summary>One subscription of a driver. It lives in the framework grain's activation and writes the grain's events to the link.</summary>
internal sealed class DriverObserver(
    DriverState driver, FrameworkInfo info, IFrameworkGrain framework, DriverLedgerStore store, TimeProvider time) : ISchedulerObserver
{
    // A lost acknowledgement needs no handling: the update comes again with the next subscription.
    private readonly ClientSession<SchedulerCall> _session = new(framework.Submit, () => { }, _ => { }, time);

    public DriverState Driver => driver;

    public FrameworkInfo Info => info;

    public Epoch Epoch { get; private set; }

    /// <summary>Set by <see cref="Open"/>, for which the grain's events wait.</summary>
    public IPeerLink Link { get; private set; } = null!;

    public void Open(Epoch epoch, IPeerLink link)
    {
        (Epoch, Link) = (epoch, link);
        _session.Opened(epoch);
    }

    public void Send(SchedulerEvent happening) => Link.Send(driver, info, happening);

    /// <summary>Ends the subscription and leaves the link open.</summary>
    public void Detach()
    {
        Epoch = Epoch.None;
        _session.End();
    }

    public async Task<Receipt> Deliver(Epoch epoch, Batch<SchedulerEvent> events)
    {
        if (await Ping(epoch) is Receipt.Taken && store.Ledger.Prepare(_session.Incoming.Fresh(events)))
        {
            await store.Flush();
        }

        if (await Ping(epoch) is not Receipt.Taken)
        {
            return Receipt.UnknownSession;
        }

        while (!Link.IsBehind && _session.Incoming.TryTakeOne(events, out var happening))
        {
            Send(happening);
            if (store.Ledger.RecordSent(happening))
            {
                _ = store.Flush();
            }

            // Drivers do not acknowledge what the master itself reports.
            if (happening is SchedulerEvent.TaskUpdated { Update: var update }
                && update.Status is { IsReconciliation: false, Source: TaskStatusSource.Master })
            {
                _session.Outgoing.Hold(new SchedulerCall.Acknowledge(update.Status.TaskId, update.SlaveId, update.Uuid));
            }
        }

        return _session.Incoming.Fresh(events).IsEmpty ? Receipt.Taken : Receipt.Busy;
    }

    public async Task<Receipt> Ping(Epoch epoch) =>
        await _session.Has(epoch) && Epoch == epoch && !Link.Closed.IsCompleted ? Receipt.Taken : Receipt.UnknownSession;
}
