using MesosOrleans.Metrics;
using MesosOrleans.Partitions;
using MesosOrleans.Protocol;
using MesosOrleans.Sessions;
using MesosOrleans.Slaves;

namespace MesosOrleans.Frameworks;

/// <summary>What follows from a step, on its way to the scheduler, the slaves, the allocator and those who watch a task.</summary>
public sealed partial class FrameworkGrain
{
    /// <summary>Messages are dropped while so much waits for whom they are for: they are not reliable, and must not crowd out what is.</summary>
    private const int MessagesWaitingMax = 10_000;

    /// <summary>So long a refusal of calls takes.</summary>
    private static readonly TimeSpan RefusalTime = TimeSpan.FromMilliseconds(20);

    private readonly Backlog _callsToSlaves = new();
    private readonly SlaveLookup _lookup;

    private int EventsWaiting => (_scheduler?.Events.Count ?? 0) + _effects.Events.Count;

    private bool IsCrowded => _allowance.IsSpent || _machine.IsCrowded(EventsWaiting, _callsToSlaves.Count + _effects.Calls.Count);

    private Outbox<SchedulerEvent> SchedulerOutbox(Epoch epoch, ISchedulerObserver scheduler) => new(
        batch => scheduler.Deliver(epoch, batch),
        _ => LogSessionEnded(_log, Id.Value, epoch.ToString()),
        _time,
        e => LogFailed(_log, Id.Value, "events to the scheduler", e));

    private void TellFormer(SchedulerLine former) =>
        new Outbox<SchedulerEvent>(batch => former.Observer.Deliver(former.Epoch, batch), _ => { }, _time)
            .Add(new SchedulerEvent.Error("Framework failed over"));

    private void CarryOut()
    {
        foreach (var happening in _effects.Events)
        {
            if (happening is not SchedulerEvent.MessageReceived || _scheduler?.Events.Count < MessagesWaitingMax)
            {
                _scheduler?.Events.Add(happening);
                _instruments.ValidExecutorMessages.AddAny(happening is SchedulerEvent.MessageReceived ? 1 : 0);
            }
            else
            {
                _instruments.Dropped.Add(1);
                _instruments.InvalidExecutorMessages.Add(1);
            }
        }

        foreach (var (slave, call) in _effects.Calls)
        {
            var outbox = _slaves.To(slave);
            if (call is FrameworkCall.Acknowledge)
            {
                outbox.Hold(call);
            }
            else if (call is not FrameworkCall.Message || outbox.Count < MessagesWaitingMax)
            {
                outbox.Add(call);
            }
            else
            {
                _instruments.Dropped.Add(1);
                _instruments.InvalidMessages.Add(1);
            }
        }

        foreach (var end in _effects.Ends)
        {
            _instruments.TaskEnds.Count(end, _state.State.Info?.Has(FrameworkCapabilityType.PartitionAware) == true);
        }

        _instruments.Operations.CountEnded(_effects.InvalidOperations);
        foreach (var reason in _effects.RefusedOperations)
        {
            _refused.Add(reason);
        }

        foreach (var task in _effects.Forgotten)
        {
            _instruments.Moved(task.State, null);
        }

        foreach (var (from, task) in _effects.Moves)
        {
            _instruments.Moved(from, task.State);
            _launches.Moved(from, task);
            if (_watchers.Count > 0 && _watchers.TryGetValue(task.TaskId, out var watcher))
            {
                _ = watcher.Changed(task);
                if (task.State.IsTerminal())
                {
                    _watchers.Remove(task.TaskId);
                }
            }
        }

        _metrics.Show(_completed is null ? _state.State.Info : null, _state.State.Principal, _scheduler is not null);
        _metrics.Count(_effects);
        _effects.Clear();
        _gauges.Show(_state.State.Info is not null && _completed is null, _machine.Active, _scheduler is not null);
        Pace();
        WatchInverseOffers();
    }

    /// <summary>The timer runs only while one of the framework's agents is scheduled for maintenance.</summary>
    private void WatchInverseOffers()
    {
        _inverseOffers.SetActive(_machine.Active && _scheduler?.TakesInverseOffers == true);
        if (_inverseOffers.IsEmpty)
        {
            _inverseOfferTimer?.Dispose();
            _inverseOfferTimer = null;
        }
        else
        {
            _inverseOfferTimer ??= this.RegisterGrainTimer(RenewInverseOffers, _settings.AllocationInterval, _settings.AllocationInterval);
        }
    }

    private Task RenewInverseOffers()
    {
        if (!_machine.IsBehind)
        {
            _inverseOffers.Tick(_time.GetUtcNow(), _effects.Events);
            CarryOut();
        }

        return Task.CompletedTask;
    }

    /// <summary>A scheduler that catches up without a word is noticed at the next tick.</summary>
    private void Pace()
    {
        if (!_machine.Pace(EventsWaiting))
        {
            return;
        }

        _allocator.Raise();
        if (_machine.IsBehind)
        {
            LogBehind(_log, Id.Value, EventsWaiting, _machine.UnacknowledgedCount);
        }
        else
        {
            LogCaughtUp(_log, Id.Value);
        }
    }

    /// <summary>Tells slaves what only the newest activation may. False: this is not it.</summary>
    private async Task<bool> Overrule((SlaveId Slave, FrameworkCall Call)[] overrulings)
    {
        try
        {
            _downtime.ThrowIfDatabaseDown();
            if (!await IsNewest().WaitAsync(OverruleTimeout, _time))
            {
                return false;
            }
        }
        catch (TimeoutException)
        {
            _deferredOverrulings.Defer(overrulings);
            return true;
        }
        catch
        {
            // The slave has been heard and got no answer: another activation hears it again.
            DeactivateOnIdle();
            throw;
        }

        foreach (var (slave, call) in overrulings)
        {
            _slaves.To(slave).Add(call);
        }

        return true;
    }

    private Outbox<FrameworkCall> MakeOutbox(SlaveId slave)
    {
        var grain = GrainFactory.Slave(slave);
        // A scheduler may name any: nothing is made for one that there is not.
        var exists = _slaves.Knows(slave) || _lifecycle.HasReportFrom(slave);
        return new Outbox<FrameworkCall>(
            async batch => (exists = exists || await _lookup.Exists(slave))
                ? await CheckOutage(
                    slave, await _instruments.Latency.Call("slave", grain.Submit(_lifecycle.Submission(_state.State, batch))))
                : Receipt.Gone,
            receipt => SlaveRefused(slave, receipt),
            _time,
            e => LogFailed(_log, Id.Value, "calls to a slave", e),
            _callsToSlaves)
        { MakeRepeats = () => new RepeatedCalls() };
    }

    /// <summary>A slave's grain may be stale, so tasks are lost only if the registry has the outage too.</summary>
    private async ValueTask<Receipt> CheckOutage(SlaveId slave, Receipt receipt)
    {
        if (receipt != Receipt.Unreachable)
        {
            return receipt;
        }

        var query = _machine.QueryOutage(slave);
        var record = await GrainFactory.Retention().ReadRetention(slave);
        if (_offersEnd.IsStopped)
        {
            // The grain was deactivated meanwhile.
            return Receipt.Busy;
        }

        receipt = _machine.SlaveUnreachable(query, record, Now, _effects);
        CarryOut();
        return receipt;
    }

    private void SlaveRefused(SlaveId slave, Receipt receipt)
    {
        _slaves.Close(slave);
        if (_lifecycle.RecordRefusal(slave, receipt, Now, _effects) == RefusalResult.SlaveLost)
        {
            _inverseOffers.Remove(slave, _effects.Events);
            CarryOut();
        }
        else
        {
            LogFenced(_log, Id.Value, slave.Value);
            DeactivateOnIdle();
        }
    }

    private async Task TellAllocator()
    {
        _metrics.ShowRoles(_state.State.Info?.AllRoles() ?? [], _machine.IsSuppressed);
        if (_lifecycle.ReportToAllocator(_state.State) is { } report)
        {
            await GrainFactory.Allocator().SetFramework(report);
        }
    }
}
