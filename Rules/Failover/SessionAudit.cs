using System.Collections.Immutable;
using MesosOrleans.Frameworks;
using MesosOrleans.Maintenance;
using MesosOrleans.Protocol;
using MesosOrleans.Slaves;

namespace MesosOrleans.Failover;

/// <summary>
/// Finds slaves that have registered again without telling a framework. When a slave's grain is lost, only the framework may still know
/// of a launch, offer or question. So at each tick the framework compares the sessions of some of its slaves with the registrar's.
/// The registrar's numbers are hints: the framework only asks the slave, whose list decides.
/// </summary>
internal sealed class SessionAudit(FrameworkMachine machine, InverseOfferBook? inverseOffers = null)
{
    /// <summary>Slaves in one call, which bounds the registrar's work for a framework.</summary>
    public const int BatchSize = 1_000;

    /// <summary>An unanswered question is repeated only once in this many sweeps, because its answer is usually on its way.</summary>
    private const int SweepsPerRepeat = 4;

    private readonly Queue<SlaveId> _sweep = new();
    private int _sweeps;

    public ImmutableArray<SlaveId> NextBatch()
    {
        if (_sweep.Count == 0)
        {
            _sweeps++;
            foreach (var slave in machine.Reconciler.SlavesInUse.Union(machine.UnreachableSlaves).Union(inverseOffers?.Slaves ?? []))
            {
                _sweep.Enqueue(slave);
            }
        }

        return [.. Enumerable.Range(0, Math.Min(BatchSize, _sweep.Count)).Select(_ => _sweep.Dequeue())];
    }

    /// <param name="batch">From <see cref="NextBatch"/>.</param>
    /// <param name="sessions">The registrar's number for each of them.</param>
    /// <param name="hasCallsWaiting">True for a slave that has yet to take calls. More questions would only pile up.</param>
    /// <param name="effects">Receives the questions.</param>
    public void Compare(
        ImmutableArray<SlaveId> batch, ImmutableArray<long> sessions, Func<SlaveId, bool> hasCallsWaiting, FrameworkEffects effects)
    {
        foreach (var (slave, newest) in batch.Zip(sessions))
        {
            var oldest = Math.Min(machine.Reconciler.OldestSession(slave), inverseOffers?.SessionOf(slave) ?? long.MaxValue);
            if (oldest < newest && (oldest > 0 || _sweeps % SweepsPerRepeat == 0) && !hasCallsWaiting(slave))
            {
                effects.Calls.Add((slave, new FrameworkCall.ListTasks(KeepsOffers: true)));
            }
        }
    }
}
