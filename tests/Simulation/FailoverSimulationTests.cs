using MesosOrleans.Bench.Simulation.Cluster;
using Xunit;

namespace MesosOrleans.Tests.Simulation;

public sealed class FailoverSimulationTests
{
    private const int Seeds = 200;

    /// <summary>A search ends at its first finding, and some faults need a rare race.</summary>
    private const int SearchSeeds = 3_000;

    public static TheoryData<string> Faults => [.. PlantedClusterFault.OfFailover.Keys];

    [Fact, Trait("Invariant", "5 no lost word"), Trait("Invariant", "7 no silent loss of input")]
    public void The_invariants_hold_while_schedulers_and_the_grains_of_frameworks_and_slaves_are_lost_together()
    {
        var failed = ClusterSimulationCommand.Search(1, Seeds, ClusterScenario.Failovers, new(), out _);
        Assert.True(failed is null, failed is null ? "" : ClusterSimulationCommand.Report(failed, new()));
    }

    [Theory, MemberData(nameof(Faults))]
    public void A_planted_fault_is_found(string fault) =>
        Assert.NotNull(
            ClusterSimulationCommand.Search(1, SearchSeeds, ClusterScenario.Failovers, PlantedClusterFault.OfFailover[fault], out _));
}
