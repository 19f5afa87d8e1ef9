using MesosOrleans.Protocol;
using MesosOrleans.Slaves;

namespace MesosOrleans.Frameworks;

/// <summary>Updates that wait for the scheduler's word (rule 9.7). A lost acknowledgement must be mended: agents withhold updates, and the allocator offers, while too many wait.</summary>
public sealed partial class FrameworkMachine
{
    private void Acknowledge(SchedulerCall.Acknowledge call, FrameworkEffects effects)
    {
        var known = _unacknowledged.Remove(call.Uuid, out var waiting);
        if (known)
        {
            CoverEarlier(waiting!);
        }

        if (_unacknowledgedOrder.Count > 64 && _unacknowledgedOrder.Count > 2 * _unacknowledged.Count)
        {
            _unacknowledgedOrder.RemoveAll(uuid => !_unacknowledged.ContainsKey(uuid));
        }

        // Routed by its slave even if it is forgotten here; what the masters made themselves ends here.
        if (call.SlaveId is { } slave && (!known || waiting!.FromSlave))
        {
            effects.Calls.Add((slave, new FrameworkCall.Acknowledge(call.TaskId, call.Uuid)));
        }
    }

    /// <summary>
    /// An acknowledgement covers the task's earlier updates, as with its slave and agent. That one came before does not make it earlier: a retry that crosses its acknowledgement comes behind newer ones.
    /// </summary>
    private void CoverEarlier(Unacknowledged acknowledged)
    {
        var (status, last) = (acknowledged.Update.Status, acknowledged);
        for (var before = acknowledged.Before; before is not null; before = before.Before)
        {
            if (status.State.IsTerminal() || before.Update.Status.Timestamp < status.Timestamp)
            {
                _unacknowledged.Remove(before.Update.Uuid);
            }
            else if (_unacknowledged.ContainsKey(before.Update.Uuid))
            {
                last.Before = before;
                last = before;
            }
        }

        last.Before = null;
    }

    /// <summary>An agent has sent an update again that still waits. The scheduler is told the task's newest once more: so it never sees a task go back, and its acknowledgement covers the others.</summary>
    private void Remind(StatusUpdate retried, FrameworkEffects effects)
    {
        var newest = retried.Status.State.IsTerminal() ? retried
            : _tasks.TryGetValue(retried.Status.TaskId, out var entry) ? NewestOf(entry)
            : IsEndUnheard(retried.Status.TaskId, out var end) ? end
            : null;
        if (newest is not null && !IsBehind)
        {
            effects.Events.Add(new SchedulerEvent.TaskUpdated(newest));
        }
    }

    private StatusUpdate? NewestOf(Entry entry)
    {
        var newest = entry.Newest;
        while (newest is not null && !_unacknowledged.ContainsKey(newest.Update.Uuid))
        {
            newest = newest.Before;
        }

        return newest?.Update;
    }

    private sealed class Unacknowledged(StatusUpdate update, bool fromSlave)
    {
        public StatusUpdate Update => update;

        public bool FromSlave => fromSlave;

        /// <summary>What came of the same task before; it may be acknowledged by now.</summary>
        public Unacknowledged? Before { get; set; }
    }
}
