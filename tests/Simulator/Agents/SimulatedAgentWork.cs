using System.Collections.Immutable;
using MesosOrleans.AgentHost.Checkpoints;
using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.AgentHost.Containerizers.Mesos;
using MesosOrleans.AgentHost.Executors;
using MesosOrleans.AgentHost.Recovery;
using MesosOrleans.Protocol;
using MesosOrleans.Slaves;

namespace MesosOrleans.Bench.Simulation.Cluster;

/// <summary>
/// Does what <see cref="ExecutorService"/> and <see cref="EffectsService"/> do, around the product's <see cref="AgentMachine"/>. Inputs
/// step the machine at once. Its effects follow in groups, checkpoints first, and the agent can die before or after the checkpoints.
/// </summary>
internal sealed class SimulatedAgentWork : IAgentWork
{
    public static readonly TimeSpan RegistrationTimeout = TimeSpan.FromSeconds(10);

    private const int Pid = 1;

    private readonly SimulatedCluster _cluster;
    private readonly SimulatedMachine _host;
    private readonly AgentProcess _agent;
    private readonly AgentRules _rules;
    private readonly AgentMachine _machine;
    private readonly HashSet<ContainerId> _launching = [];
    private readonly HashSet<AgentTask> _checked = [];
    private readonly Queue<Action> _executorCalls = new();
    private Group? _pending;
    private DateTimeOffset? _wakeAt;

    public SimulatedAgentWork(SimulatedCluster cluster, SimulatedMachine host, AgentProcess agent)
    {
        _cluster = cluster;
        _host = host;
        _agent = agent;
        _rules = new AgentRules { WorkDirectory = "/work", Checkpoint = agent.Info.Checkpoint, RegistrationTimeout = RegistrationTimeout };
        _machine = new AgentMachine(_rules, () => new ContainerId(cluster.World.Draw().ToString("N")), cluster.World.Draw);
    }

    /// <summary>Ends the agent in the middle of its next group of effects.</summary>
    public Action? Interruption { get; set; }

    public IEnumerable<FrameworkId> Frameworks => _machine.Table.Frameworks.Select(framework => framework.Id);

    public bool HasContainers => _machine.Table.LiveExecutors.Any();

    private DateTimeOffset Now => _cluster.World.GetUtcNow();

    public void Launch(FrameworkInfo framework, TaskInfo task, ImmutableArray<TaskInfo> others)
    {
        _host.RecordLaunch(framework.Id!.Value);
        Step(effects => _machine.Launches.Launch(framework, [task, .. others], Now, effects));
    }

    void IAgentWork.AddToExecutor(FrameworkInfo framework, TaskInfo task, ImmutableArray<TaskInfo> others)
    {
        var isGone = false;
        Step(effects => isGone = _machine.Refusals.RefuseIfExecutorIsGone(framework, [task, .. others], Now, effects));
        if (!isGone)
            Launch(framework, task, others);
    }

    public void Kill(FrameworkId framework, TaskId task, KillPolicy? policy) =>
        Step(effects => _machine.Kills.Kill(framework, task, policy, Now, effects));

    public void Drain(FrameworkId framework, TaskId task, TimeSpan? atMost) =>
        Step(effects => _machine.Kills.Drain(framework, task, atMost, Now, effects));

    public void Report(ContainerId helper, ImmutableArray<byte> data) =>
        Step(effects => _machine.Checks.HelperReported(helper, data, Now, effects));

    public void Forget(FrameworkId framework, TaskId task) => Step(effects => _machine.Table.Forget(framework, task, effects));

    public void Acknowledge(FrameworkId framework, TaskId task, Guid uuid) =>
        Step(effects => _machine.Table.Acknowledge(framework, task, uuid, effects));

    public void ShutdownExecutor(FrameworkId framework, ExecutorId executor) =>
        Step(effects => _machine.Shutdowns.ShutdownExecutor(framework, executor, Now, effects));

    public void ShutdownFramework(FrameworkId framework)
    {
        _host.RecordFrameworkEnd(framework);
        Step(effects => _machine.Shutdowns.ShutdownFramework(framework, Now, effects));
    }

    public void ShutdownAll() => Step(effects => _machine.Shutdowns.ShutdownAll(all: true, Now, effects));

    public void CheckpointSlave() => Step(effects => effects.Checkpoints.Add(new CheckpointChange.Slave()));

    public void Recover(RecoveryPlan.TakeOver plan)
    {
        var found = _host.Containers.ToDictionary(one => one.Key, one => (int?)(one.Value.Exit is null ? Pid : 0));
        Step(effects => _machine.Containers.Recover(plan, found, _ => [], Now, effects));
        _machine.Recovery.AwaitExecutors(Now);
        foreach (var container in _host.Containers.Values.ToArray())
        {
            if (_machine.Table.Find(container.Run.Container) is null)
                RemoveLeftover(container);
            else if (container.Exit is not null)
                NoticeEnd(container);
            else
                (container as SimulatedExecutor)?.SubscribeLater(_rules.ReregistrationTimeout);
        }
    }

    /// <summary>Does the work later, if the agent still lives.</summary>
    public void After(TimeSpan delay, Action work) => _agent.Process.After(delay, work);

    public void Subscribe(SimulatedExecutor executor, ImmutableArray<TaskInfo> tasks, ImmutableArray<StatusUpdate> updates)
    {
        var run = executor.Run;
        Step(effects => _machine.Sessions.Subscribe(_agent.Info, run.Framework, run.Executor, tasks, updates, executor, Now, effects));
    }

    /// <summary>Updates of executors arrive in order, also when the agent was paused.</summary>
    public void Receive(RunKey run, StatusUpdate update)
    {
        _executorCalls.Enqueue(() => Step(effects => _machine.Sessions.Update(run.Framework, run.Executor, update, Now, effects)));
        After(_cluster.World.Between(0.1, 2), () => _executorCalls.Dequeue()());
    }

    public void NoticeEnd(SimulatedContainer container) => After(_cluster.World.Between(0.1, 20), () =>
    {
        Step(effects =>
            _machine.Containers.Ended(container.Run.Container, ContainerTermination.Of(container.Exit!), container.Output, Now, effects));
        _pending?.Ended.Add(container.Run.Container);
    });

    private void RemoveLeftover(SimulatedContainer container)
    {
        if (container.Exit is null)
            _cluster.Model.Violate(6, $"{container.Run} runs on {_host.Name}, and its restarted agent does not know it");
        _host.Containers.Remove(container.Run.Container);
    }

    private void Step(Action<AgentEffects> decide)
    {
        if (_pending is null)
        {
            _pending = new Group();
            var isDiskSlow = _cluster.Chance(_cluster.Network.FaultPercent);
            After(_cluster.World.Between(0.05, isDiskSlow ? 500 : 2), () => Guard(CarryOutGroup));
        }

        Guard(() => decide(_pending.Effects));
    }

    /// <summary>An exception would end a real agent. As a violation it comes with its seed and trace.</summary>
    private void Guard(Action work)
    {
        try
        {
            work();
        }
        catch (Exception e)
        {
            _cluster.Model.Violate("agent", $"{_agent.Process.Name} throws {e}");
        }
    }

    private void CarryOutGroup()
    {
        var group = _pending!;
        _pending = null;
        _machine.Tick(Now, group.Effects);
        _cluster.Machinery.AgentStep(group.Effects);
        var diesBeforeWrite = Interruption is not null && _cluster.Chance(50);
        if (!diesBeforeWrite)
            Write(group.Effects.Checkpoints);
        if (Interruption is { } interrupt)
        {
            interrupt();
            return;
        }

        group.Effects.Actions.ForEach(CarryOut);
        group.Ended.ForEach(container => _host.Containers.Remove(container));
        SetAlarm();
    }

    private void Write(List<CheckpointChange> changes)
    {
        if (changes.Count == 0)
            return;
        _host.Checkpoints.Write(_agent.Info, _host.BootId, changes);
        foreach (var stored in changes.OfType<CheckpointChange.Update>())
            _agent.RecordMade(stored.Status);
    }

    private void SetAlarm()
    {
        if (_machine.NextDeadline is not { } due || _wakeAt <= due)
            return;
        _wakeAt = due;
        After(due - Now, () =>
        {
            if (_wakeAt != due)
                return;
            _wakeAt = null;
            Step(effects => _machine.Tick(Now, effects));
        });
    }

    /// <summary>Simulated containers have no sandbox, mounts or limits, so the actions on those do nothing.</summary>
    private void CarryOut(AgentAction action)
    {
        switch (action)
        {
            case AgentAction.Start start:
                Launch(start);
                break;
            case AgentAction.Kill kill:
                Kill(kill);
                break;
            case AgentAction.Attach attach:
                After(_cluster.World.Between(1, 200), () => Step(effects => _machine.Launches.Attached(attach, null, Now, effects)));
                break;
            case AgentAction.Send send:
                send.Connection.Send(send.Event);
                break;
            case AgentAction.Close close:
                close.Connection.Close();
                break;
            case AgentAction.Report report:
                _agent.Report(report.Update);
                break;
            case AgentAction.Exited exited:
                _agent.ReportExit(exited);
                break;
            case AgentAction.Check { IsJudged: true, Task: var task }:
                _checked.Add(task);
                After(task.Health!.FirstAt > Now ? task.Health.FirstAt - Now : TimeSpan.Zero, () => Check(task));
                break;
            case AgentAction.EndCheck end:
                _checked.Remove(end.Task);
                break;
        }
    }

    private void Launch(AgentAction.Start start)
    {
        var id = start.Executor.Container;
        _launching.Add(id);
        Step(_ => _machine.Containers.Starting(id, Now));
        var isFetchSlow = _cluster.Chance(10);
        After(_cluster.World.Between(10, isFetchSlow ? 8_000 : 1_000), () =>
        {
            if (!_launching.Remove(id))
                return;
            var container = NewContainer(start);
            _host.Containers.Add(id, container);
            container.Start();
            Step(effects => _machine.Containers.Started(id, Now, effects, Pid));
        });
    }

    private SimulatedContainer NewContainer(AgentAction.Start start)
    {
        var executor = start.Executor;
        var outlivesAgent = _rules.Checkpoints(executor.Framework);
        var own = executor.Info.Resources;
        if (executor.IsCommand)
            return new SimulatedCommand(_cluster, _host, executor.Key, start.Task) { OutlivesAgent = outlivesAgent, OwnResources = own };
        return new SimulatedExecutor(_cluster, _host, executor.Key) { OutlivesAgent = outlivesAgent, OwnResources = own };
    }

    private void Kill(AgentAction.Kill kill)
    {
        if (!_launching.Remove(kill.Container))
        {
            _host.Containers.GetValueOrDefault(kill.Container)?.Kill(kill.Grace);
            return;
        }

        var end = ContainerTermination.Of(TaskExit.Lost("The container was killed before it started"));
        Step(effects => _machine.Containers.Ended(kill.Container, end, null, Now, effects));
    }

    /// <summary>A simulated task that has passed a check stays healthy, so only failed checks are repeated.</summary>
    private void Check(AgentTask task)
    {
        if (!_checked.Contains(task))
            return;
        var launch = _cluster.Model.Of(task.Info.Name);
        var isHealthy = launch.Runs && _cluster.Services!.Tasks.All[launch.Number].HasServed;
        Step(effects => _machine.Checks.Checked(task, isHealthy ? null : "the check has failed", Now, effects));
        if (!isHealthy)
            After(task.Health!.Interval, () => Check(task));
    }

    /// <summary>What the machine has decided since the last group.</summary>
    private sealed class Group
    {
        public AgentEffects Effects { get; } = new();

        /// <summary>The containers whose exit status is dropped once the group is stored.</summary>
        public List<ContainerId> Ended { get; } = [];
    }
}
