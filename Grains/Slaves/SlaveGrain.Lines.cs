using System.Collections.Immutable;
using MesosOrleans.Frameworks;
using MesosOrleans.Metrics;
using MesosOrleans.Protocol;
using MesosOrleans.Sessions;
using MesosOrleans.Tracing;

namespace MesosOrleans.Slaves;

/// <summary>What follows from a step, on its way to the agent, the frameworks and the allocator.</summary>
public sealed partial class SlaveGrain
{
    /// <summary>Messages are dropped while so much waits for whom they are for: they are not reliable, and must not crowd out what is.</summary>
    private const int MessagesWaitingMax = 10_000;

    private static readonly TimeSpan UsageReportDelay = TimeSpan.FromMilliseconds(500);

    private Task _usageReport = Task.CompletedTask;

    private Outbox<AgentCommand> AgentOutbox(Epoch epoch, IAgentObserver agent) => new(
        batch => agent.Deliver(epoch, batch),
        _ => LogSessionEnded(_log, Id.Value, epoch.ToString()),
        _time,
        e => LogFailed(_log, Id.Value, "commands to the agent", e))
    { MakeRepeats = () => new RepeatedCommands() };

    /// <param name="untilOffered">Facts are held until the allocator has answered, and no longer than an outbox holds anything.</param>
    private void CarryOut(bool untilOffered = false)
    {
        _lifecycle.AnnounceMaintenance(_effects);
        if (_effects.Commands.Count > 0)
        {
            SendCommands();
        }

        foreach (var (framework, fact) in _effects.Facts)
        {
            var outbox = _frameworks.To(framework);
            if (fact is SlaveFact.Message && outbox.Count >= MessagesWaitingMax)
            {
                _instruments.Dropped.Add(1);
                _instruments.InvalidExecutorMessages.Add(1);
            }
            else if (untilOffered)
            {
                outbox.Hold(_lifecycle.Fences.Sign(framework, fact));
                _heldFor = _heldFor.Contains(framework) ? _heldFor : _heldFor.Add(framework);
            }
            else
            {
                outbox.Add(_lifecycle.Fences.Sign(framework, fact));
            }
        }

        foreach (var framework in _effects.Ended)
        {
            _lifecycle.Fences.Forget(framework);
            _frameworks.Close(framework);
        }

        _instruments.Operations.CountEnded(_effects.EndedOperations);
        _operators?.Complete(_effects.EndedOperations);
        _effects.Clear();
        if (Machine is null)
        {
            return;
        }

        Machine.Operations.ObserveUse(_time.GetUtcNow());
        _gauges.ShowOperations(Machine.Operations.Records);
        if (!_lifecycle.HasSession)
        {
            _agent?.Commands.Close();
            _agent = null;
        }

        if (_lifecycle.DueUpdate is { } update && (update.EndsOutage is not null || _partitions.IsComplete))
        {
            (_retentionPump ??= new Pump(UpdateRetention, _time, e => LogFailed(_log, Id.Value, "update of the registry", e))).Raise();
        }

        _gauges.Show(
            _registeredAt is not null && _lifecycle.RemovalMessage is null && !_lifecycle.IsUnreachable,
            Machine.Connected, Machine.OfferCount, Machine.Total, Machine.Used, Machine.Offered);
        if (!Machine.IsLedgerTold)
        {
            _allocatorPump.Raise();
        }
        else if (Machine.HasEndedOffer && _usageReport.IsCompleted)
        {
            _usageReport = ReportUsageLater();
        }
    }

    /// <summary>A used-up offer changes only listings and quota checks, so it waits for a report that is needed anyway.</summary>
    private async Task ReportUsageLater()
    {
        await Task.Delay(UsageReportDelay, _time);
        if (Machine!.HasEndedOffer)
        {
            _allocatorPump.Raise();
        }
    }

    private void SendCommands()
    {
        var (messages, lost, acknowledgements) = (0, 0, 0);
        foreach (var command in _effects.Commands)
        {
            if (command is AgentCommand.Launch launch)
            {
                TaskTrace.Note("slave.launch", launch.Framework.Id!.Value, launch.Task.TaskId);
            }

            if (command is AgentCommand.Message && !(_agent?.Commands.Count < MessagesWaitingMax))
            {
                lost++;
                continue;
            }

            // The framework's grain has held them already.
            acknowledgements += command is AgentCommand.Acknowledge ? 1 : 0;
            messages += command is AgentCommand.Message ? 1 : 0;
            _agent?.Commands.Add(command);
        }

        _instruments.ValidMessages.AddAny(messages);
        _instruments.InvalidMessages.AddAny(lost);
        _instruments.Dropped.AddAny(lost);
        (_agent is null ? _instruments.InvalidAcknowledgements : _instruments.ValidAcknowledgements).AddAny(acknowledgements);
    }

    /// <summary>There is no agent any more that these could reach.</summary>
    private void CountLost(ImmutableArray<FrameworkCall> calls)
    {
        foreach (var call in calls)
        {
            _instruments.InvalidMessages.Add(call is FrameworkCall.Message ? 1 : 0);
            _instruments.InvalidAcknowledgements.Add(call is FrameworkCall.Acknowledge ? 1 : 0);
        }
    }

    private Outbox<SlaveFact> MakeOutbox(FrameworkId framework)
    {
        var (grain, id) = (GrainFactory.Framework(framework), Id);
        return new Outbox<SlaveFact>(
            batch => _instruments.Latency.Call("framework", grain.Report(id, _lifecycle.Fences.EpochOf(framework), batch)),
            _ => EndFramework(framework),
            _time,
            e => LogFailed(_log, id.Value, "facts to a framework", e));
    }

    private void EndFramework(FrameworkId framework)
    {
        Machine?.EndFramework(framework, _effects);
        CarryOut();
    }

    private async Task ReportToAllocator()
    {
        if (!_lifecycle.MayReportLedger)
        {
            return;
        }

        // The answer is no reason to send what is held meanwhile: this report does not tell what that has freed.
        (var report, var held, _heldFor) = (Machine!.ReportLedger(), _heldFor, []);
        var reporting = _pool.ReportLedger(report);
        _reporting = reporting;
        var grants = await reporting;
        if (!grants.IsDefaultOrEmpty && !_allocatorPump.IsStopped)
        {
            Machine.Offer(report, grants.AsSpan(), _effects);
            WatchNewOffers();
            CarryOut();
        }

        foreach (var framework in held)
        {
            _frameworks.Find(framework)?.Release();
        }
    }

    private void WatchNewOffers()
    {
        foreach (var (_, fact) in _effects.Facts)
        {
            _deadlines.Made(((SlaveFact.Offered)fact).Offer.Id, _time.GetUtcNow());
        }

        WatchOffers();
    }

    /// <summary>One timer for the offer that is due next; those that are answered by then cost one tick.</summary>
    private void WatchOffers()
    {
        if (_offerTimer is null && _deadlines.Next is { } due)
        {
            var wait = due - _time.GetUtcNow();
            _offerTimer = this.RegisterGrainTimer(WithdrawOffers, new GrainTimerCreationOptions(wait > TimeSpan.Zero ? wait : TimeSpan.Zero, Timeout.InfiniteTimeSpan));
        }
    }

    private Task WithdrawOffers(CancellationToken cancel)
    {
        while (_deadlines.TryTake(_time.GetUtcNow(), out var offer))
        {
            Machine?.Rescind(offer, _effects);
        }

        _offerTimer?.Dispose();
        _offerTimer = null;
        WatchOffers();
        CarryOut();
        return Task.CompletedTask;
    }
}
