using System.Text.Json.Nodes;
using MesosOrleans.Protocol;
using MesosOrleans.Tests.Cluster.Operators;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Cluster;

/// <summary>The values that tools of Mesos 1.x read from a real silo and agent. The contract tests cover names and types.</summary>
public sealed class LaterViewsTests
{
    private static readonly HttpClient Http = new();

    [Fact]
    public async Task Documents_and_metrics_follow_a_framework_from_its_launches_to_its_teardown()
    {
        // The snapshots must work even if the operator turns OpenTelemetry off.
        TestProgram.Variables.Value = new Dictionary<string, string> { ["OTEL_SDK_DISABLED"] = "true" };
        await using var cluster = await TestCluster.Start(0, "--allocation_interval=200ms");
        var program = await cluster.StartAgent(
            "--executor_registration_timeout=1hrs", "--resources=cpus:4;mem:1024;disk:100;disk(ads):50;gpus:2");
        var (master, agent) = (cluster.Master, (await program.Line("agent ready: http://")).Split(' ')[0]);
        var info = new FrameworkInfo
        {
            Name = "viewed",
            WebuiUrl = "http://ui.example",
            Labels = [new Label("team", "ads")],
            Capabilities = [new(FrameworkCapabilityType.GpuResources)],
        };
        await using (var framework = await TestFramework.Subscribe(master, info))
        {
            await framework.Launch(
                TestFramework.Command("runs", "sleep 600", "cpus:1;mem:64;gpus:1"),
                TestFramework.OfExecutor("queued", "sleep 600", ""),
                TestFramework.Command("invalid", "") with { Command = null });
            await framework.Reaches("runs", TaskState.Running);

            await Shows(agent, ("slave/cpus_total", 4), ("slave/disk_total", 150), ("slave/gpus_used", 1), ("slave/gpus_percent", 0.5),
                ("slave/executors_running", 1), ("slave/executors_registering", 1));
            await Shows(master, ("master/slaves_connected", 1), ("master/frameworks_connected", 1), ("master/gpus_percent", 0.5),
                ("master/tasks_error", 1), ("master/task_error/source_master/reason_task_invalid", 1),
                ("allocator/mesos/resources/cpus/offered_or_allocated", 4), ("allocator/mesos/roles/*/shares/dominant", 1));
            var shown = (await Get(master, "/frameworks"))["frameworks"]![0]!;
            Assert.Equal(
                "http://ui.example ads GPU_RESOURCES sleep 600",
                $"{shown["webui_url"]} {shown["labels"]![0]!["value"]} {shown["capabilities"]![0]} "
                + shown["executors"]![0]!["command"]!["value"]);
            var reserved = (await Get(master, "/slaves"))["slaves"]![0]!["reserved_resources_full"]!;
            Assert.Equal("STATIC", (string?)reserved["ads"]![0]!["reservations"]![0]!["type"]);
            Assert.Equal(1, (double)(await Get(agent, "/state"))["unreserved_resources_allocated"]!["gpus"]!);

            framework.Scheduler.Decline(await framework.Offer(), new Filters { RefuseSeconds = 600 });
            await Shows(master, ("allocator/mesos/offer_filters/roles/*/active", 1), ("allocator/mesos/roles/*/shares/dominant", 0.5));
        }

        await Shows(master, ("master/tasks_killed", 2), ("master/tasks_running", 0), ("master/tasks_staging", 0),
            ("master/task_killed/source_master/reason_framework_removed", 2), ("master/frameworks_connected", 0),
            ("master/frameworks_disconnected", 0), ("allocator/mesos/offer_filters/roles/*/active", 0),
            ("allocator/mesos/roles/*/shares/dominant", 0), ("allocator/mesos/resources/cpus/offered_or_allocated", 0));
        await Shows(agent, ("slave/tasks_killed", 2), ("slave/executors_terminated", 2), ("slave/cpus_used", 0),
            ("slave/container_launch_errors", 0));
        string[] killed = ["TASK_KILLED", "TASK_KILLED"];
        Assert.Equal(killed, States((await Get(master, "/tasks"))["tasks"]));
        foreach (var address in new[] { master, agent })
        {
            Assert.Equal(killed, States((await OperatorApi.Ask(address, "GET_TASKS"))["get_tasks"]!["completed_tasks"]));
        }

        foreach (var path in (string[])["/state", "/state.json"])
        {
            var executors = (await Get(agent, path))["completed_frameworks"]![0]!["completed_executors"]!.AsArray();
            Assert.Equal(killed, executors.SelectMany(executor => States(executor!["completed_tasks"])));
        }
    }

    private static IEnumerable<string> States(JsonNode? tasks) =>
        tasks!.AsArray().Where(task => (string?)task!["name"] != "invalid").Select(task => (string)task!["state"]!);

    private static async Task Shows(string address, params (string Key, double Value)[] metrics)
    {
        foreach (var (key, value) in metrics)
        {
            await Eventually.Holds($"{key} is {value}", async () => (double?)(await Get(address, "/metrics/snapshot"))[key] == value);
        }
    }

    private static async Task<JsonNode> Get(string address, string path) =>
        JsonNode.Parse(await Http.GetStringAsync(new Uri($"http://{address}{path}")))!;
}
