using MesosOrleans.AgentHost.HealthChecks;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Executors;

/// <summary>Checks that are told and judged by nobody here (mesos.CheckInfo; Mesos 1.2 <c>src/checks/checker.cpp</c>). The agent makes those of command tasks; other executors make their own, as in Mesos.</summary>
internal sealed partial class AgentMachine
{
    /// <summary>A check of a task has ended. What is new is told; each status of the task tells it, too.</summary>
    public void Found(AgentTask task, CheckFinding finding, DateTimeOffset now, AgentEffects effects)
    {
        if (Runs(task) is { } executor && task.Found(finding))
        {
            // The newest status counts, for what it says of health as well.
            var update = Made(executor.Framework.Id, task.Info, executor, TaskState.Running, null, TaskStatusReason.TaskCheckStatusUpdated, now);
            Enter(executor, task, update with { Status = update.Status with { Healthy = task.Summary.Statuses[^1].Healthy } }, now, effects);
        }
    }

    /// <summary>The executor of a task that runs on; null: what is found of it is of no interest any more.</summary>
    private AgentExecutor? Runs(AgentTask task) =>
        _frameworks.GetValueOrDefault(task.Summary.FrameworkId) is { IsTerminating: false } framework && framework.Holders.TryGetValue(task.Id, out var executor)
            && executor.Launched.GetValueOrDefault(task.Id) == task && executor.TakesTasks && !task.KillWanted
            ? executor
            : null;

    private static StatusUpdate WithCheck(AgentExecutor executor, AgentTask task, StatusUpdate update) => executor.IsOwn && task.CheckStatus is { } check
        ? update with { Status = update.Status with { CheckStatus = check } }
        : update;
}
