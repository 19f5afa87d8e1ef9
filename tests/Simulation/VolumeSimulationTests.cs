using MesosOrleans.Bench.Simulation.Cluster;
using MesosOrleans.Services;
using Xunit;

namespace MesosOrleans.Tests.Simulation;

/// <summary>Moves and restores volumes while agents and silos fail, and checks that the simulator finds a planted fault.</summary>
public sealed class VolumeSimulationTests
{
    private static readonly Dictionary<string, (string Finding, ClusterMachinery Machinery)> Planted = new()
    {
        ["a failover lets the copy run after the final pass"] = ("lacks what", new()
        {
            ServiceRecord = record => record is VolumeOperation { Step: VolumeStep.CopyLive or VolumeStep.CopyFinal } move
                ? move with { Steps = move.Steps.Insert(move.Steps.Length - 1, VolumeStep.CopyLive) }
                : record,
        }),
        ["a failover skips to the switch"] = ("half-filled", new()
        {
            ServiceRecord = record => record is VolumeOperation { Target: not null, EndedAt: null } operation
                ? operation with { Steps = [VolumeStep.Switch], PausedAt = operation.RequestedAt }
                : record,
        }),
        ["a restored cluster does not see the marks"] = ("rule 11", new()
        {
            AgentFacts = facts => facts with
            {
                Inspected = [.. facts.Inspected.Select(agent => agent with { Total = agent.Total.Where(one => !VolumeMarks.IsMark(one)) })],
            },
        }),
    };

    public static TheoryData<string> Faults => [.. Planted.Keys];

    [Fact]
    public void A_copy_always_has_one_whole_volume() => Search(1, 200);

    [Fact, Trait("Category", "Long")]
    public void A_copy_always_has_one_whole_volume_under_more_seeds() => Search(201, 2_000);

    [Fact]
    public void A_revert_that_a_restore_has_forgotten_can_be_repeated() => Search(1551, 1);

    [Fact]
    public void A_full_disk_makes_no_volume_without_its_mark() => Search(471, 1);

    [Fact]
    public void The_old_volume_is_marked_only_when_the_new_one_has_lost_its_mark() => Search(694, 1);

    [Fact]
    public void A_volume_leaves_a_machine_that_has_no_free_CPU() => Search(952, 1);

    [Fact]
    public void A_volume_that_is_replaced_before_its_first_start_loses_its_mark() => Search(1208, 1);

    [Fact]
    public void A_replaced_volume_is_marked_when_its_agent_returns_with_a_new_ID() => Search(1584, 1);

    [Fact]
    public void A_restart_after_a_reboot_brings_no_task_of_the_former_boot_back() => Search(1143, 1);

    [Theory, MemberData(nameof(Faults))]
    public void A_planted_fault_is_found(string fault)
    {
        var (finding, machinery) = Planted[fault];
        var seed = Enumerable.Range(1, 1_000).FirstOrDefault(seed =>
            ClusterSimulation.Run(VolumePlan.Scenario(seed), machinery).Violation?.Contains(finding, StringComparison.Ordinal) == true);
        Assert.True(seed > 0, $"no seed reported '{finding}'");
        Assert.Null(ClusterSimulation.Run(VolumePlan.Scenario(seed), new()).Violation);
    }

    private static void Search(int from, int count)
    {
        var failed = ClusterSimulationCommand.Search(from, count, VolumePlan.Scenario, new(), out _);
        Assert.True(failed is null, failed is null ? "" : ClusterSimulationCommand.Report(failed, new()));
    }
}
