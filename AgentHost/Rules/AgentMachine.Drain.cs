using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Executors;

/// <summary>Tasks that are ended since an operator wants the slave to be empty (Mesos 1.9 <c>src/slave/slave.cpp</c>, drain).</summary>
internal sealed partial class AgentMachine
{
    /// <summary>A task is to end, within its own time for that, but at most this.</summary>
    public void Drain(FrameworkId id, TaskId task, TimeSpan? atMost, DateTimeOffset now, AgentEffects effects)
    {
        if (_frameworks.GetValueOrDefault(id)?.Holders.GetValueOrDefault(task)?.Find(task) is not { HasEnded: false } found)
        {
            return;
        }

        found.IsDrained = true;
        var longestDefault = rules.ExternalGrace > MesosContainer.Grace ? rules.ExternalGrace : MesosContainer.Grace;
        var own = found.KillPolicy?.GracePeriod ?? found.Info.KillPolicy?.GracePeriod ?? longestDefault;
        Kill(id, task, atMost < own ? new KillPolicy { GracePeriod = atMost } : null, now, effects);
    }

    private static StatusUpdate WithDrain(AgentTask task, StatusUpdate update) =>
        task.IsDrained && update.Status.State is TaskState.Killing or TaskState.Killed ? update with { Status = update.Status with { Reason = TaskStatusReason.SlaveDraining } } : update;
}
