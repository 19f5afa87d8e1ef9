using System.Collections.Immutable;
using MesosOrleans.AgentHost.Checkpoints;
using MesosOrleans.AgentHost.Sandboxes;
using MesosOrleans.Executors;
using MesosOrleans.Protocol;
using MesosOrleans.Values;

namespace MesosOrleans.AgentHost.Executors;

/// <summary>The life of an executor (rule 11.1); it only goes forward.</summary>
internal enum ExecutorState
{
    /// <summary>Its container is being started, or it has not subscribed yet.</summary>
    Registering,

    /// <summary>It takes tasks. It may be without a connection for a while.</summary>
    Running,

    /// <summary>It was told to end.</summary>
    Terminating,

    /// <summary>Nothing of it runs any more; it stays until the ends of its tasks are acknowledged.</summary>
    Terminated,
}

/// <summary>
/// One run of an executor in its container. A command task has one of its own, whose part the agent plays. Invariant: a task is in one of
/// <see cref="Queued"/>, <see cref="Launched"/> and <see cref="Ended"/>, or history.
/// </summary>
internal sealed class AgentExecutor(AgentFramework framework, ExecutorInfo info, bool isCommand, SandboxPath sandbox, ImmutableArray<NetworkInfo> networks)
{
    /// <summary>Mesos 0.19 <c>src/slave/constants.hpp</c>.</summary>
    public const int CompletedTasksMax = 200;

    public AgentFramework Framework { get; } = framework;

    public ExecutorInfo Info { get; } = info;

    public ExecutorId Id => Info.ExecutorId;

    /// <summary>True if the agent itself runs the one task's command, or an external containerizer does.</summary>
    public bool IsCommand { get; } = isCommand;

    /// <summary>True if the agent sees to its tasks' checks and times: other executors do that themselves.</summary>
    public bool IsOwn => IsCommand || Info.Type is ExecutorType.Default;

    public SandboxPath Sandbox { get; } = sandbox;

    public ContainerId Container => Sandbox.Container;

    public RunKey Key => new(Framework.Id, Id, Container);

    /// <summary>What its tasks' statuses say of where they run.</summary>
    public ContainerStatus ContainerStatus { get; private set; } = new() { ContainerId = sandbox.Container, NetworkInfos = networks };

    public ExecutorState State { get; set; } = ExecutorState.Registering;

    /// <summary>Null while it has not subscribed or is cut off; always null for a command, unless an external containerizer started an executor for it.</summary>
    public IExecutorConnection? Connection { get; set; }

    /// <summary>It has had a connection, to this process of the agent. Only then a command task's executor is a process of its own, whose exit says nothing of the task.</summary>
    public bool HasSubscribed { get; set; }

    /// <summary>When the agent loses its patience: with the subscription, or with the end.</summary>
    public DateTimeOffset? Deadline { get; set; }

    /// <summary>Why the agent ends it; null if it does not.</summary>
    public string? EndReason { get; set; }

    /// <summary>The agent ended the executor because it did not register in time.</summary>
    public bool HasTimedOut { get; set; }

    /// <summary>Tasks that wait until it can take them, in order.</summary>
    public ArrivalDictionary<TaskId, AgentTask> Queued { get; } = [];

    /// <summary>Tasks that it was given and that have not ended.</summary>
    public ArrivalDictionary<TaskId, AgentTask> Launched { get; } = [];

    /// <summary>Tasks that have ended, which their framework has not acknowledged.</summary>
    public ArrivalDictionary<TaskId, AgentTask> Ended { get; } = [];

    /// <summary>Of the past, the newest last.</summary>
    public Queue<AgentTask> Completed { get; } = new();

    /// <summary>Of its unfinished tasks.</summary>
    public Resources TaskResources { get; set; } = Resources.Empty;

    /// <summary>True once any task has had limits. Other executors are resized without a pass over their tasks.</summary>
    public bool HasLimits { get; set; }

    /// <summary>How many GPUs its container was started with; 0 after the agent has restarted.</summary>
    public int GpusAtStart { get; set; }

    /// <summary>What its container may use: its own, and its unfinished tasks'.</summary>
    public Resources Resources => Info.Resources + TaskResources;

    /// <summary>True if it still has tasks that somebody must hear of.</summary>
    public bool IsIncomplete => Queued.Count + Launched.Count + Ended.Count > 0;

    /// <summary>True while tasks may come.</summary>
    public bool TakesTasks => State is ExecutorState.Registering or ExecutorState.Running;

    /// <summary>The container in which a task's processes run.</summary>
    public ContainerId ContainerOf(TaskInfo task) =>
        task.Isolation == GroupIsolation.None ? Container : NestedRules.IdOf(Container, task.TaskId);

    /// <summary>A status names the container whose sandbox the task has.</summary>
    public ContainerStatus StatusOf(TaskInfo? task) =>
        task?.Isolation == GroupIsolation.Container ? ContainerStatus with { ContainerId = ContainerOf(task) } : ContainerStatus;

    /// <summary>Its container runs.</summary>
    /// <param name="pid">Null: that is not known.</param>
    public void Runs(int? pid) => ContainerStatus = ContainerStatus with { ExecutorPid = (uint?)pid };

    /// <summary>A container without addresses of its own keeps the agent's.</summary>
    public void SetAddresses(IReadOnlyList<string> own)
    {
        if (own.Count == 0) return;
        ContainerStatus = ContainerStatus with { NetworkInfos = [new() { IpAddresses = [.. own.Select(NetworkAddress.Of)] }] };
    }

    /// <summary>A container without CNI networks keeps what it has.</summary>
    public void SetNetworks(ImmutableArray<NetworkInfo> joined)
    {
        if (!joined.IsEmpty) ContainerStatus = ContainerStatus with { NetworkInfos = joined };
    }

    public void MoveToEnded(AgentTask task)
    {
        Queued.Remove(task.Id);
        Launched.Remove(task.Id);
        Ended.Add(task.Id, task);
        TaskResources -= task.Info.Resources;
    }

    /// <summary>A task of it that is not history.</summary>
    public AgentTask? Find(TaskId task) => Launched.GetValueOrDefault(task) ?? Queued.GetValueOrDefault(task) ?? Ended.GetValueOrDefault(task);

    /// <summary>Adds a task whose end was acknowledged to the history.</summary>
    public void Complete(AgentTask task)
    {
        Completed.Enqueue(task);
        if (Completed.Count > CompletedTasksMax)
        {
            Completed.Dequeue();
        }
    }

    /// <summary>Sends the queued tasks, if the executor can take them.</summary>
    public void Deliver(AgentEffects effects)
    {
        if (this is not { State: ExecutorState.Running, Connection: { } connection })
        {
            return;
        }

        AgentTask[] tasks = [.. Queued.Values.Where(task => !task.AwaitsVolumes)];
        for (var (i, next) = (0, 0); i < tasks.Length; i = next)
        {
            var group = tasks[i].Info.Group;
            do
            {
                Queued.Remove(tasks[next].Id);
                Launched.Add(tasks[next].Id, tasks[next]);
                next++;
            }
            while (next < tasks.Length && group is not null && tasks[next].Info.Group == group);

            ExecutorEvent launch = group is null
                ? new ExecutorEvent.Launch(tasks[i].Info)
                : new ExecutorEvent.LaunchGroup([.. tasks[i..next].Select(task => task.Info)]);
            effects.Actions.Add(new AgentAction.Send(connection, launch));
        }
    }

    public void Destroy(string reason, AgentEffects effects)
    {
        (State, Deadline, EndReason) = (ExecutorState.Terminating, null, reason);
        effects.Actions.Add(new AgentAction.Kill(Container, TimeSpan.Zero));
    }
}
