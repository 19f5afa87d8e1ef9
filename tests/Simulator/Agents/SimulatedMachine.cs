using System.Globalization;
using MesosOrleans.AgentHost.Recovery;
using MesosOrleans.Protocol;
using MesosOrleans.Values;

namespace MesosOrleans.Bench.Simulation.Cluster;

/// <summary>A machine: its disk, its containers, and the agent processes that come and go on it.</summary>
internal sealed class SimulatedMachine
{
    private readonly SimulatedCluster _cluster;
    private readonly SlaveInfo _info;

    /// <summary>The masters and the ledger free the resources of these frameworks before their containers have ended.</summary>
    private readonly HashSet<FrameworkId> _endedFrameworks = [];

    private int _starts;
    private int _boots;

    public SimulatedMachine(SimulatedCluster cluster, int number, Resources total, bool checkpoint, string attributes = "")
    {
        _cluster = cluster;
        Name = $"machine {number}";
        total += cluster.Scenario.HasOperations ? RandomOperations.Disks : default;
        Disk = new SimulatedDisk(cluster);
        _info = new SlaveInfo { Hostname = $"host{number}", Resources = total, Checkpoint = checkpoint };
        _info = attributes.Length == 0 ? _info : _info with { Attributes = Attributes.Parse(attributes) };
        cluster.World.After(cluster.World.Between(0, 2_000), StartAgent);
    }

    public string Name { get; }

    public string Hostname => _info.Hostname;

    public string BootId => _boots.ToString(CultureInfo.InvariantCulture);

    /// <summary>With the stored reservations and volumes.</summary>
    public Resources Total => Disk.Checkpoint.ApplyTo(_info.Resources)!.Value;

    public SimulatedDisk Disk { get; private set; }

    public SimulatedCheckpoints Checkpoints { get; } = new();

    /// <summary>The containers that run, and those whose end no agent has stored yet.</summary>
    public OrderedDictionary<ContainerId, SimulatedContainer> Containers { get; } = [];

    /// <summary>The router's table: a row of JSON for each service.</summary>
    public Dictionary<string, string> Routes { get; } = [];

    /// <summary>Null while it is down.</summary>
    public AgentProcess? Agent { get; private set; }

    /// <summary>How many tasks run.</summary>
    public int Count => Containers.Values.Sum(container => container.Tasks.Count);

    public IEnumerable<LaunchModel> Running => Containers.Values.SelectMany(container => container.Tasks.Keys);

    public Resources Used => Sum(Wanted.Select(container => container.OwnResources)) + UsedByTasksOf(Wanted);

    public Resources UsedByWantedTasks => UsedByTasksOf(Wanted.Where(container => !_cluster.Model.HasEnded(container.Run.Framework)));

    private IEnumerable<SimulatedContainer> Live => Containers.Values.Where(container => container.Exit is null);

    private IEnumerable<SimulatedContainer> Wanted => Live.Where(container => !_endedFrameworks.Contains(container.Run.Framework));

    public Resources ResourcesOf(LaunchModel launch) =>
        Live.First(container => container.Tasks.ContainsKey(launch)).Tasks[launch].Resources;

    public void CheckUse() => _cluster.Model.Uses(Name, Used, Total);

    public void RecordFrameworkEnd(FrameworkId framework) => _endedFrameworks.Add(framework);

    /// <summary>A restore brings frameworks back that had ended.</summary>
    public void RecordLaunch(FrameworkId framework) => _endedFrameworks.Remove(framework);

    /// <summary>An executor dies, and its tasks with it.</summary>
    public void CrashExecutor()
    {
        var executors = Live.OfType<SimulatedExecutor>().ToList();
        if (executors.Count == 0)
            return;
        var victim = executors[_cluster.World.Random.Next(executors.Count)];
        _cluster.Trace?.Invoke($"executor {victim.Run.Executor} of {victim.Run.Framework} on {Name} dies");
        victim.Crash();
    }

    /// <summary>The agent dies, and another process starts after <paramref name="lasts"/>.</summary>
    public void CrashAgent(TimeSpan lasts)
    {
        if (Agent is not { } agent)
            return;
        _cluster.Trace?.Invoke($"the agent of {Name} dies");
        StopAgent(agent, lasts);
        foreach (var container in Live.Where(container => !container.OutlivesAgent).ToArray())
        {
            container.Kill(TimeSpan.Zero);
            Containers.Remove(container.Run.Container);
        }

        MarkForgotten(agent);
        if (lasts > ClusterScenario.RecoveryTimeout)
            _cluster.World.After(ClusterScenario.RecoveryTimeout, KillContainers);
    }

    /// <summary>Few moments lie between an agent's decision and its effects, so this crash waits up to two seconds for one.</summary>
    public void CrashAgentWhenBusy(TimeSpan lasts)
    {
        if (Agent is not { } agent)
            return;
        agent.Work.Interruption = Crash;
        _cluster.World.After(TimeSpan.FromSeconds(2), Crash);

        void Crash()
        {
            if (Agent == agent)
                CrashAgent(lasts);
        }
    }

    /// <summary>All that ran ends. An agent that keeps its disk asks for its former ID.</summary>
    public void Reboot(TimeSpan lasts, bool keepsDisk = false, bool keepsId = true)
    {
        if (Agent is not { } agent)
            return;
        _cluster.Trace?.Invoke(keepsDisk ? $"{Name} reboots" : $"{Name} is installed anew");
        StopAgent(agent, lasts);
        foreach (var launch in Running.Concat(agent.Launches))
            launch.Forgotten = true;
        KillContainers();
        Containers.Clear();
        _boots++;
        if (!keepsDisk)
            Disk = new SimulatedDisk(_cluster);
        if (!keepsDisk || !keepsId)
            Checkpoints.ForgetSlave();
    }

    /// <summary>The masters have refused the agent, and it has ended its containers. It comes back as another slave.</summary>
    public void ReplaceSlave()
    {
        StopAgent(Agent!, _cluster.World.Between(500, 5_000));
        Containers.Clear();
        Checkpoints.ForgetSlave();
    }

    /// <summary>What the agent still has to clean up after all tasks have ended, or null.</summary>
    public string? FindRemains()
    {
        if (Containers.Values.FirstOrDefault() is { } container)
            return $"invariant 6: {Name} keeps the container of {container.Run}";
        if (Agent!.Work.Frameworks.Concat(Checkpoints.Frameworks).ToList() is [var framework, ..])
            return $"invariant 6: {Name} keeps the state of {framework}";
        return null;
    }

    private static Resources Sum(IEnumerable<Resources> parts) => parts.Aggregate(Resources.Empty, (sum, part) => sum + part);

    private static Resources UsedByTasksOf(IEnumerable<SimulatedContainer> containers) =>
        Sum(containers.SelectMany(container => container.Tasks.Values).Select(task => task.Resources));

    private void KillContainers()
    {
        foreach (var container in Live.ToArray())
            container.Kill(TimeSpan.Zero);
    }

    private void StopAgent(AgentProcess agent, TimeSpan lasts)
    {
        agent.End();
        Agent = null;
        _cluster.World.After(lasts, StartAgent);
    }

    /// <summary>An agent may forget the tasks of a framework that does not checkpoint, and a task that it has not stored yet.</summary>
    private void MarkForgotten(AgentProcess agent)
    {
        var held = agent.Snapshot();
        var stored = Checkpoints.Read().Frameworks.SelectMany(framework => framework.Executors).SelectMany(executor => executor.Tasks)
            .Select(task => _cluster.Model.Of(task.Info.Name)).ToHashSet();
        foreach (var launch in agent.Launches)
        {
            var checkpoints = _info.Checkpoint && held.Frameworks.First(framework => framework.Id == launch.Framework).Checkpoint;
            launch.Forgotten |= !checkpoints || (launch.Starts == 0 && !stored.Contains(launch));
        }
    }

    private void EndLeftovers(IEnumerable<LeftoverRun> runs)
    {
        foreach (var run in runs)
        {
            if (Containers.Remove(run.Container, out var container))
                container.Kill(TimeSpan.Zero);
        }

        Checkpoints.RemoveLeftovers(runs);
    }

    private void StartAgent()
    {
        Disk.Reopen();
        var plan = RecoveryPlan.Of(Checkpoints.Read(), _info, BootId, strict: true, cleanup: false);
        EndLeftovers((plan as RecoveryPlan.TakeOver)?.Leftovers ?? []);
        var takeOver = plan is RecoveryPlan.TakeOver over ? over with { Found = Containers.Keys.ToHashSet() } : null;
        var former = takeOver?.Registration() ?? (plan as RecoveryPlan.Anew)?.Rebooted;
        if (plan is RecoveryPlan.Refuse refusal)
            _cluster.Model.Violate(6, $"the agent of {Name} does not start: {refusal.Reason}");
        if (former is null)
            Checkpoints.ForgetSlave();
        else if (takeOver is null)
            Checkpoints.RemoveFrameworks();

        var kept = former is null ? null : _cluster.Machinery.Recover(former);
        _starts++;
        Agent = new AgentProcess(_cluster, this, _info with { Id = kept?.Info.Id }, kept, _starts);
        if (takeOver is not null)
            Agent.Work.Recover(takeOver);
        if (Running.Except(Agent.Launches).FirstOrDefault() is { } orphan)
            _cluster.Model.Violate(6, $"{orphan} runs on {Name}, and its restarted agent does not know it");
        if (takeOver is null)
            Containers.Clear();
        if (_cluster.Services is not null)
            _ = new SimulatedRouter(_cluster, Agent, Routes);
        Agent.Register();
    }
}
