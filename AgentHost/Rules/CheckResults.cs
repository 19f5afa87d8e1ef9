using System.Collections.Immutable;
using MesosOrleans.AgentHost.HealthChecks;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Executors;

/// <summary>Turns the results of checks and health checks into status updates, and kills a task that stays unhealthy.</summary>
internal sealed class CheckResults(AgentTable table, TaskUpdates updates)
{
    /// <summary>A health check has ended. <paramref name="problem"/> is null if it passed.</summary>
    public void Checked(AgentTask task, string? problem, DateTimeOffset now, AgentEffects effects, string? output = null)
    {
        if (task.Health is not null && Runs(task) is not null)
            task.Timeline.Checked(HealthCheckKind.Of(task.Info)!, isJudged: true, new(problem) { Output = output }, now);
        if (Runs(task) is not { } executor || task.Health?.Checked(problem, now) is not { } verdict)
        {
            return;
        }

        var update = updates.Made(executor.Framework.Id, task.Info, executor, TaskState.Running, verdict.Message,
            TaskStatusReason.TaskHealthCheckStatusUpdated, now);
        updates.Enter(executor, task, update with { Status = update.Status with { Healthy = verdict.IsHealthy } }, now, effects);
        if (verdict.IsKill)
        {
            task.Timeline.Killed("by the agent, because its health check keeps failing", now);
            updates.Kill(executor, task, now, effects);
        }
    }

    /// <summary>A check of a task has ended. What is new is told; each status of the task tells it, too.</summary>
    public void Found(AgentTask task, CheckFinding finding, DateTimeOffset now, AgentEffects effects)
    {
        if (Runs(task) is { } executor && task.Found(finding))
        {
            task.Timeline.Checked(task.Info.Check!.AsHealthCheck(), isJudged: false, finding, now);

            // The newest status counts, for what it says of health as well.
            var update = updates.Made(executor.Framework.Id, task.Info, executor, TaskState.Running, null,
                TaskStatusReason.TaskCheckStatusUpdated, now);
            var status = update.Status with { Healthy = task.Summary.Statuses[^1].Healthy };
            updates.Enter(executor, task, update with { Status = status }, now, effects);
        }
    }

    /// <summary>The helper of a volume operation tells the scheduler how far it is.</summary>
    public void HelperReported(ContainerId container, ImmutableArray<byte> data, DateTimeOffset now, AgentEffects effects)
    {
        if (table.Find(container)?.Launched.Values.FirstOrDefault() is not { } task || Runs(task) is not { } executor) return;

        var update = updates.Made(executor.Framework.Id, task.Info, executor, TaskState.Running, null, reason: null, now);
        updates.Enter(executor, task, update with { Status = update.Status with { Data = data } }, now, effects);
    }

    /// <summary>The executor of a task that runs on; null: what is found of it is of no interest any more.</summary>
    private AgentExecutor? Runs(AgentTask task)
    {
        if (task.KillWanted || table.Find(task.Summary.FrameworkId) is not { IsTerminating: false } framework) return null;
        if (!framework.Holders.TryGetValue(task.Id, out var executor)) return null;

        return executor.Launched.GetValueOrDefault(task.Id) == task && executor.TakesTasks ? executor : null;
    }
}
