using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;
using MesosOrleans.Http;
using MesosOrleans.Http.Later;
using MesosOrleans.Protocol;
using MesosOrleans.Silo.Http.Later;
using MesosOrleans.Tasks;
using MesosOrleans.Web;

namespace MesosOrleans.Silo.Http;

/// <summary><c>/master/tasks.json</c>, and as Mesos 1.x shows them <c>/master/tasks</c>: live and completed tasks of live and completed frameworks, by their first status.</summary>
internal static class TasksEndpoint
{
    private const int DefaultLimit = 100;

    public static void MapTasks(this WebApplication app)
    {
        Map(app, "/master/tasks.json", static (json, task) => JsonSerializer.Serialize(json, TaskDocument.Of(task), StateJson.Default.TaskDocument));
        Map(app, "/master/tasks", LaterState.WriteTask, isLater: true);
    }

    private static void Map(WebApplication app, string path, Action<Utf8JsonWriter, TaskSummary> write, bool isLater = false) =>
        app.Map(path, (HttpContext http, ClusterReader cluster, string? limit, string? offset, string? order, string? jsonp) =>
            Answer(http, cluster, new TaskSelection(Number(limit, DefaultLimit), Number(offset, 0), order == "asc"), write, jsonp, isLater))
            .WithAccess(HttpAccess.Read).WithHelp(
            path,
            "Tasks by the time of their first status, the newest first.",
            "limit=NUMBER (100). offset=NUMBER (0): how many to skip. order=asc: the oldest first. "
            + RegistryFilter.Framework.Help + "task_id=ID: only tasks with this ID. jsonp=NAME: wraps the answer in NAME(...);");

    private static async Task Answer(
        HttpContext http, ClusterReader cluster, TaskSelection tasks, Action<Utf8JsonWriter, TaskSummary> write, string? jsonp,
        bool isLater)
    {
        if (JsonResult.ProblemOf(jsonp) is { } problem)
        {
            await problem.ExecuteAsync(http);
            return;
        }

        var cancelled = http.RequestAborted;
        var registry = RegistryFilter.Framework.Apply(await cluster.ReadRegistry(cancelled), http.Request);
        var taskId = http.Request.Query["task_id"] is [.., var last] ? last : null;
        foreach (var ended in registry?.Completed ?? [])
        {
            Add(tasks, ended.Tasks.AsSpan(), taskId);
            Add(tasks, Listed(ended.CompletedTasks, ended.Info), taskId);
        }

        foreach (var id in registry?.Frameworks ?? [])
        {
            FrameworkInfo? info = null;
            await foreach (var page in cluster.Pages(id).WithCancellation(cancelled))
            {
                info ??= page.Framework!.Info;
                Add(tasks, page.Tasks.AsSpan(), taskId);
                Add(tasks, (page.Framework?.UnreachableTasks ?? []).AsSpan(), taskId);
                Add(tasks, Listed(page.CompletedTasks, info), taskId);
            }
        }

        using var body = JsonBody.Begin(http, jsonp);
        body.Json.WriteStartObject();
        body.Json.WriteStartArray("tasks");
        foreach (var task in tasks.Shown())
        {
            write(body.Json, task);
            await body.Flush();
        }

        body.Json.WriteEndArray();
        body.Json.WriteEndObject();
        await body.End();

        ReadOnlySpan<TaskSummary> Listed(ImmutableArray<TaskSummary> ended, FrameworkInfo framework) =>
            isLater ? ended.Select(task => task.AsListed(framework)).ToArray() : ended.AsSpan();
    }

    private static void Add(TaskSelection tasks, ReadOnlySpan<TaskSummary> more, string? taskId)
    {
        foreach (var task in more)
        {
            if (taskId is null || task.TaskId.Value == taskId)
            {
                tasks.Add(task);
            }
        }
    }

    /// <summary>What is no number is the default, as in Mesos.</summary>
    private static int Number(string? text, int otherwise) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : otherwise;
}
