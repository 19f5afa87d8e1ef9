using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;

namespace MesosOrleans.Registrar;

/// <summary>
/// Decides which grains the registrar calls after its own recovery or the loss of a silo. One round runs at a time. It restarts if
/// that is due, wakes slaves, wakes frameworks, keeps frameworks alive, judges, and expires late slaves. The caller empties each
/// queue in that order; if calls fail, it puts their targets back and ends the round.
/// </summary>
public sealed class RecoveryRounds(SlaveRecovery recovery, SlaveHolders holders)
{
    private DateTimeOffset _keepAliveAt;

    public Queue<SlaveId> SlavesToWake { get; } = new();

    public Queue<FrameworkId> FrameworksToWake { get; } = new();

    public Queue<FrameworkId> FrameworksToKeepAlive { get; } = new();

    public Queue<SlaveId> SlavesToExpire { get; } = new();

    public bool IsRestartDue { get; private set; } = true;

    /// <summary>Too many slaves were late to remove them, and no further round may run.</summary>
    public bool HasRefused { get; private set; }

    public int PendingCount => SlavesToWake.Count + FrameworksToWake.Count + SlavesToExpire.Count;

    public void RecordSiloLoss() => IsRestartDue = true;

    /// <summary>Wakes every grain again and gives every agent its whole timeout, because any activation may have been lost.</summary>
    public void Restart(IEnumerable<SlaveId> slaves, IEnumerable<FrameworkId> frameworks, DateTimeOffset now)
    {
        IsRestartDue = false;
        holders.Clear();
        SlavesToExpire.Clear();
        Refill(SlavesToWake, slaves);
        Refill(FrameworksToWake, frameworks);
        recovery.Begin(SlavesToWake, now);
    }

    /// <summary>A framework's failover timeout can only run out while its grain is active.</summary>
    public void ScheduleKeepAlive(IEnumerable<FrameworkId> frameworks, DateTimeOffset now)
    {
        if (now >= _keepAliveAt)
        {
            _keepAliveAt = now + (FrameworkPings.Interval * FrameworkPings.MissesMax);
            Refill(FrameworksToKeepAlive, frameworks);
        }
    }

    /// <summary>Adds the late slaves to <see cref="SlavesToExpire"/>.</summary>
    public RecoveryVerdict Judge(DateTimeOffset now)
    {
        // A slave that has not been asked yet may have a session, and must not count as late.
        var verdict = SlavesToWake.Count > 0 || IsRestartDue ? RecoveryVerdict.Wait.On : recovery.Judge(now);
        HasRefused |= verdict is RecoveryVerdict.Refuse;
        foreach (var slave in (verdict as RecoveryVerdict.Remove)?.Slaves ?? [])
        {
            SlavesToExpire.Enqueue(slave);
        }

        return verdict;
    }

    /// <summary>
    /// Lets the current activations remove these unreachable slaves. A late registration may have made a dead activation the holder,
    /// which would block the removal for ever.
    /// </summary>
    public List<SlaveId> BeginPruning(IEnumerable<SlaveId> due)
    {
        var slaves = due.ToList();
        slaves.ForEach(holders.Forget);
        return slaves;
    }

    private static void Refill<T>(Queue<T> queue, IEnumerable<T> items)
    {
        queue.Clear();
        foreach (var item in items)
        {
            queue.Enqueue(item);
        }
    }
}
