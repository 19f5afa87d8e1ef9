using System.Collections.Immutable;
using MesosOrleans.Protocol;
using MesosOrleans.Slaves;

namespace MesosOrleans.Frameworks;

/// <summary>The updates that wait for the scheduler's acknowledgement (rule 9.7). Each subscription repeats them (invariant 5).</summary>
internal sealed class UnacknowledgedUpdates
{
    private readonly Dictionary<Guid, WaitingUpdate> _updates = [];
    private readonly List<Guid> _order = [];

    public int Count => _updates.Count;

    public IEnumerable<StatusUpdate> InOrder => _order.Select(Find).OfType<StatusUpdate>();

    public bool Contains(Guid uuid) => _updates.ContainsKey(uuid);

    public StatusUpdate? Find(Guid uuid) => _updates.GetValueOrDefault(uuid)?.Update;

    public bool TryAdd(WaitingUpdate waiting)
    {
        var isNew = _updates.TryAdd(waiting.Update.Uuid, waiting);
        if (isNew) _order.Add(waiting.Update.Uuid);
        return isNew;
    }

    public void Remove(Guid uuid) => _updates.Remove(uuid);

    public void Clear()
    {
        _updates.Clear();
        _order.Clear();
    }

    public void Acknowledge(SchedulerCall.Acknowledge call, FrameworkEffects effects)
    {
        var known = _updates.Remove(call.Uuid, out var waiting);
        if (known)
        {
            CoverEarlier(waiting!);
        }

        if (_order.Count > 64 && _order.Count > 2 * _updates.Count)
        {
            _order.RemoveAll(uuid => !_updates.ContainsKey(uuid));
        }

        // Routed by its slave even if it is forgotten here; what the masters made themselves ends here.
        if (call.SlaveId is { } slave && (!known || waiting!.FromSlave))
        {
            effects.Calls.Add((slave, new FrameworkCall.Acknowledge(call.TaskId, call.Uuid)));
        }
    }

    public StatusUpdate? NewestOf(TrackedTask entry)
    {
        var newest = entry.Newest;
        while (newest is not null && !_updates.ContainsKey(newest.Update.Uuid))
        {
            newest = newest.Before;
        }

        return newest?.Update;
    }

    /// <summary>
    /// An acknowledgement covers the task's earlier updates, as with its slave and agent. That one came before does not make it earlier: a
    /// retry that crosses its acknowledgement comes behind newer ones.
    /// </summary>
    private void CoverEarlier(WaitingUpdate acknowledged)
    {
        var (status, last) = (acknowledged.Update.Status, acknowledged);
        for (var before = acknowledged.Before; before is not null; before = before.Before)
        {
            if (status.State.IsTerminal() || before.Update.Status.Timestamp < status.Timestamp)
            {
                _updates.Remove(before.Update.Uuid);
            }
            else if (_updates.ContainsKey(before.Update.Uuid))
            {
                last.Before = before;
                last = before;
            }
        }

        last.Before = null;
    }
}

internal sealed class WaitingUpdate(StatusUpdate update, bool fromSlave)
{
    public StatusUpdate Update => update;

    public bool FromSlave => fromSlave;

    /// <summary>What came of the same task before; it may be acknowledged by now.</summary>
    public WaitingUpdate? Before { get; set; }
}
