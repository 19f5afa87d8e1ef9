using MesosOrleans.Bench.Simulation.Cluster;
using Xunit;

namespace MesosOrleans.Tests.Simulation;

/// <summary>Quota while silos, agents and schedulers fail. <c>mesos sim cluster --quota</c> runs more seeds.</summary>
public sealed class QuotaSimulationTests
{
    private static readonly Dictionary<string, (ClusterMachinery Machinery, string Symptom)> Planted = new()
    {
        ["a parent's limit is forgotten"] = (new() { Quotas = quotas => quotas.Remove("a") }, "limit"),
        ["nothing is held back for a guarantee"] = (new() { Quotas = quotas => quotas.Remove("idle") }, "guaranteed CPUs"),
        ["an agent that is not back counts for nothing"] = (new() { Audited = info => info with { Resources = default } }, "past a limit"),
        ["offers are taken for tasks, and never rescinded"] = (new() { Report = report => report with { Offers = [] } }, "offered"),
    };

    public static TheoryData<string> Faults => [.. Planted.Keys];

    [Fact]
    public void No_role_passes_its_limit_and_only_what_quota_holds_back_stays_idle()
    {
        var failed = ClusterSimulationCommand.Search(1, 200, QuotaPlan.Scenario, new(), out var outcomes);
        Assert.True(failed is null, failed is null ? "" : ClusterSimulationCommand.Report(failed, new()));
        Assert.True(outcomes.Average(outcome => outcome.Launches) > 5);
    }

    [Theory, MemberData(nameof(Faults))]
    public void A_planted_fault_is_found(string fault)
    {
        var (machinery, symptom) = Planted[fault];
        var violations = Enumerable.Range(1, 2_000).Select(seed => ClusterSimulation.Run(QuotaPlan.Scenario(seed), machinery).Violation);
        Assert.Contains(symptom, violations.FirstOrDefault(violation => violation is not null), StringComparison.Ordinal);
    }
}
