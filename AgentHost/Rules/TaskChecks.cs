using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Executors;

/// <summary>
/// Decides when a task's checks run, and what they add to its statuses. The agent runs the health check of every RUNNING task until the
/// task is to be killed. It runs a general check (Mesos 1.2 <c>src/checks/checker.cpp</c>) only for its own executors.
/// </summary>
internal static class TaskChecks
{
    /// <summary>Starts the checks of a task that has become RUNNING.</summary>
    public static void Begin(AgentExecutor executor, AgentTask task, DateTimeOffset now, AgentEffects effects)
    {
        if (executor.TakesTasks && !task.KillWanted && task.BeginHealth(now))
        {
            effects.Actions.Add(new AgentAction.Check(executor, task));
        }

        if (executor is { IsOwn: true, TakesTasks: true } && !task.KillWanted && task.BeginCheck(now))
        {
            effects.Actions.Add(new AgentAction.Check(executor, task, IsJudged: false));
        }
    }

    public static void End(AgentTask task, AgentEffects effects)
    {
        if (task.Health is not null || task.CheckTimes is not null)
        {
            effects.Actions.Add(new AgentAction.EndCheck(task));
        }
    }

    public static void End(AgentExecutor executor, AgentEffects effects)
    {
        foreach (var task in executor.Launched.Values)
        {
            TaskChecks.End(task, effects);
        }
    }

    public static StatusUpdate WithCheck(AgentExecutor executor, AgentTask task, StatusUpdate update) =>
        executor.IsOwn && task.CheckStatus is { } check ? update with { Status = update.Status with { CheckStatus = check } } : update;

    /// <summary>Frameworks recognize a kill for bad health by <c>healthy=false</c> in the terminal status.</summary>
    public static StatusUpdate WithHealth(AgentExecutor executor, AgentTask task, StatusUpdate update)
    {
        if (task.Health?.EndReason is not { } failure || !update.Status.State.IsTerminal())
        {
            return update;
        }

        var status = update.Status with { Healthy = false, Reason = update.Status.Reason ?? TaskStatusReason.TaskHealthCheckStatusUpdated };
        // A command that exits with 0 on SIGTERM has not finished its work.
        var isInterrupted = executor.IsOwn && status.State == TaskState.Finished;
        return update with { Status = isInterrupted ? status with { State = TaskState.Failed, Message = failure } : status };
    }

    /// <summary>An executor that was told to kill its task by the agent alone says that it did.</summary>
    public static StatusUpdate Judged(AgentTask task, StatusUpdate update) =>
        task.Failure is var (message, reason) && update.Status is { State: TaskState.Killed } status
            ? update with { Status = status with { State = TaskState.Failed, Message = message, Reason = reason ?? status.Reason } }
            : update;
}
