using System.Net;
using System.Text.Json.Nodes;
using MesosOrleans.Authentication;
using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;
using MesosOrleans.Scheduling;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Cluster.Operators;

/// <summary>Who may make which call of the operator API, where HTTP is authenticated, and what the changes do.</summary>
[Collection(SharedGuardedCluster.Name)]
public sealed class OperatorAccessTests(GuardedCluster guarded)
{
    private const string Louder = """{"type":"SET_LOGGING_LEVEL","set_logging_level":{"level":0,"duration":{"nanoseconds":1000}}}""";

    private static readonly SchedulerOptions AsAda = new() { Credential = GuardedCluster.Ada };

    private string Master => guarded.Cluster.Master;

    private string Agent => guarded.Cluster.Agents[0].Output.Split('\n')
        .Single(line => line.StartsWith("agent ready: ", StringComparison.Ordinal)).Split("http://")[1].Split(' ')[0];

    [Fact]
    public async Task Readers_read_and_only_who_may_changes_something()
    {
        var foreign = OperatorApi.Call("KILL_CONTAINER", OperatorApi.Id("container_id", "c"));
        (string Address, Credential? Who, string Call, HttpStatusCode Status)[] table =
        [
            (Master, null, "GET_HEALTH", HttpStatusCode.Unauthorized),
            (Master, GuardedCluster.Agents, "GET_HEALTH", HttpStatusCode.Forbidden),
            (Master, GuardedCluster.Bob, "GET_STATE", HttpStatusCode.OK),
            (Master, GuardedCluster.Bob, Louder, HttpStatusCode.Forbidden),
            (Master, GuardedCluster.Ada, Louder, HttpStatusCode.OK),
            (Master, GuardedCluster.Bob, Gone("s"), HttpStatusCode.Forbidden),
            (Master, GuardedCluster.Ada, Gone("no-such-agent"), HttpStatusCode.NotFound),
            (Master, GuardedCluster.Ada, Teardown("no-such-framework"), HttpStatusCode.BadRequest),
            (Master, GuardedCluster.Bob, Weight("*", "2"), HttpStatusCode.Forbidden),
            (Master, GuardedCluster.Ada, Weight("*", "0"), HttpStatusCode.BadRequest),
            (Master, GuardedCluster.Bob, OfAgent("DEACTIVATE_AGENT", "s"), HttpStatusCode.Forbidden),
            (Master, GuardedCluster.Ada, OfAgent("DEACTIVATE_AGENT", "s"), HttpStatusCode.BadRequest),
            (Master, GuardedCluster.Ada, OfAgent("REACTIVATE_AGENT", "s"), HttpStatusCode.BadRequest),
            (Master, GuardedCluster.Bob, OfAgent("DRAIN_AGENT", "s"), HttpStatusCode.Forbidden),
            (Master, GuardedCluster.Ada, OfAgent("DRAIN_AGENT", "s"), HttpStatusCode.BadRequest),
            (Agent, null, "GET_CONTAINERS", HttpStatusCode.Unauthorized),
            (Agent, GuardedCluster.Ada, "GET_CONTAINERS", HttpStatusCode.OK),
            (Agent, null, foreign, HttpStatusCode.Unauthorized),
            (Agent, GuardedCluster.Ada, foreign, HttpStatusCode.NotFound),
        ];
        foreach (var (address, who, call, status) in table)
        {
            var answer = await OperatorApi.Post(address, call, who);

            Assert.Equal((call, who?.Principal, status), (call, who?.Principal, answer.Status));
        }
    }

    [Fact]
    public async Task A_container_is_killed_and_a_framework_ended_by_whom_the_rules_allow_it()
    {
        await using var framework = await TestFramework.Subscribe(Master, new FrameworkInfo { Name = "ada's", FailoverTimeout = 600 }, AsAda);
        await framework.Launch(TestFramework.Command("killed", "sleep 600"));
        await framework.Reaches("killed", TaskState.Running);
        var container = (string)(await OperatorApi.Ask(Agent, "GET_CONTAINERS", GuardedCluster.Ada))["get_containers"]!["containers"]!.AsArray()
            .Single(one => (string)one!["executor_id"]!["value"]! == "killed")!["container_id"]!["value"]!;

        Assert.Equal(HttpStatusCode.OK, (await OperatorApi.Post(Agent, OperatorApi.Call("KILL_CONTAINER", OperatorApi.Id("container_id", container)), GuardedCluster.Ada)).Status);
        Assert.Equal(TaskState.Failed, (await framework.Reaches("killed", TaskState.Failed)).State);

        var id = framework.Scheduler.FrameworkId.Value;
        Assert.Equal(HttpStatusCode.Forbidden, (await OperatorApi.Post(Master, Teardown(id), GuardedCluster.Bob)).Status);
        Assert.Equal(HttpStatusCode.OK, (await OperatorApi.Post(Master, Teardown(id), GuardedCluster.Ada)).Status);
        await Eventually.Holds("it is among those that have ended", async () =>
            (await OperatorApi.Ask(Master, "GET_FRAMEWORKS", GuardedCluster.Ada))["get_frameworks"]!["completed_frameworks"]?.AsArray()
                .Any(one => (string)one!["framework_info"]!["id"]!["value"]! == id) is true);
    }

    [Fact]
    public async Task A_weight_is_changed_and_an_agent_deactivated_and_activated_again()
    {
        Assert.Equal(HttpStatusCode.OK, (await OperatorApi.Post(Master, Weight("*", "2.5"), GuardedCluster.Ada)).Status);
        Assert.Contains((await OperatorApi.Ask(Master, "GET_WEIGHTS", GuardedCluster.Ada))["get_weights"]!["weight_infos"]!.AsArray(), one => one!.ToJsonString() == "{\"weight\":2.5,\"role\":\"*\"}");

        await using var framework = await TestFramework.Subscribe(Master, options: AsAda);
        await framework.Launch(TestFramework.Command("goes-on", "sleep 600"));
        await framework.Reaches("goes-on", TaskState.Running);
        var offer = await framework.Offer();
        Assert.Equal(HttpStatusCode.OK, (await OperatorApi.Post(Master, OfAgent("DEACTIVATE_AGENT", offer.SlaveId.Value), GuardedCluster.Ada)).Status);
        await framework.Sees<SchedulerEvent.OfferRescinded>(rescinded => rescinded.OfferId == offer.Id);
        Assert.True((bool)(await AgentOf(offer.SlaveId))["deactivated"]!);

        var offers = framework.Events.OfType<SchedulerEvent.OffersMade>().Count();
        framework.Scheduler.Revive();
        framework.Scheduler.Reconcile([]);
        await framework.Sees<SchedulerEvent.TaskUpdated>(told => told.Update.Status is { IsReconciliation: true, State: TaskState.Running });
        Assert.Equal(offers, framework.Events.OfType<SchedulerEvent.OffersMade>().Count());

        Assert.Equal(HttpStatusCode.OK, (await OperatorApi.Post(Master, OfAgent("REACTIVATE_AGENT", offer.SlaveId.Value), GuardedCluster.Ada)).Status);
        Assert.Equal(offer.SlaveId, (await framework.Offer()).SlaveId);
        Assert.False((bool)(await AgentOf(offer.SlaveId))["deactivated"]!);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Weights_and_deactivated_agents_outlive_all_silos()
    {
        using var folder = new TemporaryFolder();
        await using var cluster = await TestCluster.Start(1, $"--credentials={GuardedCluster.Write(folder.Path)}");
        var slave = (string)(await cluster.Slaves())[0]!["id"]!;
        Assert.Equal(HttpStatusCode.OK, (await OperatorApi.Post(cluster.Master, Weight("*", "2.5"), GuardedCluster.Ada)).Status);
        Assert.Equal(HttpStatusCode.OK, (await OperatorApi.Post(cluster.Master, OfAgent("DEACTIVATE_AGENT", slave), GuardedCluster.Ada)).Status);

        await cluster.Silo.DisposeAsync();
        await cluster.StartSilo();

        await Eventually.Holds("what was ordered is known", async () =>
            (await OperatorApi.Ask(cluster.Master, "GET_WEIGHTS")).ToJsonString().Contains("{\"weight\":2.5,\"role\":\"*\"}", StringComparison.Ordinal)
            && (await OperatorApi.Ask(cluster.Master, "GET_AGENTS"))["get_agents"]?["agents"]?.AsArray().Any(one => (bool?)one!["deactivated"] is true) is true);
    }

    [Fact, Trait("Category", "Long")]
    public async Task An_agent_that_is_marked_gone_is_removed_and_its_tasks_are_lost()
    {
        var agent = await guarded.Cluster.StartAgent($"--credential={Path.Combine(Path.GetDirectoryName(guarded.Credentials)!, "agent")}", "--attributes=leaves:yes");
        var slave = (string)(await OperatorApi.Ask(Master, "GET_AGENTS", GuardedCluster.Ada))["get_agents"]!["agents"]!.AsArray()
            .Single(one => one!["agent_info"]!["attributes"] is not null)!["agent_info"]!["id"]!["value"]!;

        Assert.Equal(HttpStatusCode.OK, (await OperatorApi.Post(Master, Gone(slave), GuardedCluster.Ada)).Status);
        Assert.Equal(HttpStatusCode.OK, (await OperatorApi.Post(Master, Gone(slave), GuardedCluster.Ada)).Status);

        Assert.DoesNotContain((await OperatorApi.Ask(Master, "GET_AGENTS", GuardedCluster.Ada))["get_agents"]!["agents"]!.AsArray(), one => (string)one!["agent_info"]!["id"]!["value"]! == slave);
        Assert.Equal(1, await agent.Exit());
        Assert.Contains("an operator has marked it gone", agent.Output + agent.Errors, StringComparison.Ordinal);
    }

    private async Task<JsonNode> AgentOf(SlaveId slave) =>
        (await OperatorApi.Ask(Master, "GET_AGENTS", GuardedCluster.Ada))["get_agents"]!["agents"]!.AsArray().Single(one => (string)one!["agent_info"]!["id"]!["value"]! == slave.Value)!;

    private static string Gone(string slave) => OfAgent("MARK_AGENT_GONE", slave);

    private static string OfAgent(string type, string slave) => OperatorApi.Call(type, OperatorApi.Id("agent_id", slave));

    private static string Weight(string role, string weight) => OperatorApi.Call("UPDATE_WEIGHTS", $"\"weight_infos\":[{{\"role\":\"{role}\",\"weight\":{weight}}}]");

    private static string Teardown(string framework) => OperatorApi.Call("TEARDOWN", OperatorApi.Id("framework_id", framework));
}
