using System.Collections.Immutable;
using MesosOrleans.AgentHost.Checkpoints;
using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.AgentHost.Containerizers.Mesos;
using MesosOrleans.AgentHost.HealthChecks;
using MesosOrleans.AgentHost.Recovery;
using MesosOrleans.AgentHost.Tasks;
using MesosOrleans.AgentHost.Volumes;
using MesosOrleans.Executors;
using MesosOrleans.Flags;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Executors;

/// <summary>
/// Decides how the agent launches and ends tasks and executors (semantics, section 11; Mesos 0.19 <c>src/slave/slave.cpp</c>).
/// The decisions go into <see cref="AgentEffects"/>. Only one thread at a time may use the machine and its parts.
/// <para>Invariants: a task has at most one terminal state. The state of a checkpointing framework is on disk before anybody else
/// learns it. An executor that was started is known until its container has ended.</para>
/// <para>Deviations: the agent itself acts as the executor of a command task. It drops an update of an unknown task and a second
/// terminal update, both of which Mesos forwards. A task for a disconnected executor waits instead of being lost.</para>
/// </summary>
internal sealed class AgentMachine
{
    public const string NothingFound = "The task's container was not found after the agent restarted";

    private readonly AgentRules _rules;
    private readonly ExecutorDeadlines _deadlines = new();
    private readonly TaskUpdates _updates;

    public AgentMachine(AgentRules rules, Func<ContainerId> newContainer, Func<Guid> newUuid)
    {
        _rules = rules;
        _updates = new TaskUpdates(rules, Counters, _deadlines, newUuid);
        Table = new AgentTable(rules, newContainer);
        Refusals = new LaunchRefusals(rules, Table, _updates, Counters);
        Sessions = new ExecutorSessions(rules, Table, _updates, Shutdown);
        Recovery = new ExecutorRecovery(rules, Table, _updates, _deadlines);
    }

    public AgentTable Table { get; }

    public LaunchRefusals Refusals { get; }

    public ExecutorSessions Sessions { get; }

    public ExecutorRecovery Recovery { get; }

    public AgentCounters Counters { get; } = new();

    /// <summary>When <see cref="Tick"/> has something to do; null if never. May be too early.</summary>
    public DateTimeOffset? NextDeadline => _deadlines.Next;

    private VolumeLayout Layout => new(_rules.WorkDirectory);

    /// <summary>Tasks that fit come together: one, or those of a group, which one executor gets at once.</summary>
    public void Launch(FrameworkInfo info, ReadOnlySpan<TaskInfo> tasks, DateTimeOffset now, AgentEffects effects)
    {
        if (tasks[0].Executor is { Type: ExecutorType.Default } asked)
        {
            var running = Table.Find(info.Id!.Value, asked.ExecutorId)?.Info;
            tasks = NestedRules.Isolate(tasks, info.User, running, _rules.Limits.HasCgroups);
        }

        if (Refusals.RefuseIfInvalid(info, tasks, now, effects))
        {
            return;
        }

        ImmutableArray<VolumeUse> volumes = [];
        foreach (var task in tasks)
        {
            volumes = volumes.AddRange(Layout.UsesOf(task));
        }

        var existing = !volumes.IsEmpty && tasks[0].Executor is { } named ? Table.Find(info.Id!.Value, named.ExecutorId) : null;
        foreach (var task in tasks)
        {
            Launch(info, task, volumes, _rules.Gpus is null ? default : GpuAdmission.GpusOf(tasks[1..]), now, effects);
        }

        if (existing is { IsCommand: false, TakesTasks: true, Framework.IsTerminating: false })
        {
            var waiting = Array.ConvertAll(tasks.ToArray(), task => existing.Find(task.TaskId)!);
            Array.ForEach(waiting, task => task.AwaitsVolumes = true);
            effects.Actions.Add(new AgentAction.Attach(existing, waiting, volumes));
        }

        if (tasks[0].Executor is { } executor && Table.Find(info.Id!.Value, executor.ExecutorId) is { } holder)
        {
            holder.Deliver(effects);
        }

        Refusals.ReleaseUnstartedExecutor(info.Id!.Value, tasks[0], effects);
    }

    /// <summary>A nested container has come or gone, so its parent's own share has changed.</summary>
    public void Resize(ContainerId parent, AgentEffects effects)
    {
        if (Table.Find(parent) is { TakesTasks: true } executor)
            effects.Actions.Add(new AgentAction.Resize(parent, executor.Resources, _rules.LimitsOf(executor)));
    }

    /// <summary>The tasks' volumes are in the sandbox, unless there is a failure.</summary>
    public void Attached(AgentAction.Attach attach, string? failure, DateTimeOffset now, AgentEffects effects)
    {
        if (!attach.Executor.TakesTasks)
        {
            return;
        }

        foreach (var task in attach.Tasks)
        {
            task.AwaitsVolumes = false;
            if (failure is not null)
            {
                _updates.Change(attach.Executor, task, TaskState.Failed, failure, TaskStatusReason.ContainerLaunchFailed, now, effects);
            }
        }

        attach.Executor.Deliver(effects);
    }

    /// <summary>A task that fits comes (rules 11.2, 11.3).</summary>
    private void Launch(
        FrameworkInfo info, TaskInfo task, ImmutableArray<VolumeUse> volumes, Values.Resources moreGpus, DateTimeOffset now,
        AgentEffects effects)
    {
        if (Table.Find(info.Id!.Value) is { IsTerminating: true })
        {
            return;
        }

        var framework = Table.FrameworkOf(info, effects);
        if (framework.Info.User != info.User) task = TaskUser.NameIn(task, info);
        Counters.Record(TaskState.Staging);
        var id = task.Executor?.ExecutorId ?? new ExecutorId(task.TaskId.Value);
        if (!framework.Executors.TryGetValue(id, out var executor))
        {
            if (TaskRefusal.Of(task) is { } refusal)
            {
                _updates.Refuse(framework, task, TaskState.Failed, refusal, TaskStatusReason.TaskInvalid, now, effects);
                Table.RemoveIfDone(framework, effects);
                return;
            }

            executor = Table.Add(framework, task, effects);
            Table.Enqueue(executor, task, effects);
            executor.Find(task.TaskId)?.Timeline.Add(new(now, "placed", ""));
            volumes = volumes.AddRange(Layout.UsesOf(executor.Info));
            var resources = executor.Resources + moreGpus;
            executor.GpusAtStart = WholeGpus.CountOf(resources);
            effects.Actions.Add(
                new AgentAction.Start(executor, task, resources) { Volumes = volumes, Limits = _rules.LimitsOf(executor) });
        }
        else if (executor.IsCommand)
        {
            _updates.Refuse(framework, task, TaskState.Failed, CommandExecutor.SecondTask, TaskStatusReason.TaskInvalid, now, effects);
        }
        else if (!executor.TakesTasks)
        {
            _updates.Refuse(framework, task, TaskState.Lost, "Executor terminating/terminated",
                TaskStatusReason.ExecutorTerminated, now, effects);
        }
        else
        {
            Table.Enqueue(executor, task, effects);
            executor.Find(task.TaskId)?.Timeline.Add(new(now, "placed", ""));
            _updates.Resize(executor, effects);
        }
    }

    /// <summary>A task is to end (rule 11.10); a policy counts in place of its own.</summary>
    public void Kill(FrameworkId id, TaskId task, KillPolicy? policy, DateTimeOffset now, AgentEffects effects)
    {
        if (Table.Find(id) is not { } framework || framework.IsTerminating || !framework.Holders.TryGetValue(task, out var executor)
            || !executor.TakesTasks)
        {
            return;
        }

        if (executor.Find(task) is { HasEnded: false } victim)
            victim.Timeline.Killed(policy?.Reason ?? $"by its framework {framework.Info.Name}", now);
        policy = policy is { Reason: not null, GracePeriod: null } ? null : policy;
        if (executor.Queued.TryGetValue(task, out var queued))
        {
            _updates.Change(executor, queued, TaskState.Killed,
                executor.IsCommand ? "Killed before it was started" : "Unregistered executor",
                executor.IsCommand ? TaskStatusReason.TaskKilledDuringLaunch : TaskStatusReason.ExecutorUnregistered, now, effects);
            if (executor is { State: ExecutorState.Registering, Queued.Count: 0, Launched.Count: 0 })
            {
                executor.Destroy("All its tasks were killed before it subscribed", effects);
            }
        }
        else if (executor.Launched.TryGetValue(task, out var launched))
        {
            launched.KillPolicy = policy ?? launched.KillPolicy;
            _updates.Kill(executor, launched, now, effects);
        }
    }

    /// <summary>A task is to end, within its own time for that, but at most this.</summary>
    public void Drain(FrameworkId id, TaskId task, TimeSpan? atMost, DateTimeOffset now, AgentEffects effects)
    {
        if (Table.Find(id)?.Holders.GetValueOrDefault(task)?.Find(task) is not { HasEnded: false } found)
        {
            return;
        }

        found.IsDrained = true;
        found.Timeline.Killed($"by the masters, {MesosOrleans.Tasks.TaskEvent.ForDrain}", now);
        var longestDefault = _rules.ExternalGrace > MesosContainer.Grace ? _rules.ExternalGrace : MesosContainer.Grace;
        var own = found.GracePeriod ?? longestDefault;
        Kill(id, task, atMost < own ? new KillPolicy { GracePeriod = atMost } : null, now, effects);
    }

    /// <summary>A health check has ended. <paramref name="problem"/> is null if it passed.</summary>
    public void Checked(AgentTask task, string? problem, DateTimeOffset now, AgentEffects effects, string? output = null)
    {
        if (task.Health is not null && Runs(task) is not null)
            task.Timeline.Checked(HealthCheckKind.Of(task.Info)!, isJudged: true, new(problem) { Output = output }, now);
        if (Runs(task) is not { } executor || task.Health?.Checked(problem, now) is not { } verdict)
        {
            return;
        }

        var update = _updates.Made(executor.Framework.Id, task.Info, executor, TaskState.Running, verdict.Message,
            TaskStatusReason.TaskHealthCheckStatusUpdated, now);
        _updates.Enter(executor, task, update with { Status = update.Status with { Healthy = verdict.IsHealthy } }, now, effects);
        if (verdict.IsKill)
        {
            task.Timeline.Killed("by the agent, because its health check keeps failing", now);
            _updates.Kill(executor, task, now, effects);
        }
    }

    /// <summary>A check of a task has ended. What is new is told; each status of the task tells it, too.</summary>
    public void Found(AgentTask task, CheckFinding finding, DateTimeOffset now, AgentEffects effects)
    {
        if (Runs(task) is { } executor && task.Found(finding))
        {
            task.Timeline.Checked(task.Info.Check!.AsHealthCheck(), isJudged: false, finding, now);

            // The newest status counts, for what it says of health as well.
            var update = _updates.Made(executor.Framework.Id, task.Info, executor, TaskState.Running, null,
                TaskStatusReason.TaskCheckStatusUpdated, now);
            var status = update.Status with { Healthy = task.Summary.Statuses[^1].Healthy };
            _updates.Enter(executor, task, update with { Status = status }, now, effects);
        }
    }

    /// <summary>The executor of a task that runs on; null: what is found of it is of no interest any more.</summary>
    private AgentExecutor? Runs(AgentTask task) =>
        Table.Find(task.Summary.FrameworkId) is { IsTerminating: false } framework
            && framework.Holders.TryGetValue(task.Id, out var executor)
            && executor.Launched.GetValueOrDefault(task.Id) == task && executor.TakesTasks && !task.KillWanted
            ? executor
            : null;

    /// <summary>What is due by now.</summary>
    public void Tick(DateTimeOffset now, AgentEffects effects)
    {
        while (_deadlines.TryTakeDue(now, out var container))
        {
            if (Table.Find(container) is not { } executor)
            {
                continue;
            }

            if (executor.Deadline <= now)
            {
                Expire(executor, effects);
            }

            EndLate(executor, now, effects);
        }
    }

    private static void Expire(AgentExecutor executor, AgentEffects effects)
    {
        executor.Deadline = null;
        if (executor.State == ExecutorState.Registering)
        {
            executor.HasTimedOut = true;
            // Rule 11.7, 13.8: its tasks become LOST or FAILED when its container has ended.
            executor.Destroy(executor.EndReason ?? "Executor did not register in time", effects);
        }
        else if (executor.State == ExecutorState.Terminating)
        {
            effects.Actions.Add(new AgentAction.Kill(executor.Container, TimeSpan.Zero));
        }
    }

    /// <summary>Ends what took too long, at once and by force.</summary>
    private void EndLate(AgentExecutor executor, DateTimeOffset now, AgentEffects effects)
    {
        foreach (var task in executor.Launched.Values.Where(task => !task.KillWanted && task.CompleteBy <= now).ToArray())
        {
            task.Timeline.Killed("by the agent, because it has exceeded its max_completion_time", now);
            (task.IsLate, task.KillPolicy) = (true, new KillPolicy { GracePeriod = TimeSpan.Zero });
            _updates.Kill(executor, task, now, effects);
        }
    }

    /// <summary>Starts the registration timeout when the container's launch begins, so the timeout includes fetching.</summary>
    public void Starting(ContainerId container, DateTimeOffset now)
    {
        if (Table.Find(container) is { } executor && executor.State == ExecutorState.Registering)
        {
            executor.EndReason = $"Executor did not register within {DurationText.Format(_rules.RegistrationTimeout)}";
            _deadlines.Set(executor, now + _rules.RegistrationTimeout);
            foreach (var task in executor.Queued.Values)
                task.Timeline.Fetching(executor.Info.Command, task.Info.Container ?? executor.Info.Container, now);
        }
    }

    /// <summary>A container was started or recovered. A command task now runs; an executor must still subscribe.</summary>
    public void Started(ContainerId container, DateTimeOffset now, AgentEffects effects, int? pid = null)
    {
        if (Table.Find(container) is not { } executor)
        {
            return;
        }

        executor.Runs(pid);
        if (executor is not { IsCommand: true, State: ExecutorState.Registering })
        {
            return;
        }

        (executor.State, executor.Deadline, executor.EndReason) = (ExecutorState.Running, null, null);
        foreach (var task in executor.Queued.Values.ToArray())
        {
            executor.Queued.Remove(task.Id);
            executor.Launched.Add(task.Id, task);
            _updates.Change(executor, task, TaskState.Running, null, null, now, effects);
        }
    }

    /// <summary>
    /// A container has ended or failed to start (rule 11.13). <paramref name="errors"/> is the end of its standard error, if
    /// <see cref="TaskOutcome.WantsReason"/> asks for it.
    /// </summary>
    public void Ended(ContainerId container, ContainerTermination end, string? errors, DateTimeOffset now, AgentEffects effects)
    {
        if (Table.Find(container) is not { } executor || executor.State == ExecutorState.Terminated)
        {
            return;
        }

        if (executor.State == ExecutorState.Registering)
        {
            // It was not ended for its lateness.
            executor.EndReason = null;
            Counters.LaunchErrors += executor.IsCommand || end.IsLimitation ? 1 : 0;
        }

        Counters.TerminatedExecutors++;
        (executor.State, executor.Deadline) = (ExecutorState.Terminated, null);
        if (executor.Connection is { } connection)
        {
            executor.Connection = null;
            effects.Actions.Add(new AgentAction.Close(connection));
        }

        if (!executor.Framework.IsTerminating)
        {
            foreach (var task in executor.Launched.Values.Concat(executor.Queued.Values).ToArray())
            {
                _updates.End(executor, task, end, errors, now, effects);
            }
        }
        else
        {
            TaskChecks.End(executor, effects);
            _updates.RecordKilled(executor, now);
        }

        if (!executor.IsCommand)
        {
            effects.Actions.Add(new AgentAction.Exited(executor.Framework.Id, executor.Id, StatusOf(end.Exit)));
        }

        Table.RemoveIfDone(executor, effects);
    }

    /// <summary>
    /// Takes over what the previous process left, before any other input. <paramref name="found"/> has the process ID of each container
    /// that is still there, as <see cref="IContainer.Pid"/> gives it. <see cref="Ended"/> must follow for each of those.
    /// </summary>
    public void Recover(
        RecoveryPlan.TakeOver plan, IReadOnlyDictionary<ContainerId, int?> found, Func<ContainerId, ImmutableArray<NetworkInfo>> networksOf,
        DateTimeOffset now, AgentEffects effects)
    {
        // All executors come back before any ends. Otherwise a framework could end with its first executor, and lose its checkpoints.
        foreach (var framework in plan.Frameworks)
        {
            foreach (var executor in framework.Executors)
            {
                var runs = found.TryGetValue(executor.Container, out var pid) && pid != 0;
                var recovered = executor with { Networks = networksOf(executor.Container) };
                Recovery.Restore(plan.Slave.Id!.Value, framework.Info, recovered, runs, now, effects);
            }

            // The former process has ended between the end of its last executor and its own.
            if (framework.Executors.IsEmpty)
            {
                effects.Checkpoints.Add(new CheckpointChange.FrameworkDone(framework.Info.Id!.Value));
            }
        }

        foreach (var container in plan.Frameworks.SelectMany(framework => framework.Executors).Select(executor => executor.Container))
        {
            if (!found.TryGetValue(container, out var pid))
            {
                Vanished(container, now, effects);
            }
            else if (pid != 0)
            {
                Started(container, now, effects, pid);
            }
        }
    }

    /// <summary>
    /// After a restart: whoever ran a container does not know it any more, so nobody can say how it ended. Its tasks are lost.
    /// </summary>
    public void Vanished(ContainerId container, DateTimeOffset now, AgentEffects effects)
    {
        if (Table.Find(container) is { IsCommand: true, State: not ExecutorState.Terminated, Framework.IsTerminating: false } executor)
        {
            foreach (var task in executor.Launched.Values.Concat(executor.Queued.Values).ToArray())
            {
                _updates.Change(executor, task, TaskState.Lost, NothingFound, TaskStatusReason.SlaveRestarted, now, effects);
            }
        }

        Ended(container, ContainerTermination.Of(TaskExit.Lost(NothingFound)), null, now, effects);
    }

    /// <summary>An executor is to end, and so its tasks.</summary>
    public void ShutdownExecutor(FrameworkId id, ExecutorId executorId, DateTimeOffset now, AgentEffects effects)
    {
        if (Table.Find(id, executorId) is { } executor)
        {
            Shutdown(executor, "Executor was shut down", now, effects);
        }
    }

    /// <summary>A framework is gone for ever (rule 11.11): nothing of it is told to anybody.</summary>
    public void ShutdownFramework(FrameworkId id, DateTimeOffset now, AgentEffects effects)
    {
        if (Table.Find(id) is not { } framework || framework.IsTerminating)
        {
            return;
        }

        framework.IsTerminating = true;
        if (_rules.Checkpoints(framework))
        {
            effects.Checkpoints.Add(new CheckpointChange.FrameworkEnding(id));
        }

        foreach (var executor in framework.Executors.Values.ToArray())
        {
            Shutdown(executor, "Framework was shut down", now, effects);
            Table.RemoveIfDone(executor, effects);
        }

        Table.RemoveIfDone(framework, effects);
    }

    /// <summary>Ends executors as the agent stops. Checkpointed ones keep running unless <paramref name="all"/> is set.</summary>
    public void ShutdownAll(bool all, DateTimeOffset now, AgentEffects effects)
    {
        foreach (var executor in Table.LiveExecutors.Where(executor => all || !_rules.Checkpoints(executor.Framework)).ToArray())
        {
            Shutdown(executor, "The agent was shut down", now, effects);
        }
    }

    private void Shutdown(AgentExecutor executor, string reason, DateTimeOffset now, AgentEffects effects)
    {
        if (!executor.TakesTasks)
        {
            return;
        }

        TaskChecks.End(executor, effects);
        foreach (var task in executor.Launched.Values)
        {
            task.KillWanted |= executor.IsCommand;
            task.Timeline.Killed($"by the agent: {reason}", now);
        }

        if (executor is { IsCommand: true, Connection: null })
        {
            (executor.State, executor.EndReason) = (ExecutorState.Terminating, reason);
            effects.Actions.Add(new AgentAction.Kill(executor.Container, null));
        }
        else if (executor.Connection is { } connection)
        {
            (executor.State, executor.EndReason) = (ExecutorState.Terminating, reason);
            effects.Actions.Add(new AgentAction.Send(connection, new ExecutorEvent.Shutdown()));
            _deadlines.Set(executor, now + (executor.Info.ShutdownGracePeriod ?? _rules.ShutdownGracePeriod));
        }
        else
        {
            executor.Destroy(reason, effects);
        }
    }

    /// <summary>As waitpid gives it; -1 if nobody knows.</summary>
    private static int StatusOf(TaskExit exit) => exit.ExitCode is { } code ? code << 8 : exit.Signal ?? -1;
}
