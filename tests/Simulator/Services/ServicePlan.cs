using MesosOrleans.Quota;
using MesosOrleans.Values;
using static MesosOrleans.Bench.Simulation.Cluster.ClusterStepKind;

namespace MesosOrleans.Bench.Simulation.Cluster;

/// <summary>A run in which users change services and jobs while machines, masters and operators get in the way.</summary>
internal sealed record ServicePlan(bool HasStaticReservations, bool HasHungFramework)
{
    public const string Role = "a";

    /// <summary>See <see cref="VolumePlan"/>.</summary>
    public bool MovesVolumes { get; init; }

    /// <summary>See <see cref="QueuePlan"/>.</summary>
    public bool Queues { get; init; }

    private const int TroubledSeconds = 150;

    private static readonly ClusterStepKind[] Troubles =
    [
        CrashSilo, CrashSilo, PauseSilo, CutSilo, MisjudgeSilo, CrashAgent, PauseAgent, CutAgent, CutAgent, RebootMachine,
        RebootKeepingDisk, RebootKeepingDisk, RebootAsNewAgent, RebootAsNewAgent, LoseSlaveGrain, CrashAllSilos, StallRegistry,
        TeardownServices, CrashCopy, CrashCopy, CrashCopy, CrashCopy, MaintenanceWindow, MachineDown, Deactivate, Deactivate,
    ];

    public static ClusterScenario Scenario(int seed)
    {
        var (random, plain) = (new Random(~seed), MaintenancePlan.Scenario(seed));
        var (slaves, repair) = (random.Next(2, 5), plain.Maintenance!.Settings);
        repair = repair with { RepairActions = [MaintenancePlan.Reimage], DestructiveActions = [MaintenancePlan.Reimage] };
        var settings = plain.Settings with
        {
            ImplicitRoles = true,
            RegistryStrict = false,
            Partitions = random.Next(4) == 0 ? plain.Settings.Partitions : new(),
        };
        return new(seed, slaves, plain.Silos, random.Next(3) * 2, settings, [.. Steps(random, slaves).OrderBy(step => step.At)])
        {
            Services = new(random.Next(3) == 0, settings.OfferTimeout is not null && random.Next(2) == 0),
            Maintenance = random.Next(3) == 0 ? new(repair, random.Next(slaves)) : null,
            Quota = random.Next(3) == 0 ? new(Limit(random), Limit(random), Moment(random), IsStrict: false) : null,
            Troubled = TimeSpan.FromSeconds(TroubledSeconds),
        };
    }

    public SimulatedMachine NewMachine(SimulatedCluster cluster, int number)
    {
        var role = HasStaticReservations && number % 2 == 0 ? Role : Resource.AnyRole;
        var size = Resources.Parse($"cpus:{cluster.World.Random.Next(2, 7)}.005;mem:1024;disk:1024", role);
        return new(cluster, number, size + Resources.Parse("ports:[31000-31099]"), checkpoint: true, $"zone:z{number % 2}");
    }

    private static QuotaUpdate Limit(Random random) =>
        new([new(Role, new() { Limits = [new("cpus", random.Next(2, 8) + 0.005)] })], Force: true);

    private static TimeSpan Moment(Random random) => TimeSpan.FromMilliseconds(random.Next(4_000, (TroubledSeconds - 10) * 1_000));

    private static IEnumerable<ClusterStep> Steps(Random random, int slaves)
    {
        // Faults hide where a change meets trouble, so most steps crowd around a few moments.
        TimeSpan[] moments = [ServiceUsers.FirstChange, Moment(random), Moment(random), Moment(random)];
        for (var i = random.Next(3, 16); i > 0; i--)
            yield return new(At(), UserChange, random.Next(), default);
        for (var i = random.Next(2, 14); i > 0; i--)
            yield return new(At(), Troubles[random.Next(Troubles.Length)], random.Next(slaves), Lasts());

        if (random.Next(2) == 0)
        {
            TimeSpan[] times = [.. new[] { At() - TimeSpan.FromSeconds(1), Moment(random), At() }.Order()];
            yield return new(times[0], Backup, 0, default);
            foreach (var at in times.Skip(random.Next(5) == 0 ? 1 : 2))
                yield return new(at, Restore, 0, Lasts());
        }

        TimeSpan At() => random.Next(3) == 0 ? Moment(random)
            : moments[random.Next(moments.Length)] + TimeSpan.FromMilliseconds(random.Next(random.Next(2) == 0 ? 800 : 8_000));

        TimeSpan Lasts() => TimeSpan.FromMilliseconds(random.Next(100, random.Next(2) == 0 ? 4_000 : 40_000));
    }
}
