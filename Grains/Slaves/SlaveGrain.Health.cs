using System.Diagnostics.Metrics;
using MesosOrleans.MesosAgents;
using MesosOrleans.Partitions;
using MesosOrleans.Protocol;
using MesosOrleans.Registrar;
using MesosOrleans.Sessions;

namespace MesosOrleans.Slaves;

/// <summary>How a slave is found silent, and removed (rules 4.2.7, 4.2.10; design, invariant 3).</summary>
public sealed partial class SlaveGrain
{
    /// <summary>Counts the removal by its reason, once the registry has stored it.</summary>
    private Counter<long>? _removalReason;

    public Task<bool> Wake(SlaveInfo info)
    {
        var isSettled = _lifecycle.Wake(info);
        WakeMesosAgent();
        // The allocator may have heard last of an activation that another silo was lost with.
        _allocatorPump.Raise();
        return Task.FromResult(isSettled);
    }

    public Task<bool> ConfirmRemoval(Guid activation) => Task.FromResult(_lifecycle.ConfirmsRemoval(activation));

    public Task Expire(SlaveInfo info)
    {
        if (_lifecycle.Expire(info) is { } removal)
        {
            _instruments.Partitions.Scheduled.Add(1);
            BeginTimeout(removal.Reason);
        }

        return Task.CompletedTask;
    }

    public Task<bool> TimeOut()
    {
        var removal = _lifecycle.TimeOut();
        if (removal is not null)
        {
            BeginTimeout(removal.Reason);
        }

        return Task.FromResult(removal is not null);
    }

    public Task Prune(SlaveInfo info)
    {
        if (_lifecycle.Prune(info) is { } removal)
        {
            BeginRemoval(removal.Reason);
        }

        return Task.CompletedTask;
    }

    public Task MarkGone(SlaveInfo info)
    {
        if (_lifecycle.MarkGone(info) is { } removal)
        {
            BeginRemoval(removal.Reason);
        }

        return Task.CompletedTask;
    }

    public Task<Receipt> Unregister(Epoch epoch)
    {
        _instruments.UnregisterSlave.Add(1);
        var (receipt, order) = _lifecycle.Unregister(epoch);
        if (order is { } removal)
        {
            _removalReason = _instruments.UnregisteredRemovals;
            BeginRemoval(removal.Reason);
        }

        return Task.FromResult(receipt);
    }

    private AgentLine? Heard(Epoch epoch)
    {
        var result = _lifecycle.RecordHeartbeat(epoch, _effects);
        if (result == HeartbeatResult.Connected)
        {
            CarryOut();
        }

        return result == HeartbeatResult.UnknownSession ? null : _agent;
    }

    private Task Probe(CancellationToken cancel)
    {
        var plan = _lifecycle.Probe(_downtime.HasGrown(ref _downtimeSeen), isAskingRegistrar: !_awaiting.IsCompleted, _effects);
        if (plan.Disconnected)
        {
            LogSilent(_log, Id.Value);
        }

        if (plan.HasEffects)
        {
            CarryOut();
        }

        if (plan.Reminded)
        {
            _allocatorPump.Raise();
        }

        switch (plan.Action)
        {
            case ProbeAction.Ping:
                _ = Ping(_agent!);
                break;
            case ProbeAction.PingAndReaffirm:
                _ = Ping(_agent!);
                _awaiting = Reaffirm();
                break;
            case ProbeAction.AwaitAgent:
                WakeMesosAgent();
                _awaiting = Await();
                break;
            case ProbeAction.Remove:
                _instruments.Partitions.Scheduled.Add(1);
                BeginTimeout("health check timed out");
                break;
            case ProbeAction.QueueRemoval:
                _ = _agent is null ? Task.CompletedTask : Ping(_agent);
                _awaiting = GrainFactory.Retention().QueueRemoval(Id);
                _awaiting.Ignore();
                break;
            case ProbeAction.Deactivate:
                DeactivateOnIdle();
                break;
        }

        return Task.CompletedTask;
    }

    private void WakeMesosAgent()
    {
        if (Machine?.Info is { LibprocessAddress: { Length: > 0 } address } info)
        {
            GrainFactory.GetGrain<IMesosAgentGrain>(address).Wake(info).Ignore();
        }
    }

    private void BeginTimeout(string reason)
    {
        _instruments.Partitions.Completed.Add(1);
        _instruments.RecoverySlaveRemovals.Add(_lifecycle.HasSession ? 0 : 1);
        _removalReason = _instruments.UnhealthyRemovals;
        BeginRemoval(reason);
    }

    private void BeginRemoval(string reason)
    {
        LogRemoving(_log, Id.Value, reason);
        Machine!.BeginRemoval(_effects);
        CarryOut();
        _removal.Raise();
    }

    private async Task Ping(AgentLine agent)
    {
        var questions = Machine!.Questions;
        try
        {
            if (await agent.Observer.Ping(agent.Epoch) == Receipt.Taken && agent == _agent)
            {
                Machine.Back(questions);
                Heard(agent.Epoch);
            }
        }
        catch (Exception e)
        {
            LogFailed(_log, Id.Value, "ping", e);
        }
    }

    /// <summary>Not waited for by the probe: while the registrar moves to another silo, the grain has to answer others.</summary>
    private async Task Await()
    {
        try
        {
            switch (_lifecycle.RecordAwaitAnswer(await GrainFactory.Registrar().Await(Id), _effects))
            {
                case AwaitResult.Removed:
                    Forget();
                    break;
                case AwaitResult.Waiting when _lifecycle.IsUnreachable:
                    CarryOut();
                    break;
                case AwaitResult.UnknownSlave:
                    DeactivateOnIdle();
                    break;
            }
        }
        catch (Exception e)
        {
            LogFailed(_log, Id.Value, "question to the registrar", e);
        }
    }

    /// <summary>Is the slave part of the cluster still, with this activation as the one that serves it? Not waited for either.</summary>
    private async Task Reaffirm()
    {
        try
        {
            var answer = (await Readmit(Machine!.Info, Machine.Epoch.Number)).UnlessForbidden();
            ApplyMaintenance(Machine.Info, answer.Maintenance);
            if (_lifecycle.JudgeReaffirmation(answer, _effects) is { } removal)
            {
                BeginRemoval(removal.Reason);
            }

            CarryOut();
        }
        catch (Exception e)
        {
            LogFailed(_log, Id.Value, "question to the registrar", e);
        }
    }

    private Task<AdmitAnswer> Readmit(SlaveInfo info, long number) => _pool.Readmit(new Readmission(Unique.Next(), info, new Epoch(_activation, number)));

    private async Task UpdateRetention()
    {
        if (_lifecycle.DueUpdate is not { } update)
        {
            return;
        }

        if (update.EndsOutage is not null)
        {
            await _agent!.Commands.Flush().WaitAsync(_settings.SlavePingTimeout, _time);
            if (_agent?.Epoch != update.Session || _agent.Commands.Count > 0)
            {
                return;
            }
        }

        var answer = await GrainFactory.Retention().UpdateRetention(Id, update.Holdings, update.EndsOutage);
        if (_retentionPump!.IsStopped)
        {
            return;
        }

        if (_lifecycle.CompleteUpdate(update, answer, _effects) is { } removal)
        {
            BeginRemoval(removal.Reason);
        }

        CarryOut();
    }

    private async Task Remove()
    {
        var answer = _lifecycle.HasTimedOut && _partitions.IsComplete
            ? await GrainFactory.Retention().MarkUnreachable(Id, _activation, _lifecycle.Holdings)
            : new AdmitAnswer();
        if (_lifecycle.CompleteTimeout(answer, _effects))
        {
            _instruments.UnhealthyRemovals.Add(1);
            _removalReason = null;
            LogUnreachable(_log, Id.Value);
            CarryOut();
            return;
        }

        answer = answer.Superseded ? answer : await GrainFactory.Registrar().Remove(_removalId ??= Guid.NewGuid(), Id, _activation);
        if (answer.Superseded)
        {
            LogSuperseded(_log, Id.Value);
            DeactivateOnIdle();
            return;
        }

        _instruments.SlaveRemovals.Add(1);
        _removalReason?.Add(1);
        _lifecycle.CompleteRemoval(answer.Frameworks, _effects);
        if (Machine!.IsMachineDown)
        {
            // A ping without a session makes the agent ask now. Its tasks would otherwise run until it misses the regular pings.
            _agent?.Observer.Ping(Epoch.None).Ignore();
        }

        Forget();
        // A report that came after the removal would bring the slave back to the allocator.
        await _reporting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        await GrainFactory.Allocator().RemoveSlave(Id);
        LogRemoved(_log, Id.Value);
    }

    /// <summary>The slave is no part of the cluster any more: the frameworks are told.</summary>
    private void Forget()
    {
        CarryOut();
        _agent?.Commands.Close();
        _gauges.Clear();
        _allocatorPump.Stop();
        WakeMesosAgent();
    }
}
