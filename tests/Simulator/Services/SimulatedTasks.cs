using MesosOrleans.Protocol;
using MesosOrleans.VolumeSteps;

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

    /// <summary>The instance ID of the volumes that the task holds or borrows.</summary>
    public string? Instance => Volumes.Concat((info.Setup?.Mounts ?? []).Select(one => one.VolumeId)).FirstOrDefault()?.Split('#')[0];

    /// <summary>What the helper of a volume operation does. Null for any other task.</summary>
    public string? HelperWork => info.Setup?.Helper is null ? null : Command.Split(' ')[^1];

    public bool IsExclusive => info.Setup?.Helper?.IsExclusive == true;

    public StepOrder Order => StepJson.Read<StepOrder>(Variable(StepOrder.Variable)!)!;

    /// <summary>The same for both helpers of a move.</summary>
    public string? TokenHash => info.Setup?.Helper is { Peer: { } peer } ? VolumeHelper.HashOf(peer.Token) : info.Setup?.Helper?.TokenHash;

    public double Cpus => info.Resources.Cpus;

    /// <summary>In milliseconds. Two configurations can have the same command.</summary>
    public string? ConfigVersion =>
        info.Labels.FirstOrDefault(label => label.Key == Services.ServiceTaskBuilder.VersionLabel)?.Value?.Split('/')[^1];

    /// <summary>Null until it has started.</summary>
    public SimulatedMachine? Machine { get; set; }

    public SimulatedContainer? Container { get; set; }

    public bool HasServed { get; set; }

    /// <summary>The masters have given its agent or its framework up at some time, so it may have been replaced.</summary>
    public bool WasGivenUp { get; set; }

    public static string KindOf(string? command) => command?.Split(' ')[0] ?? "";

    public string? Variable(string name) => info.Command!.Environment.FirstOrDefault(variable => variable.Name == name)?.Value;

    public void End(bool isSuccess) => Container!.EndTask(launch, isSuccess);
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
        // The simulated masters have no secrets for a helper.
        var variables = info.Command!.Environment.RemoveAll(variable => variable.Secret is not null);
        return info with { Name = $"{task.Launch.Number}", Command = info.Command with { Environment = variables } };
    }

    public void Start(LaunchModel launch, SimulatedMachine machine, SimulatedContainer container)
    {
        var task = All[launch.Number];
        task.Machine = machine;
        task.Container = container;
        services.Data.Started(task);
        if (task.HelperWork is not null) return;

        if (services.Queues)
        {
            services.Queue.Started(task);
        }
        else
        {
            services.Volumes.Started(task);
            services.Runs.Started(task);
            services.Copies.Started(task);
        }

        var kind = SimulatedTask.KindOf(task.Command);
        task.HasServed = kind == SimulatedTask.Serves;
        if (kind == SimulatedTask.Crashes)
            cluster.World.After(cluster.World.Between(10, 1_500), () => task.End(isSuccess: false));
        if (kind == SimulatedTask.Works)
            cluster.World.After(cluster.World.Between(10, 20_000), () => task.End(isSuccess: cluster.Chance(60)));
    }
}
