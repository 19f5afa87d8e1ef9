using MesosOrleans.Services;
using MesosOrleans.Services.Definitions;
using MesosOrleans.Services.Jobs;
using static MesosOrleans.Bench.Simulation.Cluster.SimulatedTask;

namespace MesosOrleans.Bench.Simulation.Cluster;

/// <summary>The people who change services and jobs. They see what the API would show them.</summary>
internal sealed class ServiceUsers(SimulatedCluster cluster, SimulatedServices services)
{
    public const string Web = "/web", Database = "/shop/db", Single = "/single", Daemon = "/daemon";

    public static readonly TimeSpan FirstChange = TimeSpan.FromSeconds(4);

    private static readonly string[] Ids = [Web, Web, Database, Database, Database, Single, Daemon];
    private static readonly string[] Kinds = [Serves, Serves, Serves, Crashes, IsSick, FitsNowhere];
    private static readonly string[] Jobs = ["once", "twice"];

    private static readonly PersistentVolume[] Volumes =
        [new() { ContainerPath = "log", Size = 9 }, new() { ContainerPath = "data", Size = 9 }];

    /// <summary>The agent kills a sick copy after about a minute.</summary>
    private static readonly ServiceHealthCheck HealthCheck =
        new() { Protocol = ProbeProtocol.Command, Command = "check", DelaySeconds = 0.2, IntervalSeconds = 20, GracePeriodSeconds = 10 };

    private readonly VolumeUsers _volumeUsers = new(cluster, services);
    private int _releases;

    private bool MovesVolumes => cluster.Scenario.Services!.MovesVolumes;

    public static int RetriesOf(string job) => Array.IndexOf(Jobs, job);

    public void CreateAll() => Ask((scheduler, turn) =>
    {
        if (services.Queues)
        {
            services.QueueUsers.CreateAll(scheduler, turn);
            return;
        }

        var random = cluster.World.Random;
        foreach (var id in MovesVolumes ? [Database] : Ids.Distinct().Where(_ => cluster.Chance(80)))
            Submit(scheduler, [new() { Id = id, Definition = Create(id, random) }], force: false);
        foreach (var id in Jobs.Where(_ => cluster.Chance(70)))
            ChangeJob(scheduler, id, random, turn);
    });

    public void Change(Random random) => Ask((scheduler, turn) =>
    {
        if (services.Queues)
        {
            services.QueueUsers.Change(scheduler, random, turn);
            return;
        }

        if (MovesVolumes)
        {
            _volumeUsers.Change(scheduler, random);
            return;
        }

        var (view, requests) = (scheduler.Snapshot!.View(null), scheduler.Machine.Services.Requests);
        var copies = view.Services.SelectMany(service => service.Tasks.Concat(service.Reserved)).ToArray();
        switch (random.Next(16))
        {
            case < 3 when !view.Deployments.IsEmpty:
                Trace("undoes or cancels", requests.Cancel(view.Deployments[^1].Id, revert: random.Next(4) > 0, null));
                break;
            case 3 when view.Deployments.FirstOrDefault(one => one.AwaitsPromotion) is { } waiting:
                Trace("promotes", requests.Promote(waiting.Id, null));
                break;
            case 4 or 5 when copies.Length > 0 && random.Next(3) is var how:
                Kill(scheduler, Pick(random, copies), scale: how == 0, wipe: how == 1);
                break;
            case 6 or 7:
                ChangeJob(scheduler, Pick(random, Jobs), random, turn);
                break;
            default:
                var ids = random.GetItems(Ids, random.Next(4) == 0 ? 3 : 1).Distinct();
                Submit(scheduler, [.. ids.Select(id => Edit(scheduler.Snapshot, id, random))], force: random.Next(5) > 0);
                break;
        }
    });

    /// <summary>Does what only a person may do once the faults have stopped.</summary>
    public void TidyUp() => Ask((scheduler, turn) =>
    {
        if (services.Queues)
        {
            services.QueueUsers.TidyUp(scheduler, turn);
            return;
        }

        var (view, requests) = (scheduler.Snapshot!.View(null), scheduler.Machine.Services.Requests);
        foreach (var deployment in view.Deployments.Where(one => one.AwaitsPromotion || one.CurrentStep < one.TotalSteps))
        {
            var id = deployment.Id;
            Trace("ends a wait", deployment.AwaitsPromotion ? requests.Promote(id, null) : requests.Cancel(id, revert: false, null));
        }

        foreach (var service in view.Services)
        {
            if (service.Definition is { IsRecovered: true, Id: var id })
                Submit(scheduler, [new() { Id = id, Definition = Create(id, cluster.World.Random) }], force: true);
            foreach (var copy in service.Reserved.Where(copy => !MovesVolumes && services.Volumes.HasLostItsDisk(copy)))
                Kill(scheduler, copy, scale: false, wipe: true);
        }

        new DisputeUsers(cluster, services).TidyUp(scheduler);
        if (MovesVolumes) _volumeUsers.TidyUp(scheduler);
    });

    private static T Pick<T>(Random random, params T[] choices) => choices[random.Next(choices.Length)];

    private static int Count(string id, Random random) => id is Web or Database ? random.Next(1, id == Web ? 6 : 4) : 1;

    private static ServiceDefinition WithLargerVolumes(ServiceDefinition service) =>
        service with { Volumes = [.. service.Volumes.Select(volume => volume with { Size = volume.Size + 1 })] };

    private void Ask(Action<ServicesActivation, Turn> request)
    {
        if (services.Scheduler is { } scheduler)
            scheduler.Post(turn => request(scheduler, turn));
    }

    private void Trace(string what, ServiceResult result) =>
        cluster.Trace?.Invoke($"a user {what}: {result.Message ?? result.Deployment?.Id}");

    private ServiceDefinition Create(string id, Random random) => new()
    {
        Id = id,
        Instances = Count(id, random),
        EveryAgent = id == Daemon,
        Task = new()
        {
            Cmd = $"{Serves} {++_releases}",
            Cpus = id == Daemon ? 0.005 : Pick(random, 0.005, 0.5, 1, 1),
            Mem = 8,
            Role = id == Single ? "*" : ServicePlan.Role,
            Ports = id == Web ? [new()] : [],
        },
        Volumes = id == Database ? [.. Volumes.Skip(cluster.Scenario.Seed % 2)] : [],
        MovesOnDrain = MovesVolumes && cluster.Scenario.Seed % 4 > 0,
        HealthChecks = [HealthCheck],
        BackoffFactor = 2,
        MaxLaunchDelaySeconds = 20,
        Unreachable = id == Database ? null
            : Pick<UnreachableStrategy?>(random, new(), new() { InactiveAfterSeconds = 5, ExpungeAfterSeconds = 40 }, null),
        Update = new()
        {
            MinimumHealthCapacity = id == Single ? 0 : Pick(random, 0.5, 1),
            MaximumOverCapacity = id == Web ? random.Next(2) : 0,
            Canaries = id == Web && random.Next(4) == 0 ? 1 : 0,
            AutoPromote = random.Next(2) == 0,
            DeadlineSeconds = random.Next(3) == 0 ? null : 30,
            AutoRevert = random.Next(4) > 0,
        },
    };

    private ServiceEdit Edit(ServiceSnapshot snapshot, string id, Random random)
    {
        if (snapshot.Services.GetValueOrDefault(id) is not ({ Definition: { IsRecovered: false } current } status, var versions))
            return new() { Id = id, Definition = Create(id, random) };

        var kind = Pick(random, Kinds);
        var task = current.Task with { Cmd = $"{kind} {++_releases}", Mem = kind == FitsNowhere ? 99_000 : Pick(random, 8, 8, 16) };
        var next = random.Next(11) switch
        {
            0 => null,
            1 => current with { Instances = 0 },
            < 5 => current with { Instances = Count(id, random) },
            5 => ServiceRollback.Previous(current, ServiceRollback.Proven(status, versions, snapshot.History(id))) ?? current,
            6 => current with { Task = task, Instances = Count(id, random) },
            _ => current with { Task = task },
        };
        if (id == Database && next?.Task == task && _releases % 2 == 0) next = WithLargerVolumes(next);
        if (id == Web && next?.Task == task) next = RouteChecks.WithRoute(next, _releases);
        return new() { Id = id, Definition = next, ExpectedVersion = status.Definition.Version };
    }

    private void Submit(ServicesActivation scheduler, ServiceEdit[] edits, bool force)
    {
        var result = scheduler.Machine.Services.Requests.Change(new() { Edits = [.. edits], Force = force });
        Trace(string.Join(", ", edits.Select(edit => edit.Definition is { } next
            ? $"sets {edit.Id} to {next.Instances} of '{next.Task.Cmd}' with {next.Task.Cpus} CPUs and {next.Update}"
            : $"deletes {edit.Id}")), result);
        foreach (var edit in edits.Where(edit => result.Refusal is null && edit.Definition is null))
            scheduler.WhenStored.Add(() => services.Volumes.Deleted(edit.Id, result.Deployment!.Id));
    }

    private void Kill(ServicesActivation scheduler, ServiceTask copy, bool scale, bool wipe)
    {
        var result = scheduler.Machine.Services.Requests.Kill(new() { TaskIds = [copy.Id], Scale = scale, Wipe = wipe, Force = true });
        Trace($"kills {copy.Id} (scale {scale}, wipe {wipe})", result);
        if (result.Refusal is null)
            scheduler.WhenStored.Add(() => services.Copies.KilledByUser(copy, wipe));
        if (result.Refusal is null && wipe)
            scheduler.WhenStored.Add(() => services.Volumes.Wiped(copy));
    }

    private void ChangeJob(ServicesActivation scheduler, string id, Random random, Turn turn)
    {
        var job = scheduler.Machine.Jobs.Read(id).FirstOrDefault();
        var action = job is null ? JobAction.Put : Pick(random, Enum.GetValues<JobAction>());
        var definition = new JobDefinition
        {
            Id = id,
            Task = new() { Cmd = Works, Cpus = 0.005, Mem = 8, Role = Pick(random, "*", ServicePlan.Role) },
            Cron = Pick(random, "*/5 * * * * *", "4/20 * * * * *"),
            Overlap = Pick(random, OverlapPolicy.Forbid, OverlapPolicy.Forbid, OverlapPolicy.Allow, OverlapPolicy.Replace),
            Retries = RetriesOf(id),
            RetryDelaySeconds = 3,
            TimeLimitSeconds = random.Next(4) == 0 ? 15 : null,
            HistoryLimit = 4,
        };
        var change = new JobChange(action, id)
        {
            Definition = action == JobAction.Put ? definition : null,
            RunId = job?.Active.FirstOrDefault()?.Id ?? 0,
            ExpectedVersion = job?.Definition.Version,
        };
        var result = scheduler.Machine.Jobs.Change(change, turn);
        cluster.Trace?.Invoke($"a user asks {action} of job {id} ({definition.Overlap}): {result.Message}");
    }
}
