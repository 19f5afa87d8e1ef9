using MesosOrleans.Services;
using MesosOrleans.Services.Jobs;
using MesosOrleans.Values;
using static MesosOrleans.Bench.Simulation.Cluster.SimulatedTask;

namespace MesosOrleans.Bench.Simulation.Cluster;

/// <summary>What must be so some time after the faults have stopped.</summary>
internal sealed class ServiceAftermath(SimulatedCluster cluster, SimulatedServices services)
{
    private static readonly TimeSpan Rest = TimeSpan.FromSeconds(40);

    /// <summary>Returns what still has to happen, or null.</summary>
    public string? Unsettled()
    {
        if (services.Scheduler is not { Snapshot: { } snapshot, Silo.Alive: true } scheduler || services.Store.Writer != scheduler)
            return "rule 8: no scheduler runs";
        if (services.Machines.FirstOrDefault(machine => machine.Agent is not { IsRegistered: true }) is { } absent)
            return $"invariant 7: {absent.Name} is not registered";

        var (all, jobs) = (snapshot.View(null).Services, scheduler.Machine.Jobs.Read(null));
        var listed = all.SelectMany(service => service.Tasks.Concat(service.Stopping)).Select(copy => copy.Id)
            .Concat(jobs.SelectMany(job => job.Active).Where(run => run.HasTask).Select(run => run.TaskId!)).ToList();
        var running = services.Tasks.Running.Select(task => task.Id).ToList();
        return running.Except(listed).Select(task => $"rule 4: {task} runs, and the API does not list it")
            .Concat(listed.Except(running).Select(task => $"rule 4: the API lists {task}, which does not run"))
            .Concat(all.Select(Unplaced)).Concat(jobs.Select(Unplaced)).FirstOrDefault(problem => problem is not null)
            ?? cluster.Maintenance?.Unsettled() ?? services.Routes.Unsettled(scheduler.Endpoints) ?? Unloadable(snapshot)
            ?? new ProblemChecks(cluster, services).Misreported(snapshot, jobs);
    }

    private string? Unplaced(ServiceStatus service)
    {
        var (definition, id) = (service.Definition, service.Definition.Id);
        var running = services.Tasks.Running.Where(task => task.Service == id).ToList();
        if (service.Failure is not null || definition.IsRecovered)
            return $"rule 9: {id} has failed: {service.Failure}";

        if (services.Tasks.All.Exists(task => task.Service == id && task.HasServed && task.Launch.StoppedAt > cluster.World.Now - Rest))
            return $"rule 5: the scheduler keeps stopping healthy copies of {id}";

        if (KindOf(definition.Task.Cmd) != Serves)
        {
            var (serving, floor) = (running.Count(task => task.HasServed), services.Copies.Floors.GetValueOrDefault(id));
            var isPossible = definition.Volumes.IsEmpty ? Fits(definition.Task with { Mem = 16 }, services.Machines)
                : service.Reserved.Any(copy => copy.Index < definition.Instances && CommandOf(copy) is Serves);
            return serving < floor && isPossible ? $"rule 5: {serving} of {floor} old copies of {id} run while its update is stuck" : null;
        }

        var current = running.FindAll(task => task.Command == definition.Task.Cmd);
        var wanted = definition.EveryAgent ? definition.Instances * services.Machines.Count : definition.Instances;
        var places = services.Machines.Where(machine => !definition.EveryAgent || !running.Exists(task => task.Machine == machine));
        var fits = Fits(definition.Task, places);
        var scaledAway = services.Store.Find(ServiceRecords.Service, id)?.NumberGaps ?? [];
        var waiting = service.Reserved.Count(copy => copy.Index < wanted + scaledAway.Length && !scaledAway.Contains(copy.Index.Value));
        var hasAllVolumes = !definition.Volumes.IsEmpty && running.Count + waiting >= wanted;
        var summary = $"{current.Count} of {wanted} copies of {id} run, and {running.Count - current.Count} old "
            + $"({service.HoldReason}{string.Concat(service.Queue?.Declined ?? [])})";
        if (services.Store.Find(ServiceRecords.Service, id)?.CanaryBase is not null)
            return running.Count < wanted && service.DeploymentId is not null && fits ? $"rule 6: {summary}" : null;
        if (running.Count < wanted && hasAllVolumes && service.Reserved.All(copy => HasRoom(copy, definition)))
            return $"rule 2: a copy does not start beside its data: {summary}";
        if (current.Count < wanted)
            return fits && !hasAllVolumes ? $"rule 6: {summary}" : null;
        return running.Count > wanted ? $"rule 6: {summary}"
            : current.DistinctBy(task => task.Number).Count(task => task.Number is not null) < wanted
                ? $"rule 2: copies of {id} lack a number of their own"
            : null;
    }

    private string? Unplaced(Job job) =>
        job.Definition.Cron is not null && Fits(job.Definition.Task, services.Machines)
        && !job.Active.Concat(job.History).Any(run => run.LaunchedAt > DateTimeOffset.UnixEpoch + cluster.Scenario.Troubled)
            ? $"rule 6: job {job.Definition.Id} does not go on: {job.Active.FirstOrDefault()} {job.HoldReason}"
            : null;

    private string CommandOf(ServiceTask copy) => KindOf(services.Tasks.All.FindLast(task => task.Id == copy.Id)?.Command);

    /// <summary>A copy's resources are its own, so it has room unless the definition has grown.</summary>
    private bool HasRoom(ServiceTask copy, ServiceDefinition definition) => services.Tasks.All
        .FindLast(task => task.Machine is not null && task.Volumes.Contains(copy.VolumeIds[0]))?.Cpus >= definition.Task.Cpus;

    private bool Fits(TaskTemplate task, IEnumerable<SimulatedMachine> machines)
    {
        var limit = cluster.Quota?.Stored.GetValueOrDefault(task.Role)?.Limits["cpus"] ?? double.PositiveInfinity;
        var consumed = cluster.Silos.Allocator().ReadUsage().Roles.GetValueOrDefault(task.Role)?.Consumed.GetValueOrDefault("cpus") ?? 0;
        return machines.Select(machine => machine.Total - machine.Used).Any(free =>
            (Holds(free.Unreserved) && Math.Round(limit - consumed, 3) >= task.Cpus)
            || (free.Volumes.IsEmpty && Holds(free.Reserved.Where(entry => entry.Role == task.Role && !entry.IsDynamicallyReserved))));

        bool Holds(Resources free) => free.Cpus >= task.Cpus && free.Mem >= task.Mem;
    }

    private string? Unloadable(ServiceSnapshot shown)
    {
        var turn = services.NewTurn();
        var loaded = services.LoadMachine(turn).Services.Publish(turn.Now).Snapshot;
        return Describe(loaded).SequenceEqual(Describe(shown)) ? null : "rule 8: the stored services differ from those that the API shows";

        static IEnumerable<object> Describe(ServiceSnapshot snapshot) => snapshot.Services.Values.SelectMany(service => service.Versions
            .Select(object (one) => (one.Version, one.ConfigVersion, one.Instances, one.Task.Cmd)).Concat(service.Status.Tasks));
    }
}
