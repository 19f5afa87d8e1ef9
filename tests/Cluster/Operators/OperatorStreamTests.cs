using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;
using MesosOrleans.Tests.Support;
using MesosOrleans.Values;
using Xunit;

namespace MesosOrleans.Tests.Cluster.Operators;

/// <summary>The events of the operator API, of a real silo.</summary>
[Collection(SharedClusterCollection.Name)]
public sealed class OperatorStreamTests(SharedCluster shared)
{
    private static readonly HttpClient Http = new() { Timeout = TimeSpan.FromMinutes(3) };

    [Fact]
    public async Task Who_subscribes_is_told_what_is_and_then_all_that_happens_once_and_in_order()
    {
        using var answer = await Subscribe();
        using var stream = await answer.Content.ReadAsStreamAsync();

        var subscribed = (await RecordIoReader.Next(stream))["subscribed"]!;
        Assert.Equal("HEARTBEAT", (string?)(await RecordIoReader.Next(stream))["type"]);
        Assert.Equal(15, (double)subscribed["heartbeat_interval_seconds"]!);
        Assert.Single(subscribed["get_state"]!["get_agents"]!["agents"]!.AsArray());

        string id;
        await using (var framework = await TestFramework.Subscribe(shared.Cluster.Master))
        {
            id = framework.Scheduler.FrameworkId.Value;
            await framework.Launch(TestFramework.Command("es-short", "true"));
            await framework.Reaches("es-short", TaskState.Finished);
            await framework.Launch(TestFramework.Command("es-long", "sleep 600"));
            await framework.Reaches("es-long", TaskState.Running);
        }

        var heard = new List<string>();
        while (!heard.Contains("FRAMEWORK_REMOVED"))
        {
            var happening = await RecordIoReader.Next(stream);
            if (happening.ToJsonString().Contains($"\"{id}\"", StringComparison.Ordinal))
            {
                heard.Add((string)happening["type"]! + (happening["task_updated"]?["state"] is { } state ? $" {state}" : ""));
            }
        }

        heard.RemoveAll(one => one == "FRAMEWORK_UPDATED");
        Assert.Equal(
            [
                "FRAMEWORK_ADDED", "TASK_ADDED", "TASK_UPDATED TASK_RUNNING", "TASK_UPDATED TASK_FINISHED",
                "TASK_ADDED", "TASK_UPDATED TASK_RUNNING", "TASK_UPDATED TASK_KILLED", "FRAMEWORK_REMOVED",
            ],
            heard);
    }

    [Fact]
    public async Task Of_more_tasks_than_a_framework_remembers_each_is_told_though_all_end_at_once()
    {
        const int Count = 3000;
        using var answer = await Subscribe();
        using var stream = await answer.Content.ReadAsStreamAsync();
        var heard = Enumerable.Range(0, Count).ToDictionary(i => $"es-many-{i}", _ => "");
        ILookup<string, string> told;
        string id;
        await using (var framework = await TestFramework.Subscribe(shared.Cluster.Master))
        {
            id = framework.Scheduler.FrameworkId.Value;
            var executor = $"exec dotnet {TestProgram.PathOf("ManyTasksExecutor")}";
            await framework.Launch(heard.Keys.Select(id => TestFramework.OfExecutor(id, executor, "3600000") with { Resources = Resources.Parse("cpus:0.001;mem:1") }));
            await framework.Until("all run", () => framework.Events.OfType<SchedulerEvent.TaskUpdated>().Count() == Count);
            framework.Scheduler.ShutdownExecutor(framework.StatusesOf("es-many-0")[0].SlaveId!.Value, new ExecutorId("it"));
            await framework.End(heard.Keys);
            told = framework.Events.OfType<SchedulerEvent.TaskUpdated>().ToLookup(one => one.Update.Status.TaskId.Value, one => one.Update.Status.State.WireName());
        }

        // The framework has ended by now, too: its last words count.
        while (await RecordIoReader.Next(stream) is var happening && (string?)happening["framework_removed"]?["framework_info"]?["id"]?["value"] != id)
        {
            var task = (string?)(happening["task_added"]?["task"]?["task_id"] ?? happening["task_updated"]?["status"]?["task_id"])?["value"];
            if (task is not null && heard.ContainsKey(task))
            {
                heard[task] += $"{happening["task_updated"]?["state"] ?? "added"} ";
            }
        }

        Assert.All(heard, task => Assert.Equal($"added {string.Join(' ', told[task.Key])} ", task.Value));
    }

    private async Task<HttpResponseMessage> Subscribe()
    {
        using var request = OperatorApi.Request(shared.Cluster.Master, "POST", OperatorApi.Json, """{"type":"SUBSCRIBE"}""");
        var answer = await Http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        return answer.IsSuccessStatusCode ? answer : throw new InvalidOperationException($"{answer.StatusCode}: {await answer.Content.ReadAsStringAsync()}");
    }
}
