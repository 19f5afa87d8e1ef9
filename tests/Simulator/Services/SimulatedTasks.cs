using MesosOrleans.Protocol;

namespace MesosOrleans.Bench.Simulation.Cluster;

/// <summary>A task of a service or job, as its machine sees it. The first word of its command says how it behaves.</summary>
internal sealed class SimulatedTask(LaunchModel launch, TaskInfo info)
{
    public const string Serves = "serve", Crashes = "crash", IsSick = "sick", FitsNowhere = "huge", Works = "work";

    public LaunchModel Launch => launch;

    public string Id => info.TaskId.Value;

    public string Command => info.Command!.Value;

    public string? Service => Variable("MARATHON_APP_ID");

    public string? Number => Variable("MESOS_COPY_INDEX");

    public IEnumerable<string> Volumes => info.Resources.Volumes.List.Select(volume => volume.Disk!.Persistence!.Id);

    public double Cpus => info.Resources.Cpus;

    /// <summary>In milliseconds. Two configurations can have the same command.</summary>
    public string? ConfigVersion =>
        info.Labels.FirstOrDefault(label => label.Key == Services.ServiceTaskBuilder.VersionLabel)?.Value?.Split('/')[^1];

    public bool HasCheck => info.HealthCheck is not null;

    /// <summary>Null until it has started.</summary>
    public AgentMachine? Machine { get; set; }

    public bool HasServed { get; set; }

    /// <summary>The masters have given its agent or its framework up at some time, so it may have been replaced.</summary>
    public bool WasGivenUp { get; set; }

    public static string KindOf(string? command) => command?.Split(' ')[0] ?? "";

    public string? Variable(string name) => info.Command!.Environment.FirstOrDefault(variable => variable.Name == name)?.Value;

    public void Change(TaskState state, bool? isHealthy = null) => Machine!.Change(launch.Framework, launch.Task, launch, state, isHealthy);
}

/// <summary>Runs the scheduler's tasks, and remembers all that it has launched.</summary>
internal sealed class SimulatedTasks(SimulatedCluster cluster, SimulatedServices services)
{
    public List<SimulatedTask> All { get; } = [];

    public IEnumerable<SimulatedTask> Running => All.Where(task => task.Launch.Runs);

    public TaskInfo Launch(FrameworkId framework, TaskInfo info)
    {
        var task = new SimulatedTask(cluster.Model.Launch(framework, info.TaskId, info.SlaveId), info);
        cluster.Trace?.Invoke($"the scheduler sends {task.Launch}: '{task.Command}', number {task.Number}");
        All.Add(task);
        return info with { Name = $"{task.Launch.Number}" };
    }

    public void Start(LaunchModel launch, AgentMachine machine)
    {
        var task = All[launch.Number];
        task.Machine = machine;
        services.Volumes.Started(task);
        services.Runs.Started(task);
        services.Copies.Started(task);
        cluster.World.After(cluster.World.Between(10, cluster.Chance(20) ? 8_000 : 1_000), () => Run(task));
    }

    private void Run(SimulatedTask task)
    {
        if (!task.Launch.Runs)
            return;

        // An agent that comes back reports what has happened meanwhile.
        if (task.Machine!.Agent is null)
        {
            cluster.World.After(TimeSpan.FromSeconds(1), () => Run(task));
            return;
        }

        var kind = SimulatedTask.KindOf(task.Command);
        task.HasServed = kind == SimulatedTask.Serves;
        task.Change(TaskState.Running, task.HasCheck && kind != SimulatedTask.Crashes ? task.HasServed : null);
        if (kind == SimulatedTask.Crashes)
            cluster.World.After(cluster.World.Between(10, 1_500), () => task.Change(TaskState.Failed));
        if (kind == SimulatedTask.Works)
            cluster.World.After(cluster.World.Between(10, 20_000), () => task.Change(Outcome()));

        TaskState Outcome() => cluster.Chance(60) ? TaskState.Finished : TaskState.Failed;
    }
}
