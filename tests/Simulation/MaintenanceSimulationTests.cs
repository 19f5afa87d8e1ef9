using MesosOrleans.Bench.Simulation.Cluster;
using MesosOrleans.Protocol;
using Xunit;

namespace MesosOrleans.Tests.Simulation;

/// <summary>Faults in outages, drains and repair that the simulator must find. The sound rules run with the other seeds.</summary>
public sealed class MaintenanceSimulationTests(ITestOutputHelper output)
{
    private static readonly Dictionary<string, (string Finding, ClusterMachinery Machinery)> Planted = new()
    {
        ["a returning agent keeps its lost tasks"] = ("runs on after its agent is back", new()
        {
            Readmitted = answer => answer.Retention is { UnreachableSince: not null } outage
                ? answer with { Retention = outage with { Frameworks = answer.Frameworks } }
                : answer,
        }),
        ["a framework is told that its surviving tasks are lost"] = ("runs on after its agent is back", new()
        {
            ReadOutage = record => record with { Frameworks = [] },
        }),
        ["the machine budget is off by one"] = ("machine budget", new()
        {
            MachineSettings = settings => settings with { MaxOut = new(settings.MaxOut.Value + 1) },
        }),
        ["a replacement counts before it runs"] = ("task budget", new()
        {
            Inspected = agent => agent with { Tasks = [.. agent.Tasks.Select(task => task with { IsHealthy = true })] },
        }),
        ["two copies may be down instead of one"] = ("task budget", new()
        {
            Inspected = agent => agent with
            {
                Tasks = [.. agent.Tasks.Select(task => task with { Labels = [.. task.Labels.Select(AllowTwo)] })],
            },
        }),
        ["an action with an unknown outcome is repeated"] = ("a second time", new()
        {
            PlannerStep = planner => planner.Step() with { SiloActions = [.. planner.SiloOrders] },
        }),
    };

    public static TheoryData<string> Faults => [.. Planted.Keys];

    [Theory, MemberData(nameof(Faults))]
    public void A_planted_fault_is_found(string fault)
    {
        var (finding, machinery) = Planted[fault];
        var seed = Enumerable.Range(1, 1_000).FirstOrDefault(seed => ClusterSimulation.Run(MaintenancePlan.Scenario(seed), machinery)
            .Violation?.Contains(finding, StringComparison.Ordinal) == true);
        Assert.True(seed > 0, $"no seed reported '{finding}'");
        output.WriteLine($"{fault}: seed {seed}");
        Assert.Null(ClusterSimulation.Run(MaintenancePlan.Scenario(seed), new ClusterMachinery()).Violation);
    }

    /// <summary>In this seed, a late copy of a subscription lists a task that has ended, and its ID is used again.</summary>
    [Fact]
    public void A_late_subscription_does_not_bring_an_ended_task_back() =>
        Assert.Null(ClusterSimulation.Run(MaintenancePlan.Scenario(981), new ClusterMachinery()).Violation);

    [Fact, Trait("Category", "Long")]
    public void Drains_rolls_and_repair_keep_the_budgets_under_more_seeds()
    {
        var failed = ClusterSimulationCommand.Search(1, 3_000, MaintenancePlan.Scenario, new ClusterMachinery(), out _);
        Assert.True(failed is null, failed is null ? "" : ClusterSimulationCommand.Report(failed, new ClusterMachinery()));
    }

    private static Label AllowTwo(Label label) => label.Value == "1" ? label with { Value = "2" } : label;
}
