using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using MesosOrleans.Api;
using MesosOrleans.Cli.Cluster;
using MesosOrleans.Cli.Listings;
using MesosOrleans.Cli.Problems;
using MesosOrleans.Cli.Services;
using MesosOrleans.Cli.Tasks;
using MesosOrleans.Http;
using MesosOrleans.Protocol;
using MesosOrleans.Tasks;
using MesosOrleans.Wire;

namespace MesosOrleans.Cli.Describe;

/// <summary>The subject as JSON and as text, and its explanation if there is one.</summary>
internal sealed record Description(string Kind, JsonElement Subject, string Text, JsonElement? Explanation)
{
    public Problem[] Problems { get; init; } = [];

    /// <summary>The events of the task, or of the one that shows the first problem.</summary>
    public TaskEvent[] Timeline { get; init; } = [];

    /// <summary>The claims on its external volumes.</summary>
    public HolderAnswer[] Claims { get; init; } = [];
}

/// <summary>Finds what a name means, and reads its description. Each method returns null if nothing of its kind has the name.</summary>
internal sealed class DescriptionReader(MasterHttp master, string name, CancellationToken cancel)
{
    private const int MaxNamed = 5;

    private readonly DateTimeOffset _now = TimeProvider.System.GetUtcNow();
    private JsonElement? _state;

    /// <summary>What the name means as that of a service, a job or a group.</summary>
    public required string Work { get; init; }

    /// <summary>Whole names come before parts of IDs, because the ID of a service's task contains the service's name.</summary>
    public async Task<Description?> OfAnything() => await Task.WhenAll(OfService(Work), OfJob()) switch
    {
        [not null, not null] => throw CliException.Refusal(
            RefusalCodes.Invalid, $"'{name}' is both a service and a job; write 'service {name}' or 'job {name}'"),
        var both => both[0] ?? both[1] ?? await OfAgent(exactly: true) ?? await OfServiceInGroup()
            ?? await OfGroup() ?? await OfTask() ?? await OfAgent(exactly: false),
    };

    /// <summary>The last part of a service's name counts if it is unique, as in the commands that take a task.</summary>
    public async Task<Description?> OfServiceInGroup() => (await WorkNames.List(master, "services", cancel))
        .Where(one => one.Id.EndsWith("/" + name, StringComparison.Ordinal)).ToList() is [var only] ? await OfService(only.Id) : null;

    public async Task<Description?> OfService(string id)
    {
        if (await WaitQuery.ForService(id).Ask(master, cancel) is not { } why) return null;
        var service = await master.Get($"v2/services/{id.Trim('/')}", cancel);
        var found = await WithProblems(new("service", service.Json(), "", why));
        var isShort = found.Problems.Any(one => one.Kind is Problem.ServiceShort or Problem.CrashLoop);
        return found with { Text = ServiceText.Status(service.Read<ServiceAnswer>(), isShort: isShort) + found.Text };
    }

    public async Task<Description?> OfGroup()
    {
        if (await WorkGroup.Find(Work, route => master.Get($"v2/{route}", cancel)) is not { } group) return null;

        var problems = (await master.Get("master/problems", cancel)).Read<ProblemList>().Problems;
        var own = Array.FindAll(problems, one => one.IsIn("/" + group.Name));
        return new("group", JsonElement.Parse(group.Json()), group.Text(), Explanation: null) { Problems = own };
    }

    public async Task<Description?> OfJob()
    {
        if (await WaitQuery.ForJob(Work).Ask(master, cancel) is not { } why) return null;
        var job = await master.Get($"v2/jobs/{Work}", cancel);
        return await WithProblems(new("job", job.Json(), JobText.Status(job.Read<JobAnswer>()), why));
    }

    public async Task<Description?> OfAgent(bool exactly)
    {
        List<JsonElement> all = [.. await SlaveStates.Read(master, Cells.Items(await State(), "slaves"), cancel)];
        var whole = all.FindAll(one => IdOf(one) == name || name.Equals(Cells.Of(one, "hostname"), StringComparison.OrdinalIgnoreCase));
        switch (whole.Count > 0 || exactly ? whole : PartialId.Matches(all, IdOf, name))
        {
            case []:
                return null;
            case [var agent]:
                var why = await WaitQuery.ForAgent(IdOf(agent)).Ask(master, cancel);
                return new("agent", agent, DescriptionText.OfAgent(await State(), agent, _now), why);
            case var several:
                var ids = string.Join(", ", several.Take(MaxNamed).Select(IdOf));
                throw CliException.Refusal(RefusalCodes.Invalid, $"'{name}' matches {several.Count} agents; give one ID, such as {ids}");
        }
    }

    public async Task<Description?> OfTask()
    {
        var state = await State();
        if (TaskFinder.OneOrNone(Index(state), name, framework: null) is not { } found) return null;
        var listed = AllListings.Tasks.Rows(state, true)
            .First(one => IdOf(one) == found.Task.Id && Cells.Of(one, "framework_id") == found.Framework.Id);

        // Only the operator API has the messages and reasons of status updates.
        var answer = (await master.Call("""{"type":"GET_TASKS"}"""u8.ToArray(), cancel)).Json();
        var detailed = answer.GetProperty("get_tasks").EnumerateObject().OrderBy(list => list.Name != "completed_tasks")
            .SelectMany(list => list.Value.EnumerateArray())
            .LastOrDefault(one => ValueOf(one, "task_id") == found.Task.Id && ValueOf(one, "framework_id") == found.Framework.Id);
        if (detailed.ValueKind == JsonValueKind.Undefined) return null;

        var merged = JsonObject.Create(listed)!;
        merged["state"] = Cells.Of(detailed, "state");
        if (detailed.TryGetProperty("statuses", out var statuses)) merged["statuses"] = JsonArray.Create(statuses);

        var task = JsonElement.Parse(merged.ToJsonString());
        var events = await master.TimelineOf(found.Framework.Id, found.Task.Id, cancel);
        var summary =
            TaskExplanation.Of(TaskSummaryCodec.Instance.FromJson(Encoding.UTF8.GetBytes(detailed.GetRawText()), Dialect.V1), events);
        var why = JsonElement.Parse(new JsonObject { ["summary"] = summary }.ToJsonString());
        return new("task", task, DescriptionText.OfTask(state, task, _now, events), why) { Timeline = events };
    }

    private async Task<Description> WithProblems(Description work)
    {
        var problems = await master.ProblemsOf(work.Kind, IdOf(work.Subject), cancel);
        if (problems is not [{ Task: { } task }, ..] || await master.TimelineOf(task.FrameworkId, task.Id, cancel) is not [_, ..] events)
            return work with { Problems = problems };
        var text = $"{work.Text}\nTimeline of {TaskNames.Of(task.Id, task.Id)}:\n{ProblemText.Timeline(events)}";
        return work with { Problems = problems, Timeline = events, Text = text };
    }

    private static StateDocument Index(JsonElement state) => new()
    {
        Frameworks =
        [
            .. Cells.Items(state, "frameworks").Concat(Cells.Items(state, "completed_frameworks")).Select(framework => new FrameworkEntry
            {
                Id = IdOf(framework),
                Name = Cells.Of(framework, "name"),
                Tasks = [.. Entries(framework, "tasks"), .. Entries(framework, "unreachable_tasks")],
                CompletedTasks = [.. Entries(framework, "completed_tasks")],
            }),
        ],
    };

    private static IEnumerable<TaskEntry> Entries(JsonElement framework, string list) =>
        Cells.Items(framework, list)
            .Select(task => new TaskEntry { Id = IdOf(task), Name = Cells.Of(task, "name"), ExecutorId = Cells.Of(task, "executor_id") });

    private static string IdOf(JsonElement row) => Cells.Of(row, "id");

    private static string ValueOf(JsonElement row, string id) => Cells.Of(row.GetProperty(id), "value");

    private async Task<JsonElement> State() => _state ??= await master.Json(TaskTable.Document, cancel);
}
