using System.Net;
using System.Text.Json.Nodes;
using MesosOrleans.Protocol;
using MesosOrleans.Tests.Cluster.Operators;
using MesosOrleans.Tests.Cluster.Schedulers;
using MesosOrleans.Tests.Support;
using MesosOrleans.Tests.Support.Networks;
using MesosOrleans.Values;
using Xunit;

namespace MesosOrleans.Tests.Cluster;

public sealed class UnreachableAgentTests
{
    private static readonly string[] QuickPings = ["--slave_ping_timeout=1secs", "--max_slave_ping_timeouts=5"];
    private static readonly FrameworkInfo Plain = new() { Name = "test", Checkpoint = true, FailoverTimeout = 600 };
    private static readonly FrameworkInfo Aware = Plain with { Capabilities = [new(FrameworkCapabilityType.PartitionAware)] };

    [Fact, Trait("Invariant", "3 no rogue slaves")]
    [Trait("Promise", "partitioned agent")]
    public async Task A_partition_heals_and_the_partition_aware_task_is_running_again_while_the_lost_one_is_killed()
    {
        Assert.SkipUnless(TestNetwork.IsPossible, "network namespaces need root");
        using var folder = new TemporaryFolder();
        await using MarkedTasks kept = new(), lost = new();
        await using var network = await TestNetwork.Start(2);
        var (center, edge) = (network.Machines[0], network.Machines[1]);
        var master = $"{center.Address}:5050";
        await using var silo = Start(center, "Silo", QuickPings);
        await silo.Line("silo ready: ");
        await using var agent = Start(edge, "AgentHost", $"--master={master}", "--registration_backoff_factor=50ms");
        await using var aware = await Running(master, Aware, kept);
        await using var plain = await Running(master, Plain, lost);
        var (slave, pid) = (aware.StatusesOf("t")[0].SlaveId!.Value.Value, kept.Pids.Min());

        await network.Isolate(edge);
        Assert.NotNull((await aware.Reaches("t", TaskState.Unreachable)).UnreachableTime);
        Assert.Equal(TaskState.Lost, (await plain.Reaches("t", TaskState.Lost)).State);
        var (state, slaves) = (await Get("/state"), await Get("/slaves"));
        Assert.Equal(1, (int)state["unreachable_slaves"]!);
        var listed = Assert.Single(state["frameworks"]!.AsArray().SelectMany(framework => framework!["unreachable_tasks"]!.AsArray()));
        Assert.Equal("TASK_UNREACHABLE", (string?)listed!["state"]);
        var frameworks = (await Get("/master/state.json"))["frameworks"]!.AsArray();
        Assert.Single(frameworks, framework => (string?)framework!["unreachable_tasks"]?[0]!["state"] == "TASK_UNREACHABLE");
        Assert.Empty(slaves["slaves"]!.AsArray().Concat(slaves["recovered_slaves"]!.AsArray()));
        Assert.Equal(slave, (string?)slaves["unreachable_slaves"]![0]!["id"]);
        Assert.Equal(slave, (string?)(await Get("/registrar(1)/registry"))["unreachable"]!["slaves"]![0]!["id"]!["value"]);
        await Gauges(1);
        Assert.NotEmpty(lost.Pids);

        await network.Rejoin(edge);
        await RunsAgain(aware);
        Assert.Contains(pid, kept.Pids);
        Assert.Empty(lost.Pids);
        Assert.Equal([TaskState.Lost], plain.EndsOf("t"));
        await Eventually.Holds("the agent is listed under its ID", async () =>
            (await Get("/slaves"))["slaves"] is JsonArray and [{ } back] && (string?)back["id"] == slave);
        await Gauges(0);

        TestProgram Start(TestMachine machine, string program, params string[] flags) => TestProgram.StartOn(machine, program,
            [$"--ip={machine.Address}", $"--hostname={machine.Address}", "--insecure", $"--work_dir={folder.Path}/{program}", .. flags]);

        async Task<JsonNode> Get(string path) => JsonNode.Parse(await center.Http.GetStringAsync(new Uri($"http://{master}{path}")))!;

        Task Gauges(int count) => Eventually.Holds($"{count} unreachable", async () => await Get("/metrics/snapshot") is var metrics
            && (double?)metrics["master/slaves_unreachable"] == count && (double?)metrics["master/tasks_unreachable"] == count);
    }

    [Fact, Trait("Category", "Long")]
    public async Task An_agent_returns_to_new_masters_with_more_resources_and_only_its_partition_aware_task_survives()
    {
        await using MarkedTasks kept = new(), lost = new(), orphan = new();
        await using var cluster = await TestCluster.Start(1, QuickPings);
        await using var plain = await Running(cluster.Master, Plain, lost);
        await using var aware = await Running(cluster.Master, Aware, kept);
        await using var ended = await Running(cluster.Master, Aware, orphan);
        await cluster.Agents[0].Kill9();
        await plain.Reaches("t", TaskState.Lost);
        await aware.Reaches("t", TaskState.Unreachable);
        await ended.Scheduler.Teardown(TestContext.Current.CancellationToken);
        await cluster.Silo.Kill9();
        await cluster.StartSilo();
        await Eventually.Holds("the new silo lists the task", async () =>
            (await OperatorApi.Ask(cluster.Master, "GET_TASKS"))["get_tasks"]?["unreachable_tasks"] is JsonArray { Count: 1 });

        await cluster.RestartAgent(0, "--resources=cpus:9;mem:8192;disk:8192", "--attributes=rack:a", "--reconfiguration_policy=additive");
        await RunsAgain(aware);
        Assert.NotEmpty(kept.Pids);
        Assert.Empty(lost.Pids);
        await Eventually.Holds("the task of the ended framework is stopped", () => orphan.Count == 0);
        var stored = (await cluster.Get("/registrar(1)/registry"))["slaves"]!["slaves"]![0]!["info"]!;
        Assert.Equal("rack", (string?)stored["attributes"]![0]!["name"]);
        await Eventually.Holds("the new CPU counts", async () => await cluster.Metric("master/cpus_total") == 9);
    }

    [Fact, Trait("Category", "Long")]
    public async Task An_agent_with_a_reservation_keeps_its_ID_over_a_short_and_a_long_reboot()
    {
        await using var cluster = await TestCluster.Start(1, QuickPings);
        await using var framework = await TestFramework.Subscribe(cluster.Master, Plain with { Role = "web" });
        var (offer, reserved) = (await framework.Offer(), Resources.Parse("cpus:1").Reserve(new Reservation("web")));
        await framework.Scheduler.Apply(offer, OfferOperation.Reserve(reserved));
        foreach (var outages in (int[])[0, 1])
        {
            await cluster.Agents[0].Kill9();
            await File.WriteAllTextAsync($"{cluster.Folder}/agent-0/meta/boot_id", "another", TestContext.Current.CancellationToken);
            await Eventually.Holds("it is unreachable", async () => await cluster.Metric("master/slaves_unreachable") >= outages);
            var restartedAt = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
            await cluster.RestartAgent(0);
            var again = await framework.Offer(next => next.SlaveEpoch.Number > restartedAt && next.Resources.Contains(reserved));
            Assert.Equal(offer.SlaveId, again.SlaveId);
        }
    }

    [Fact, Trait("Category", "Long")]
    public async Task An_HTTP_scheduler_hears_of_an_outage_a_return_and_a_drain_with_mark_gone()
    {
        using var folder = new TemporaryFolder();
        await using var cluster = await TestCluster.Start(1, [.. QuickPings, $"--credentials={GuardedCluster.Write(folder.Path)}"]);
        await using var python = ForeignScheduler.Start("python", cluster.Master);
        await python.Line("subscribed ");
        await python.Type("launch t exec sleep 1000\n");
        await python.Line("t TASK_RUNNING");
        var slave = OperatorApi.Id("agent_id", (string)(await cluster.Slaves())[0]!["id"]!);

        cluster.Agents[0].Signal("STOP");
        await python.Line("t TASK_UNREACHABLE REASON_AGENT_REMOVED");
        await python.Line("failure of an agent");
        await python.Type("reconcile t\n");
        await python.Line("t TASK_UNREACHABLE REASON_RECONCILIATION");
        var drain = OperatorApi.Call("DRAIN_AGENT", slave + ",\"mark_gone\":true");
        Assert.Equal((HttpStatusCode.OK, ""), await OperatorApi.Post(cluster.Master, drain, GuardedCluster.Ada));

        cluster.Agents[0].Signal("CONT");
        await python.Line("t TASK_RUNNING REASON_AGENT_REREGISTERED");
        await python.Line("t TASK_GONE_BY_OPERATOR REASON_AGENT_DRAINING");
        Assert.Equal(1, await cluster.Agents[0].Exit());
    }

    [Fact, Trait("Category", "Long")]
    public async Task Pruning_removes_an_unreachable_agent_and_the_rate_limit_holds_back_the_second_of_two_others()
    {
        await using var tasks = new MarkedTasks();
        await using var cluster = await TestCluster.Start(
            1, [.. QuickPings, "--agent_removal_rate_limit=1/1hrs", "--registry_gc_interval=1secs", "--registry_max_agent_age=3secs"]);
        await using var aware = await Running(cluster.Master, Aware, tasks);
        await cluster.StartAgent();
        await cluster.StartAgent();
        foreach (var agent in cluster.Agents)
            agent.Signal("STOP");

        Assert.Equal(TaskState.Lost, (await aware.Reaches("t", TaskState.Lost)).State);
        await Eventually.Holds("three have timed out, and two are removed", async () =>
            await cluster.Metric("master/slave_unreachable_scheduled") >= 3 && await cluster.Metric("master/slave_removals") == 2);
        foreach (var agent in cluster.Agents)
            agent.Signal("CONT");

        await Eventually.Holds("the third is spared", async () =>
            cluster.Agents.Count(agent => agent.HasExited) == 2 && await cluster.Metric("master/slaves_active") == 1);
        Assert.Empty(tasks.Pids);
    }

    /// <summary>A framework with the running task t, which takes no more offers.</summary>
    private static async Task<TestFramework> Running(string master, FrameworkInfo info, MarkedTasks tasks)
    {
        var framework = await TestFramework.Subscribe(master, info);
        var offer = await framework.Offer();
        framework.Scheduler.Suppress();
        var task = TestFramework.Command("t", tasks.Sleep()) with { SlaveId = offer.SlaveId };
        framework.Scheduler.Accept(offer, [task], new Filters { RefuseSeconds = 600 });
        Assert.Equal(TaskState.Running, (await framework.Reaches("t", TaskState.Running)).State);
        return framework;
    }

    private static Task RunsAgain(TestFramework framework) => framework.Until("the task runs again", () =>
        framework.StatusesOf("t")[^1] is { State: TaskState.Running, Reason: TaskStatusReason.SlaveReregistered });
}
