using MesosOrleans.Protocol;
using MesosOrleans.Sessions;
using MesosOrleans.Tasks;

namespace MesosOrleans.Frameworks;

/// <summary>How tasks are lost: with their slave, or since it does not know them.</summary>
public sealed partial class FrameworkMachine
{
    /// <summary>A slave is no part of the cluster: its tasks are lost, its offers gone.</summary>
    public void SlaveLost(SlaveId slave, string message, double now, FrameworkEffects effects)
    {
        _slaveSessions.Lost(slave);
        _listed.Remove(slave);
        RescindOf(slave, Epoch.None, effects);
        foreach (var entry in _tasks.Of(slave))
        {
            Lose(entry, message, RemovalOf(slave), now, effects);
        }

        Operations.SlaveLost(slave, _removedByOperator.Contains(slave), effects);
        AnswerAsked(slave, ("Reconciliation: Slave is unknown/removed", TaskStatusReason.TaskUnknown), now, effects);
    }

    /// <summary>The slave has not told this machine what it has, and was removed: its grain's last words are perhaps all that there is of these tasks.</summary>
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

    private TaskStatusReason RemovalOf(SlaveId slave) =>
        _removedByOperator.Contains(slave) ? TaskStatusReason.SlaveRemovedByOperator : TaskStatusReason.SlaveRemoved;

    private void Lose(Entry entry, string message, TaskStatusReason reason, double now, FrameworkEffects effects) =>
        Enter(Lost(entry.Task.TaskId, entry.Task.SlaveId, message, reason, now), false, effects);

    private StatusUpdate Lost(TaskId task, SlaveId? slave, string message, TaskStatusReason reason, double now) =>
        LostTask.Told(id, slave, task, (message, reason), newUuid(), now);
}
