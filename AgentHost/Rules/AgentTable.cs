using System.Collections.Immutable;
using MesosOrleans.AgentHost.Checkpoints;
using MesosOrleans.AgentHost.Recovery;
using MesosOrleans.AgentHost.Sandboxes;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Executors;

/// <summary>
/// The agent's frameworks, their executors and their bounded history. Adding or removing one also adds its checkpoint to the effects.
/// An executor stays until its container has ended and its tasks' ends are acknowledged. A framework stays while it has executors.
/// </summary>
internal sealed class AgentTable(AgentRules rules, Func<ContainerId> newContainer)
{
    /// <summary>Mesos 0.19 <c>src/slave/constants.hpp</c>.</summary>
    public const int CompletedFrameworksMax = 50;

    // In the order of arrival. Invariant: a framework is in one of them; those in the second have no executors.
    private readonly OrderedDictionary<FrameworkId, AgentFramework> _frameworks = [];
    private readonly OrderedDictionary<FrameworkId, AgentFramework> _completed = [];
    private readonly Dictionary<ContainerId, AgentExecutor> _containers = [];

    /// <summary>Frameworks that have executors here.</summary>
    public IEnumerable<AgentFramework> Frameworks => _frameworks.Values;

    /// <summary>Frameworks that had executors here, the newest last.</summary>
    public IEnumerable<AgentFramework> CompletedFrameworks => _completed.Values;

    /// <summary>Containers that have not ended.</summary>
    public IEnumerable<AgentExecutor> LiveExecutors => _containers.Values.Where(executor => executor.State != ExecutorState.Terminated);

    /// <summary>The newest tasks of the past, oldest first, without those whose end nobody told as their framework was gone.</summary>
    public ImmutableArray<TaskSummary> History(int max) =>
        [.. _frameworks.Values.Concat(_completed.Values)
            .SelectMany(framework => framework.Completed.Concat(framework.Executors.Values))
            .SelectMany(executor => executor.Completed)
            .Select(task => task.Summary)
            .Where(task => task.State.IsTerminal())
            .OrderBy(task => task.Statuses[^1].Timestamp)
            .TakeLast(max)];

    public AgentFramework? Find(FrameworkId id) => _frameworks.GetValueOrDefault(id);

    public AgentExecutor? Find(FrameworkId framework, ExecutorId executor) => Find(framework)?.Executors.GetValueOrDefault(executor);

    public AgentExecutor? Find(ContainerId container) => _containers.GetValueOrDefault(container);

    public AgentFramework FrameworkOf(FrameworkInfo info, AgentEffects effects)
    {
        var id = info.Id!.Value;
        var known = _frameworks.TryGetValue(id, out var framework);
        if (!known)
        {
            framework = _completed.Remove(id, out var before) ? before : new AgentFramework(info);
            _frameworks.Add(id, framework);
        }

        // Checks, sessions and children of running work get their user from here, so it must not change under them.
        if (framework!.Executors.Count > 0 && framework.Info.User != info.User) info = info with { User = framework.Info.User };

        if ((!known || framework.Info != info) && rules.Checkpoint && info.Checkpoint)
        {
            effects.Checkpoints.Add(new CheckpointChange.Framework(info));
        }

        framework.Info = info;
        return framework;
    }

    /// <summary>Creates the executor that a task needs, with a new container.</summary>
    public AgentExecutor Add(AgentFramework framework, TaskInfo task, AgentEffects effects)
    {
        // The masters have authorized only the tasks' users. The framework's may be root, and the executor's container is the caller's.
        var user = GroupTasks.IsOtherUser(task.Command, framework.Info.User) ? task.Command!.User : null;
        var info = task.Executor is { Type: ExecutorType.Default } own
            ? own with { Command = rules.DefaultExecutor with { User = user } }
            : task.Executor ?? CommandExecutor.Of(framework.Id, task);
        var executor = Add(task.SlaveId, framework, info with { FrameworkId = framework.Id }, task.Executor is null, newContainer());
        if (rules.Checkpoints(framework))
        {
            effects.Checkpoints.Add(new CheckpointChange.Executor(executor.Key, executor.Info, executor.IsCommand));
        }

        return executor;
    }

    /// <summary>Adds an executor that is already checkpointed.</summary>
    public AgentExecutor Restore(SlaveId slave, FrameworkInfo info, RecoveredExecutor recovered)
    {
        var id = info.Id!.Value;
        if (!_frameworks.TryGetValue(id, out var framework))
        {
            _frameworks.Add(id, framework = new AgentFramework(info));
        }

        return Add(slave, framework, recovered.Info, recovered.IsCommand, recovered.Container);
    }

    public void Enqueue(AgentExecutor executor, TaskInfo info, AgentEffects effects)
    {
        var task = new AgentTask(executor.Framework.Id, info);
        executor.Queued.Add(task.Id, task);
        executor.Framework.Holders[task.Id] = executor;
        executor.TaskResources += info.Resources;
        executor.HasLimits |= !info.Limits.IsEmpty;
        if (rules.Checkpoints(executor.Framework))
        {
            effects.Checkpoints.Add(new CheckpointChange.Task(executor.Key, info));
        }
    }

    /// <summary>The framework has an update, and so those before it.</summary>
    public void Acknowledge(FrameworkId id, TaskId task, Guid uuid, AgentEffects effects)
    {
        if (!_frameworks.TryGetValue(id, out var framework) || !framework.Holders.TryGetValue(task, out var executor))
        {
            return;
        }

        executor.Launched.GetValueOrDefault(task)?.Acknowledge(uuid);
        if (rules.Checkpoints(framework))
        {
            effects.Checkpoints.Add(new CheckpointChange.Acknowledged(executor.Key, task, uuid));
        }
    }

    /// <summary>The end of a task is acknowledged: it is history.</summary>
    public void Forget(FrameworkId id, TaskId task, AgentEffects effects)
    {
        if (!_frameworks.TryGetValue(id, out var framework) || !framework.Holders.TryGetValue(task, out var executor)
            || !executor.Ended.Remove(task, out var ended))
        {
            return;
        }

        framework.Holders.Remove(task);
        executor.Complete(ended);
        if (rules.Checkpoints(framework))
        {
            effects.Checkpoints.Add(new CheckpointChange.TaskDone(executor.Key, task));
        }

        RemoveIfDone(executor, effects);
    }

    public void RemoveIfDone(AgentExecutor executor, AgentEffects effects)
    {
        var framework = executor.Framework;
        if (executor.State != ExecutorState.Terminated || (executor.IsIncomplete && !framework.IsTerminating)
            || !framework.Executors.Remove(executor.Id))
        {
            return;
        }

        _containers.Remove(executor.Container);
        foreach (var task in executor.Queued.Keys.Concat(executor.Launched.Keys).Concat(executor.Ended.Keys))
        {
            framework.Holders.Remove(task);
        }

        framework.Completed.Enqueue(executor);
        if (framework.Completed.Count > rules.CompletedExecutorsMax)
        {
            framework.Completed.Dequeue();
        }

        if (rules.Checkpoints(framework))
        {
            effects.Checkpoints.Add(new CheckpointChange.ExecutorDone(executor.Key));
        }

        // Rule 11.14.
        effects.Actions.Add(new AgentAction.Discard(executor.Sandbox.Directory));
        effects.Actions.Add(new AgentAction.Discard(executor.Sandbox.Executor));
        RemoveIfDone(framework, effects);
        if (framework.Executors.Count == 0)
        {
            effects.Actions.Add(new AgentAction.Discard(executor.Sandbox.Framework));
        }
    }

    public void RemoveIfDone(AgentFramework framework, AgentEffects effects)
    {
        if (framework.Executors.Count > 0 || !_frameworks.Remove(framework.Id))
        {
            return;
        }

        framework.IsTerminating = false;
        if (_completed.Count == CompletedFrameworksMax)
        {
            _completed.RemoveAt(0);
        }

        _completed.Add(framework.Id, framework);
        if (rules.Checkpoints(framework))
        {
            effects.Checkpoints.Add(new CheckpointChange.FrameworkDone(framework.Id));
        }
    }

    private AgentExecutor Add(SlaveId slave, AgentFramework framework, ExecutorInfo info, bool isCommand, ContainerId container)
    {
        var sandbox = SandboxPath.Of(rules.WorkDirectory, slave, framework.Id, info.ExecutorId, container);
        var executor = new AgentExecutor(framework, info, isCommand, sandbox, rules.Networks);
        framework.Executors.Add(executor.Id, executor);
        _containers.Add(executor.Container, executor);
        return executor;
    }
}
