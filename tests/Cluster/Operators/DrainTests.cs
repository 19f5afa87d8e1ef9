using System.Net;
using System.Text.Json.Nodes;
using MesosOrleans.Protocol;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Cluster.Operators;

/// <summary>An operator empties an agent.</summary>
public sealed class DrainTests
{
    [Fact, Trait("Category", "Long")]
    public async Task An_agent_is_emptied_also_by_new_silos_activated_again_and_marked_gone_when_it_is_empty()
    {
        using var folder = new TemporaryFolder();
        await using var cluster = await TestCluster.Start(1, $"--credentials={GuardedCluster.Write(folder.Path)}");
        await using var framework = await TestFramework.Subscribe(cluster.Master, new FrameworkInfo { Name = "test", Checkpoint = true, FailoverTimeout = 600 });
        await framework.Launch(
            TestFramework.Command("yields", "exec sleep 1000"),
            TestFramework.Command("stubborn", "trap '' TERM; touch deaf; while true; do sleep 1000; done") with
            {
                KillPolicy = new KillPolicy { GracePeriod = TimeSpan.FromHours(1) },
            });
        var slave = (await framework.Reaches("yields", TaskState.Running)).SlaveId!.Value;
        await Eventually.Holds("one does not hear", () => Directory.EnumerateFiles(cluster.Folder, "deaf", SearchOption.AllDirectories).Any());

        Assert.Equal((HttpStatusCode.OK, ""), await Order(cluster, "DRAIN_AGENT", slave));
        Assert.Equal((TaskState.Killed, TaskStatusReason.SlaveDraining), End(await framework.Reaches("yields", TaskState.Killed)));
        Assert.Equal("DRAINING", State(await AgentOf(cluster)));
        Assert.False((bool)(await StateOfAgent(cluster))["drain_config"]!["mark_gone"]!);
        Assert.Equal((HttpStatusCode.BadRequest, "Agent is still in the DRAINING state"), await Order(cluster, "REACTIVATE_AGENT", slave));

        await cluster.Silo.DisposeAsync();
        await cluster.StartSilo();
        await Eventually.Holds("the agent is back, and still to be emptied", async () => State(await AgentOf(cluster)) == "DRAINING");
        Assert.Empty(framework.EndsOf("stubborn"));
        Assert.Equal((HttpStatusCode.OK, ""), await Order(cluster, "DRAIN_AGENT", slave, ",\"max_grace_period\":{\"nanos\":1000000}"));
        Assert.Equal((TaskState.Killed, TaskStatusReason.SlaveDraining), End(await framework.Reaches("stubborn", TaskState.Killed)));
        await Eventually.Holds("it is empty", async () => State(await AgentOf(cluster)) == "DRAINED");
        Assert.True((bool)(await cluster.Get("/slaves"))["slaves"]![0]!["deactivated"]!);

        Assert.Equal((HttpStatusCode.OK, ""), await Order(cluster, "REACTIVATE_AGENT", slave));
        await framework.Launch(TestFramework.Command("next", "exec sleep 1000"));
        await framework.Reaches("next", TaskState.Running);
        Assert.Null((await AgentOf(cluster))!["drain_info"]);
        await Eventually.Holds("the agent has forgotten the drain", async () => (await StateOfAgent(cluster))["drain_config"] is null);

        Assert.Equal((HttpStatusCode.OK, ""), await Order(cluster, "DRAIN_AGENT", slave, ",\"mark_gone\":true"));
        Assert.Equal(TaskState.Killed, (await framework.Reaches("next", TaskState.Killed)).State);
        Assert.Equal(1, await cluster.Agents[0].Exit());
        Assert.Equal((HttpStatusCode.BadRequest, "Unknown agent"), await Order(cluster, "DRAIN_AGENT", slave));
    }

    private static Task<(HttpStatusCode Status, string Text)> Order(TestCluster cluster, string type, SlaveId slave, string more = "") =>
        OperatorApi.Post(cluster.Master, OperatorApi.Call(type, OperatorApi.Id("agent_id", slave.Value) + more), GuardedCluster.Ada);

    private static async Task<JsonNode?> AgentOf(TestCluster cluster) => (await OperatorApi.Ask(cluster.Master, "GET_AGENTS"))["get_agents"]?["agents"]?[0];

    private static string? State(JsonNode? agent) => (string?)agent?["drain_info"]?["state"];

    private static (TaskState, TaskStatusReason?) End(TaskStatus status) => (status.State, status.Reason);

    private static async Task<JsonNode> StateOfAgent(TestCluster cluster)
    {
        using var http = new HttpClient();
        return JsonNode.Parse(await http.GetStringAsync(new Uri((await cluster.Agents[0].Line("agent ready: ")).Trim() + "/state")))!;
    }
}
