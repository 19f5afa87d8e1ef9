using System.Globalization;
using MesosOrleans.Partitions;
using MesosOrleans.Protocol;

namespace MesosOrleans.Registrar;

/// <summary>Who is woken and waited for after a recovery or the loss of a silo, and what becomes of those that stay away (design, "Who wakes a grain"; rules 2.7, 2.8).</summary>
public sealed partial class RegistrarGrain
{
    /// <summary>Enough to hide the way to other silos, few enough not to crowd out what agents ask meanwhile.</summary>
    private const int CallsAtOnce = 500;

    /// <summary>After a restore, frameworks that the backup lacks have this much of one registrar's uptime to return.</summary>
    private static readonly TimeSpan RestoreGrace = TimeSpan.FromHours(1);

    private readonly SlaveRecovery _recovery;
    private readonly ISiloStatusOracle _silos;
    private readonly ISiloEnd _end;
    private readonly RecoveryRounds _rounds;
    private readonly RemovalQueue _removals;
    private DateTimeOffset _pruneAt;
    private DateTimeOffset _restoreGraceEnd;
    private bool _wasBehindMesos;
    private HashSet<SiloAddress>? _seen;
    private Task _round = Task.CompletedTask;

    /// <summary>Stands still while the masters cannot answer.</summary>
    private DateTimeOffset RecoveryClock => _time.GetUtcNow() - _downtime.Total;

    /// <summary>Returns at once: what is to be done may take longer than a call lasts.</summary>
    public Task Wake()
    {
        // Another registrar or a change of the log's replicas ended it while nobody asked for anything.
        if (_store.Failure is { } failure)
        {
            _ = GiveUp(failure);
            return Task.CompletedTask;
        }

        LookAtSilos();
        if (_round.IsCompleted && !_rounds.HasRefused)
        {
            _round = Round();
        }

        return Task.CompletedTask;
    }

    private void LookAtSilos()
    {
        var now = _silos.GetApproximateSiloStatuses(onlyActive: true).Keys.ToHashSet();
        if (_seen?.Except(now).ToArray() is { Length: > 0 } gone)
        {
            _rounds.RecordSiloLoss();
            LogSilosGone(_log, string.Join(' ', gone.Select(silo => silo.ToString())));
        }

        _seen = now;
    }

    private async Task Round()
    {
        try
        {
            // Imported agents stay with the Mesos masters for as long as those lead. Their time begins when the first one comes.
            var takeover = _codec.Get(_store.Current.Records, RecordKinds.Takeover);
            var isBehindMesos = takeover is { BeganAt: null };
            if (_rounds.IsRestartDue || (_wasBehindMesos && !isBehindMesos))
            {
                await Begin();
            }

            _wasBehindMesos = isBehindMesos;
            await Each(_rounds.SlavesToWake, WakeSlave);
            await Each(_rounds.FrameworksToWake, framework => GrainFactory.Framework(framework).Wake());
            await KeepFrameworks();
            if (!isBehindMesos)
            {
                Judge();
            }

            await Each(_rounds.SlavesToExpire, Expire);
            await TimeOutQueued();
            await Prune();
            if (RecoveryClock >= _restoreGraceEnd && takeover?.AwaitsFrameworks(_time.GetUtcNow()) != true
                && _store.Current.Records.Find(RecordKinds.RestoreGrace.Name) is { } grace)
            {
                await WriteRecords([_store.Current.Records.Next(grace.Kind, grace.Key, null)]);
            }

            if (!_index.IsLoaded && !_downtime.IsDatabaseDown)
            {
                await _index.Load();
            }
        }
        catch (Exception e)
        {
            LogWakeFailed(_log, _rounds.PendingCount, e);
        }
    }

    private async Task Begin()
    {
        var registry = await ReadStore();
        var now = _time.GetUtcNow();
        _rounds.Restart(registry.Slaves.Keys.Except(_retention.Unreachable.Keys), _index.Frameworks, RecoveryClock);
        if (registry.Slaves.Count > 0)
        {
            LogWaiting(_log, registry.Slaves.Count, now + _settings.SlaveReregisterTimeout);
        }
    }

    private async Task TimeOutQueued()
    {
        while (_removals.TryDequeue(_time.GetUtcNow(), out var slave))
        {
            if (!await GrainFactory.Slave(slave).AsReference<ISlaveTimeoutGrain>().TimeOut())
            {
                _removals.ReturnPermit();
                _instruments.Partitions.Canceled.Add(1);
            }
        }
    }

    private async Task Prune()
    {
        if (RecoveryClock < _pruneAt)
        {
            return;
        }

        _pruneAt = RecoveryClock + _settings.Partitions.PruneInterval;
        var due = _rounds.BeginPruning(RetentionRules.ToPrune(_retention.Unreachable, _settings.Partitions, _time.GetUtcNow()));
        await Each(
            new Queue<AdmittedSlave>(due.Select(slave => _store.Current.Slaves.GetValueOrDefault(slave)).OfType<AdmittedSlave>()),
            slave => GrainFactory.Slave(slave.Id).AsReference<ISlaveTimeoutGrain>().Prune(slave.Info));
        await _retention.DeleteOrphans();
    }

    private Task KeepFrameworks()
    {
        var now = _time.GetUtcNow();
        _rounds.ScheduleKeepAlive(_index.Frameworks, now);
        return Each(_rounds.FrameworksToKeepAlive, async framework =>
        {
            var isOld = _frameworks.IsOverdue(framework, now);
            await GrainFactory.Framework(framework).KeepAlive(isOld);
            if (isOld)
            {
                _frameworks.StopWaiting(framework);
            }
        });
    }

    private async Task WakeSlave(SlaveId slave)
    {
        if (_store.Current.Slaves.GetValueOrDefault(slave) is not { } admitted || await GrainFactory.Slave(slave).Wake(admitted.Info))
        {
            _recovery.Back(slave);
        }
    }

    private void Judge()
    {
        switch (_rounds.Judge(RecoveryClock))
        {
            case RecoveryVerdict.Remove remove:
                LogLate(_log, remove.Slaves.Count);
                break;
            case RecoveryVerdict.Refuse refuse:
                var reason = string.Create(CultureInfo.InvariantCulture,
                    $"{refuse.Late} of {refuse.Total} slaves of the registry did not come back within --slave_reregister_timeout, more than "
                    + $"--recovery_slave_removal_limit={_settings.RecoverySlaveRemovalLimit:0.##}% allows to remove. Find out why they stay away, or start with a higher limit.");
                LogRefusing(_log, reason);
                _end.Refuse(reason);
                break;
        }
    }

    /// <summary>The slave's grain decides: it alone knows whether its agent has registered meanwhile.</summary>
    private Task Expire(SlaveId slave) =>
        _store.Current.Slaves.GetValueOrDefault(slave) is { } admitted ? GrainFactory.Slave(slave).Expire(admitted.Info) : Task.CompletedTask;

    /// <summary>What fails stays in the queue for the next round.</summary>
    private static async Task Each<T>(Queue<T> queue, Func<T, Task> act)
    {
        Exception? failure = null;
        var failed = new List<T>();
        while (queue.Count > 0)
        {
            var batch = new List<T>(CallsAtOnce);
            while (batch.Count < CallsAtOnce && queue.TryDequeue(out var next))
            {
                batch.Add(next);
            }

            await Task.WhenAll(batch.Select(async item =>
            {
                try
                {
                    await act(item);
                }
                catch (Exception e)
                {
                    failure = e;
                    failed.Add(item);
                }
            }));
        }

        foreach (var item in failed)
        {
            queue.Enqueue(item);
        }

        if (failure is not null)
        {
            throw failure;
        }
    }
}
