using MesosOrleans.Bench.Simulation.Cluster;
using MesosOrleans.Links;
using Xunit;

namespace MesosOrleans.Tests.Simulation;

/// <summary>Agents whose links break, move and overlap, beside all other troubles. <c>mesos sim cluster --links</c> runs more.</summary>
public sealed class LinkSimulationTests
{
    private const int Seeds = 400;

    private static readonly Dictionary<string, Func<AttachVerdict, AttachVerdict>> Faults = new()
    {
        ["a session never moves"] = verdict => verdict == AttachVerdict.Move ? AttachVerdict.Stay : verdict,
        ["a move needs a new session"] = verdict => verdict == AttachVerdict.Move ? AttachVerdict.Unknown : verdict,
        ["the last link to ask wins"] = verdict => verdict == AttachVerdict.Stay ? AttachVerdict.Move : verdict,
    };

    public static TheoryData<string> FaultNames => [.. Faults.Keys];

    [Fact, Trait("Invariant", "5 no lost word")]
    public void The_invariants_hold_over_links_and_a_move_keeps_the_session()
    {
        var machinery = new ClusterMachinery();
        var failed = ClusterSimulationCommand.Search(1, Seeds, ClusterScenario.Linked, machinery, out var outcomes);

        Assert.True(failed is null, failed is null ? "" : ClusterSimulationCommand.Report(failed, machinery));
        Assert.True(outcomes.Sum(outcome => outcome.Told) > 10 * Seeds);
    }

    [Theory, MemberData(nameof(FaultNames))]
    public void A_planted_fault_is_found(string fault)
    {
        var machinery = new ClusterMachinery { Attach = (current, asked) => Faults[fault](AttachRule.Judge(current, asked)) };

        Assert.NotNull(ClusterSimulationCommand.Search(1, Seeds, ClusterScenario.Linked, machinery, out _));
    }
}
