using MesosOrleans.Partitions;
using MesosOrleans.Protocol;
using MesosOrleans.Registrar;
using MesosOrleans.Sessions;
using MesosOrleans.Tasks;

namespace MesosOrleans.Frameworks;

/// <summary>How tasks are lost: with their slave, or since it does not know them.</summary>
public sealed partial class FrameworkMachine
{
    /// <summary>The slaves that the registrar has confirmed as unreachable, and since when.</summary>
    private readonly Dictionary<SlaveId, DateTimeOffset> _outages = [];

    /// <summary>Reports of outages that the registrar has yet to confirm.</summary>
    private readonly Dictionary<SlaveId, SlaveFact.SlaveLost> _reportedOutages = [];
    private bool _isPartitionAware = true;

    /// <summary>Call this before a subscription. A scheduler that does not understand unreachable tasks loses them.</summary>
    public void SetPartitionAware(bool isAware, double now, FrameworkEffects effects)
    {
        _isPartitionAware = isAware;
        foreach (var entry in isAware ? [] : _outages.Keys.SelectMany(_tasks.Of))
        {
            _unacknowledged.Remove(entry.Newest?.Update.Uuid ?? Guid.Empty);
            Lose(entry, $"Slave {entry.Task.SlaveId} is unreachable", TaskStatusReason.SlaveRemoved, now, effects);
        }
    }

    /// <summary>Call this when a slave answers <see cref="Receipt.Unreachable"/>, before asking the registrar.</summary>
    public OutageQuery QueryOutage(SlaveId slave) => new(slave, _slaveSessions.NewestOf(slave), _epoch);

    /// <summary>Takes the slave's record, which the registrar read after the query was made.</summary>
    /// <returns>The receipt for the calls to that slave: Taken drops them, and Busy repeats them.</returns>
    public Receipt SlaveUnreachable(OutageQuery query, SlaveRetention? record, double now, FrameworkEffects effects)
    {
        var slave = query.Slave;
        if (record?.UnreachableSince is not { } since || query != QueryOutage(slave))
        {
            return Receipt.Busy;
        }

        var report = _reportedOutages.Remove(slave, out var reported) && reported.UnreachableSince == since ? reported : null;
        var isNews = !_outages.ContainsKey(slave);
        _outages[slave] = since;
        if (!_listed.Remove(slave) && isNews && report?.Last is { } last)
        {
            Inherit(last, effects);
        }

        RescindOf(slave, Epoch.None, effects);
        var message = $"Slave {report?.Hostname ?? slave.Value} is unreachable";
        foreach (var entry in _tasks.Of(slave))
        {
            var state = _isPartitionAware && record.Frameworks.Contains(id) ? TaskState.Unreachable : TaskState.Lost;
            if (entry.Task.State != state)
            {
                var update = Lost(entry.Task.TaskId, slave, message, TaskStatusReason.SlaveRemoved, now);
                var status = update.Status with { State = state, UnreachableTime = UnreachableTimeOf(slave) };
                Enter(update with { Status = status }, false, effects);
            }
        }

        Operations.SlaveUnreachable(slave, effects);
        AnswerAsked(slave, ("Reconciliation: Task is unreachable", TaskStatusReason.Reconciliation), now, effects);
        if (isNews)
        {
            _slaveSessions.Suspend(slave);
            effects.Events.Add(new SchedulerEvent.SlaveLost(slave));
        }

        return Receipt.Taken;
    }

    /// <summary>A slave is no part of the cluster: its tasks are lost, its offers gone.</summary>
    public void SlaveLost(SlaveId slave, string message, double now, FrameworkEffects effects)
    {
        EndOutage(slave);
        _slaveSessions.Lost(slave);
        _listed.Remove(slave);
        RescindOf(slave, Epoch.None, effects);
        foreach (var entry in _tasks.Of(slave))
        {
            Lose(entry, message, RemovalOf(entry.Task), now, effects);
        }

        Operations.SlaveLost(slave, _removedByOperator.Contains(slave), effects);
        AnswerAsked(slave, ("Reconciliation: Slave is unknown/removed", TaskStatusReason.TaskUnknown), now, effects);
    }

    /// <summary>The slave was removed before it listed its tasks, so its grain's last report may be the only record of them.</summary>
    private void Inherit(SlaveFact.TasksListed last, FrameworkEffects effects)
    {
        foreach (var task in last.Tasks.Where(task => !_tasks.ContainsKey(task.TaskId) && !_ends.ContainsKey(task.TaskId)))
        {
            if (!task.State.IsTerminal())
            {
                Add(task, last.SlaveEpoch, effects).HasArrived = true;
            }
            else if (_completed.TryAdd(task.TaskId, task))
            {
                Ends.Add(task);
            }
        }

        foreach (var update in last.Pending)
        {
            Update(update, effects);
        }
    }

    private bool EndOutage(SlaveId slave)
    {
        _reportedOutages.Remove(slave);
        return _outages.Remove(slave);
    }

    private TimeSpan? UnreachableTimeOf(SlaveId? slave) =>
        slave is { } known && _outages.TryGetValue(known, out var since) ? since - DateTimeOffset.UnixEpoch : null;

    /// <summary>Tells the present state of a task whose slave is back, and repeats a kill that the outage dropped.</summary>
    private void Resume(Entry entry, TaskSummary shown, double now, FrameworkEffects effects)
    {
        var status = LatestOf(shown) with
        {
            Message = "Unreachable agent re-registered",
            Data = [],
            Source = TaskStatusSource.Master,
            Reason = TaskStatusReason.SlaveReregistered,
            Timestamp = now,
        };
        Enter(new StatusUpdate { FrameworkId = id, SlaveId = shown.SlaveId, Uuid = newUuid(), Status = status }, false, effects);
        if (entry.Kill is { } kill)
        {
            effects.Calls.Add((shown.SlaveId, kill));
        }
    }

    /// <summary>With the reason SlaveRemoved, a scheduler of Mesos 1.x would only hear TASK_UNREACHABLE a second time.</summary>
    private TaskStatusReason RemovalOf(TaskSummary task) =>
        _removedByOperator.Contains(task.SlaveId) ? TaskStatusReason.SlaveRemovedByOperator
        : task.State == TaskState.Unreachable ? TaskStatusReason.SlaveUnknown
        : TaskStatusReason.SlaveRemoved;

    private void Lose(Entry entry, string message, TaskStatusReason reason, double now, FrameworkEffects effects) =>
        Enter(Lost(entry.Task.TaskId, entry.Task.SlaveId, message, reason, now), false, effects);

    private StatusUpdate Lost(TaskId task, SlaveId? slave, string message, TaskStatusReason reason, double now) =>
        LostTask.Told(id, slave, task, (message, reason), newUuid(), now);
}
