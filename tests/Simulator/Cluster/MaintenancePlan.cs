using System.Collections.Immutable;
using MesosOrleans.Machines;
using MesosOrleans.Protocol;

namespace MesosOrleans.Bench.Simulation.Cluster;

/// <summary>An operator who drains and rolls, and a monitor that calls machines sick, around a service with a disruption budget.</summary>
internal sealed record MaintenancePlan(MachineSettings Settings, int SickMachines)
{
    /// <summary>The service keeps this many copies, of which one may be down.</summary>
    public const int Copies = 3;

    public const string Reboot = "reboot", Restart = "restart", Reimage = "reimage";

    public static readonly ImmutableArray<Label> ServiceLabels =
        [new(DisruptionLabels.MaxUnavailableKey, "1"), new(DisruptionLabels.SizeKey, $"{Copies}")];

    /// <summary>Every eighth seed has maintenance.</summary>
    public static ClusterScenario Mixed(int seed) => seed % 8 == 0 ? Scenario(seed) : ClusterScenario.Of(seed);

    public static ClusterScenario Scenario(int seed)
    {
        var (random, scenario) = (new Random(~seed), ClusterScenario.Of(seed));
        var slaves = Math.Max(4, scenario.Slaves);
        var settings = new MachineSettings
        {
            MaxOut = new(random.Next(1, 3)),
            MaxSick = new(random.Next(1, 6)),
            DrainTimeout = TimeSpan.FromSeconds(30),
            ActionTimeout = TimeSpan.FromSeconds(15),
            Probation = TimeSpan.FromSeconds(2),
            ObservationLifetime = TimeSpan.FromSeconds(20),
            Repair = RepairMode.Act,
            RepairActions = [Restart, Reboot],
        };
        var service = new ClusterScenario.FrameworkPlan(100, "*", Checkpoint: true, 3_600, ReusesNames: false, UsesExecutors: false)
        {
            IsService = true,
            IsPartitionAware = random.Next(2) == 0,
        };
        return scenario with
        {
            Slaves = slaves,
            Maintenance = new(settings, random.Next(3) == 0 ? slaves : random.Next(3)),
            Frameworks = [service, .. scenario.Frameworks.Skip(1)],
        };
    }

    /// <summary>Makes the requests of one round. Once everything has healed, the operator puts all machines back.</summary>
    public void Request(MachinePlanner planner, SimulatedCluster cluster)
    {
        const string Operator = "operator";
        var host = $"host{cluster.World.Random.Next(cluster.Scenario.Slaves)}";
        var isHealed = cluster.World.Now >= cluster.Scenario.Troubled;
        if (isHealed)
            planner.Command(MachinesCommand.CancelRoll, Operator);
        if (isHealed || cluster.Chance(15))
        {
            planner.Undrain(new() { Machines = [host] }, Operator);
        }
        else if (cluster.Chance(6))
        {
            planner.Drain(new() { Machines = [host] }, Operator);
        }
        else if (cluster.Chance(8))
        {
            if (planner.StartRoll(new() { Action = cluster.Chance(50) ? Restart : Reboot, Machines = ["*"] }, Operator) is not null)
                planner.Command(cluster.Chance(20) ? MachinesCommand.PauseRoll : MachinesCommand.ResumeRoll, Operator);
        }
        else if (cluster.Chance(15))
        {
            var level = cluster.Chance(70) ? ObservationLevel.Error : ObservationLevel.Ok;
            planner.Observe([.. Enumerable.Range(0, SickMachines).Select(i => $"host{i}")], new() { Monitor = "monitor", Level = level });
        }
    }
}
