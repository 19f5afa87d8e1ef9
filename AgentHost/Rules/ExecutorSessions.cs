using System.Collections.Immutable;
using MesosOrleans.Executors;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Executors;

/// <summary>Handles executors' subscriptions, status updates and messages (rules 11.9, 11.12, 11.16, 13.9).</summary>
internal sealed class ExecutorSessions(
    AgentRules rules, AgentTable table, TaskUpdates updates, Action<AgentExecutor, string, DateTimeOffset, AgentEffects> shutdown)
{
    /// <summary>What was said since the agent was started.</summary>
    public AgentTraffic Traffic { get; } = new();

    /// <summary>An executor is there, for the first time or again (rules 11.9, 13.9).</summary>
    public ExecutorAnswer Subscribe(
        SlaveInfo slave, FrameworkId id, ExecutorId executorId, ImmutableArray<TaskInfo> unacknowledgedTasks,
        ImmutableArray<StatusUpdate> unacknowledgedUpdates, IExecutorConnection connection, DateTimeOffset now, AgentEffects effects)
    {
        if (Locate(id, executorId, out var executor) is var answer and not ExecutorAnswer.Accepted)
        {
            return answer;
        }

        if (executor.Framework.IsTerminating || !executor.TakesTasks)
        {
            effects.Actions.Add(new AgentAction.Send(connection, new ExecutorEvent.Shutdown()));
            effects.Actions.Add(new AgentAction.Close(connection));
            return ExecutorAnswer.Accepted;
        }

        if (executor.Connection is { } former)
        {
            effects.Actions.Add(new AgentAction.Close(former));
        }

        (executor.Connection, executor.State, executor.Deadline, executor.EndReason, executor.HasSubscribed) =
            (connection, ExecutorState.Running, null, null, true);
        effects.Actions.Add(new AgentAction.Send(
            connection, new ExecutorEvent.Subscribed(executor.Info, executor.Framework.Info, slave, executor.Container)));
        foreach (var update in unacknowledgedUpdates)
        {
            Take(executor, update, now, effects);
        }

        if (executor.IsCommand)
        {
            Repeat(executor, now, effects);
        }
        else
        {
            CatchUp(executor, unacknowledgedTasks, now, effects);
        }

        // The default executor exits only after a task has ended, so one whose first group was lost would stay forever.
        if (executor is { Info.Type: ExecutorType.Default, Queued.Count: 0, Launched.Count: 0 })
        {
            shutdown(executor, "It has no task to run", now, effects);
        }

        executor.Deliver(effects);
        updates.Resize(executor, effects);
        return ExecutorAnswer.Accepted;
    }

    /// <summary>An executor's task changed (rule 11.12).</summary>
    public ExecutorAnswer Update(FrameworkId id, ExecutorId executorId, StatusUpdate update, DateTimeOffset now, AgentEffects effects)
    {
        if (table.Find(id, executorId) is { Framework.IsTerminating: false } sender
            && sender.Launched.TryGetValue(update.Status.TaskId, out var task) && !task.HasRoomFor(update))
        {
            return ExecutorAnswer.SchedulerBehind;
        }

        Traffic.Update(table.Find(id) is { IsTerminating: false });
        if (Locate(id, executorId, out var executor) is var answer and not ExecutorAnswer.Accepted)
        {
            return answer;
        }

        if (executor.Connection is null || executor.State == ExecutorState.Registering)
        {
            return ExecutorAnswer.NotSubscribed;
        }

        if (!executor.Framework.IsTerminating)
        {
            Take(executor, update, now, effects);
        }

        return ExecutorAnswer.Accepted;
    }

    /// <summary>An executor says something to its scheduler.</summary>
    public ExecutorAnswer Message(FrameworkId id, ExecutorId executorId, ImmutableArray<byte> data, AgentEffects effects)
    {
        Traffic.Message(Listens(id, executorId) is not null);
        if (Locate(id, executorId, out var executor) is var answer and not ExecutorAnswer.Accepted)
        {
            return answer;
        }

        if (executor.Connection is null)
        {
            return ExecutorAnswer.NotSubscribed;
        }

        if (!executor.Framework.IsTerminating)
        {
            effects.Actions.Add(new AgentAction.Tell(id, executorId, data));
        }

        return ExecutorAnswer.Accepted;
    }

    /// <summary>A scheduler says something to an executor. Lost unless that listens (rule 11.16).</summary>
    public void Tell(FrameworkId id, ExecutorId executorId, ImmutableArray<byte> data, AgentEffects effects)
    {
        var connection = Listens(id, executorId);
        Traffic.Message(connection is not null);
        if (connection is not null)
        {
            effects.Actions.Add(new AgentAction.Send(connection, new ExecutorEvent.Message(data)));
        }
    }

    /// <summary>A connection has ended. The executor may come back until its container ends.</summary>
    public void Disconnected(FrameworkId id, ExecutorId executorId, IExecutorConnection connection)
    {
        if (table.Find(id, executorId) is { } executor && executor.Connection == connection)
        {
            executor.Connection = null;
        }
    }

    private IExecutorConnection? Listens(FrameworkId id, ExecutorId executor) =>
        table.Find(id, executor) is { State: ExecutorState.Running, Framework.IsTerminating: false } found ? found.Connection : null;

    private ExecutorAnswer Locate(FrameworkId id, ExecutorId executorId, out AgentExecutor executor)
    {
        executor = null!;
        if (table.Find(id) is not { } framework)
        {
            return ExecutorAnswer.UnknownFramework;
        }

        return framework.Executors.TryGetValue(executorId, out executor!) && (!executor.IsCommand || rules.HasExternal)
            && executor.State != ExecutorState.Terminated
            ? ExecutorAnswer.Accepted
            : ExecutorAnswer.UnknownExecutor;
    }

    /// <summary>Repeats kills after a subscription. A staging task is lost unless the executor lists it (rule 13.9).</summary>
    private void CatchUp(AgentExecutor executor, ImmutableArray<TaskInfo> shown, DateTimeOffset now, AgentEffects effects)
    {
        var known = shown.Select(task => task.TaskId).ToHashSet();
        foreach (var task in executor.Launched.Values.ToArray())
        {
            if (task.State == TaskState.Staging && !known.Contains(task.Id))
            {
                updates.Change(executor, task, TaskState.Lost, "Task launched during slave restart",
                    TaskStatusReason.SlaveRestarted, now, effects);
            }
            else if (task.KillWanted)
            {
                updates.Kill(executor, task, now, effects);
            }
        }
    }

    /// <summary>Sends a command's task on each subscription, even if it is RUNNING. The executor starts it only once.</summary>
    private void Repeat(AgentExecutor executor, DateTimeOffset now, AgentEffects effects)
    {
        foreach (var task in executor.Launched.Values)
        {
            effects.Actions.Add(new AgentAction.Send(executor.Connection!, new ExecutorEvent.Launch(task.Info)));
            if (task.KillWanted)
            {
                updates.Kill(executor, task, now, effects);
            }
        }
    }

    private void Take(AgentExecutor executor, StatusUpdate update, DateTimeOffset now, AgentEffects effects)
    {
        var id = update.Status.TaskId;
        if (IsNews(executor, update.Status) && executor.Launched.TryGetValue(id, out var task))
        {
            updates.Enter(executor, task, TaskChecks.Judged(task, Completed(executor, update)), now, effects);
        }

        // Also what is dropped: the executor need not keep it.
        if (executor.Connection is { } connection)
        {
            effects.Actions.Add(new AgentAction.Send(connection, new ExecutorEvent.Acknowledged(id, update.Uuid)));
        }
    }

    /// <summary>False for a state that the agent has already reported for a command, or that the framework does not know.</summary>
    private static bool IsNews(AgentExecutor executor, TaskStatus status) => status.State switch
    {
        TaskState.Running => !executor.IsCommand
            || executor.Launched.GetValueOrDefault(status.TaskId) is not { State: TaskState.Running or TaskState.Killing },
        TaskState.Killing => !executor.IsCommand && executor.Framework.Info.Has(FrameworkCapabilityType.TaskKillingState),
        _ => true,
    };

    private static StatusUpdate Completed(AgentExecutor executor, StatusUpdate update)
    {
        var task = executor.Launched.GetValueOrDefault(update.Status.TaskId)?.Info;
        var slave = task?.SlaveId ?? update.SlaveId;
        return update with
        {
            FrameworkId = executor.Framework.Id,
            ExecutorId = executor.IsCommand ? null : executor.Id,
            SlaveId = slave,
            Timestamp = update.Status.Timestamp,
            Status = update.Status with
            {
                SlaveId = slave,
                ExecutorId = executor.Id,
                ContainerStatus = update.Status.ContainerStatus is { NetworkInfos: { IsEmpty: false } said } && !executor.IsOwn
                    ? executor.ContainerStatus with { NetworkInfos = said }
                    : executor.StatusOf(task),
            },
        };
    }
}
