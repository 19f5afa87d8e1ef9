using MesosOrleans.AgentHost.Checkpoints;
using MesosOrleans.AgentHost.Containerizers.Mesos;
using MesosOrleans.Protocol;
using MesosOrleans.Values;

namespace MesosOrleans.Bench.Simulation.Cluster;

/// <summary>A container and its launcher, which keeps the exit status until an agent has stored it.</summary>
internal abstract class SimulatedContainer(SimulatedCluster cluster, SimulatedMachine machine, RunKey run)
{
    protected static readonly TaskExit Success = TaskExit.OfRawStatus(0);
    protected static readonly TaskExit Failure = TaskExit.OfRawStatus(1 << 8);
    private static readonly TaskExit Terminated = TaskExit.OfRawStatus(15);
    private static readonly TaskExit Killed = TaskExit.OfRawStatus(9);
    private static readonly TimeSpan DefaultGrace = TimeSpan.FromSeconds(3);

    public RunKey Run => run;

    /// <summary>False if the launcher ends the container as soon as the agent is gone.</summary>
    public required bool OutlivesAgent { get; init; }

    /// <summary>What the executor uses beside its tasks.</summary>
    public required Resources OwnResources { get; init; }

    /// <summary>The tasks whose processes run.</summary>
    public OrderedDictionary<LaunchModel, TaskInfo> Tasks { get; } = [];

    /// <summary>Null while the container runs.</summary>
    public TaskExit? Exit { get; private set; }

    /// <summary>The result of a volume operation's helper.</summary>
    public string? Output { get; set; }

    protected SimulatedCluster Cluster => cluster;

    protected SimulatedMachine Machine => machine;

    public abstract void Start();

    /// <summary>The process of a task ends by itself.</summary>
    public abstract void EndTask(LaunchModel launch, bool isSuccess);

    /// <summary>The launcher goes on with a kill when the agent dies.</summary>
    public void Kill(TimeSpan? grace)
    {
        if (grace == TimeSpan.Zero)
        {
            End(Killed);
            return;
        }

        var needed = cluster.World.Between(10, 3_000);
        var allowed = grace ?? DefaultGrace;
        if (needed < allowed)
            cluster.World.After(needed, () => End(Terminated));
        else
            cluster.World.After(allowed, () => End(Killed));
    }

    protected void End(TaskExit exit)
    {
        if (Exit is not null)
            return;
        Exit = exit;
        foreach (var launch in Tasks.Keys.ToArray())
            StopTask(launch);
        machine.Agent?.Work.NoticeEnd(this);
    }

    protected void StartTask(TaskInfo task)
    {
        var launch = cluster.Model.Of(task.Name);
        cluster.Model.Starts(launch, task.SlaveId);
        launch.Runs = true;
        Tasks[launch] = task;
        machine.CheckUse();
        if (cluster.Services is { } services)
        {
            services.Tasks.Start(launch, machine, this);
            return;
        }

        // A task with labels belongs to a service, and runs until it is killed.
        if (task.Labels.IsEmpty && !cluster.Scenario.IsSteady)
            cluster.World.After(cluster.World.Between(1_000, 40_000), () => EndTask(launch, cluster.Chance(70)));
    }

    protected void StopTask(LaunchModel launch)
    {
        Tasks.Remove(launch);
        launch.Runs = false;
        launch.StoppedAt = cluster.World.Now;
    }
}
