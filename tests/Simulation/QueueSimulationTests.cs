using MesosOrleans.Bench.Simulation.Cluster;
using MesosOrleans.Services;
using MesosOrleans.Services.Jobs;
using MesosOrleans.Values;
using Xunit;

namespace MesosOrleans.Tests.Simulation;

/// <summary>Runs arrays, dependent jobs and preemption while agents and silos fail, and checks that a planted fault is found.</summary>
public sealed class QueueSimulationTests
{
    private static readonly Resources Plenty = Resources.Parse("cpus:100;mem:10000");

    private static readonly Dictionary<string, (string Finding, ClusterMachinery Machinery)> Planted = new()
    {
        ["a victim is killed before the allocator has the hold"] = ("before its hold is in force", new()
        {
            ReadHolds = (_, _) => [],
            AgentFacts = facts => facts with
            {
                Holds = facts.Holds.SetItems(facts.Inspected.Select(agent => KeyValuePair.Create(agent.Info.Id!.Value.Value, Plenty))),
            },
        }),
        ["the allocator forgets to end a hold"] = ("keeps a hold", new() { ReadHolds = (former, stored) => former.SetItems(stored) }),
        ["victims are chosen again for room that is already free"] = ("more than needed", new()
        {
            AgentFacts = facts => facts with
            {
                Inspected = [.. facts.Inspected.Select(agent => agent with { Used = agent.Used + Resources.Parse("cpus:2") })],
            },
        }),
        ["the queue prints equals by their waiting time, and not by their shares"] = ("was printed before it", new()
        {
            PrintedQueue = view => view with
            {
                Entries =
                [
                    .. view.Entries.Where(entry => entry.Position is not null).OrderBy(entry => (-entry.Priority, entry.IsJob, entry.Since))
                        .Select((entry, index) => entry with { Position = index + 1 }),
                ],
            },
        }),
        ["a failover makes every job preemptible"] = ("has not opted in", new()
        {
            ServiceRecord = record => record is JobDefinition job ? job with { IsPreemptible = true } : record,
        }),
        ["a failover forgets a service's budget"] = ("beyond its budget", new()
        {
            ServiceRecord = record => record is ServiceDefinition service
                ? service with { Task = service.Task with { Labels = [.. service.Task.Labels.Select(one => one with { Value = "100%" })] } }
                : record,
        }),
        ["a failover takes an array back to its first index"] = ("an index or run starts", new()
        {
            ServiceRecord = record => record is OutcomePage ? new OutcomePage([]) : record,
        }),
        ["a failover forgets that a run waits for its parents"] = ("has succeeded", new()
        {
            ServiceRecord = record =>
                record is StoredRun { EndOrder: 0 } stored ? stored with { Run = stored.Run with { AwaitsParents = false } } : record,
        }),
    };

    public static TheoryData<string> Faults => [.. Planted.Keys];

    [Fact]
    public void The_queue_keeps_its_rules() => Search(1, 200);

    /// <summary>
    /// A dying victim still counts against a limit. A copy crashes in the turn that would preempt its sibling. The scheduler has not heard
    /// that tasks have ended with their framework, or that a launch is lost.
    /// </summary>
    [Theory, InlineData(292), InlineData(531), InlineData(1094), InlineData(1303)]
    public void No_victim_is_taken_on_outdated_facts(int seed) => Search(seed, 1);

    [Fact]
    public void No_victim_is_taken_for_work_that_an_offer_starts_in_the_same_turn() => Search(454, 1);

    [Fact]
    public void A_hold_whose_victims_have_died_comes_before_one_whose_victims_live() => Search(1004, 1);

    [Fact]
    public void Work_that_may_not_preempt_yet_keeps_its_place_for_a_hold() => Search(775, 1);

    [Fact]
    public void An_agent_outlasts_turns_that_wait_for_a_stalled_registry() => Search(862, 1);

    [Fact, Trait("Category", "Long")]
    public void The_queue_keeps_its_rules_under_more_seeds() => Search(201, 2_000);

    [Theory, MemberData(nameof(Faults))]
    public void A_planted_fault_is_found(string fault)
    {
        var (finding, machinery) = Planted[fault];
        var seed = Enumerable.Range(1, 1_000).FirstOrDefault(seed =>
            ClusterSimulation.Run(QueuePlan.Scenario(seed), machinery).Violation?.Contains(finding, StringComparison.Ordinal) == true);
        Assert.True(seed > 0, $"no seed reported '{finding}'");
        Assert.Null(ClusterSimulation.Run(QueuePlan.Scenario(seed), new()).Violation);
    }

    private static void Search(int from, int count)
    {
        var failed = ClusterSimulationCommand.Search(from, count, QueuePlan.Scenario, new(), out _);
        Assert.True(failed is null, failed is null ? "" : ClusterSimulationCommand.Report(failed, new()));
    }
}
