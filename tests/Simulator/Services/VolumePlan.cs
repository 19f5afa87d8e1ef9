using static MesosOrleans.Bench.Simulation.Cluster.ClusterStepKind;

namespace MesosOrleans.Bench.Simulation.Cluster;

/// <summary>A run in which users move and restore the volumes of a database, and something fails during most operations.</summary>
internal static class VolumePlan
{
    /// <summary>An operation that nothing disturbs takes about this long.</summary>
    private const int OperationMilliseconds = 12_000;

    private static readonly ClusterStepKind[] Troubles =
    [
        CrashSilo, CrashSilo, PauseSilo, CutSilo, MisjudgeSilo, CrashAgent, CrashAgent, PauseAgent, CutAgent, RebootMachine,
        RebootKeepingDisk, RebootKeepingDisk, RebootAsNewAgent, LoseSlaveGrain, CrashAllSilos, StallRegistry, CrashCopy,
    ];

    public static ClusterScenario Scenario(int seed)
    {
        var plain = ServicePlan.Scenario(seed);
        var steps = Steps(new Random(seed), plain.Slaves).OrderBy(step => step.At);
        return plain with { Services = plain.Services! with { MovesVolumes = true }, Quota = null, Steps = [.. steps] };
    }

    private static IEnumerable<ClusterStep> Steps(Random random, int slaves)
    {
        List<TimeSpan> moments = [];
        for (var count = random.Next(2, 7); count > 0; count--)
        {
            var at = TimeSpan.FromMilliseconds(random.Next(8_000, 120_000));
            moments.Add(at);
            yield return new(at, UserChange, random.Next(), default);
            for (var troubles = random.Next(3); troubles > 0; troubles--)
                yield return new(During(at), Troubles[random.Next(Troubles.Length)], random.Next(slaves), Lasts());
        }

        if (random.Next(2) == 0) yield break;

        var backup = random.Next(2) == 0 ? moments.Min() - TimeSpan.FromSeconds(1) : During(moments.Min());
        var restore = During(moments.Max() + TimeSpan.FromMilliseconds(OperationMilliseconds));
        yield return new(backup, Backup, 0, default);
        yield return new(restore, Restore, 0, Lasts());

        // The machine with the newer volume may miss the restore.
        yield return new(restore - TimeSpan.FromSeconds(1), RebootKeepingDisk, random.Next(slaves), Lasts() * 3);

        TimeSpan During(TimeSpan start) => start + TimeSpan.FromMilliseconds(random.Next(OperationMilliseconds));

        TimeSpan Lasts() => TimeSpan.FromMilliseconds(random.Next(100, random.Next(2) == 0 ? 4_000 : 40_000));
    }
}
