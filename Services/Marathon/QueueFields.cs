using System.Collections.Immutable;
using System.Text.Json.Nodes;
using MesosOrleans.Services.Jobs;

namespace MesosOrleans.Services.Marathon;

/// <summary>Reads and writes the fields that say when work gets room, and what a job's runs consist of and wait for.</summary>
internal static class QueueFields
{
    private const int MaxArrayText = 4000, MaxUrlLength = 2000;

    public static ServiceDefinition AddTo(ServiceDefinition service, JsonFields app)
    {
        var (priority, isPreemptible) = ReadRank(app);
        app.Check(!isPreemptible || !service.EveryAgent, "preemptible", "must be false with everyAgent, because a copy has no other place");
        app.Check(
            !isPreemptible || !service.HasData, "preemptible", "must be false with volumes or mounts, which keep a copy in its place");
        return service with { Priority = priority, IsPreemptible = isPreemptible };
    }

    public static JobDefinition AddTo(JobDefinition job, JsonFields fields)
    {
        var (priority, isPreemptible) = ReadRank(fields);
        var (array, limit) = ReadArray(fields);
        var parallelism = fields.Integer("parallelism", 1, ArrayRun.MaxActive);
        fields.Check(
            limit is null || (parallelism ?? limit) == limit, "parallelism", $"is {parallelism}, but array has %{limit}: give one");
        job = job with
        {
            Priority = priority,
            IsPreemptible = isPreemptible,
            Array = array,
            Parallelism = parallelism ?? limit,
            Lines = fields.Integer("lines", 0, IndexSet.MaxCount) ?? 0,
            After = ReadAfter(fields, job.Id),
            FailureWebhook = ReadWebhook(fields),
            RetriesOnlyLost = fields.Choice("retryOn", "failure", "loss") == "loss",
        };
        fields.Check(job.Array is null || job.Lines == 0, "array", "excludes lines, whose numbers are the indices");
        fields.Check(parallelism is null || job.IsArray || fields.Has("array"), "parallelism", "needs array; for whole runs, see overlap");
        fields.Check(job.After.IsEmpty || job.Cron is null, "after", "excludes cron, because the job runs whenever those jobs do");
        fields.Advise("parents", "write after");
        return job;
    }

    public static JsonObject Write(JsonObject json, int priority, bool isPreemptible) =>
        json.With(("priority", priority == 0 ? null : priority), ("preemptible", isPreemptible ? true : null));

    public static JsonObject Write(JsonObject json, JobDefinition job) => Write(json, job.Priority, job.IsPreemptible).With(
        ("array", job.Array),
        ("parallelism", job.Parallelism),
        ("lines", job.Lines == 0 ? null : job.Lines),
        ("after", job.After.IsEmpty ? null : job.After.ToJson(id => ServiceIds.Root + id)),
        ("failureWebhook", job.FailureWebhook),
        ("retryOn", job.RetriesOnlyLost ? "loss" : null));

    private static (int Priority, bool IsPreemptible) ReadRank(JsonFields fields)
    {
        fields.Unsupported("gang", "each task starts as soon as it fits, and none waits for the others");
        fields.Unsupported("revocable", "there are no revocable resources; use 'preemptible' with a negative 'priority'");
        var priority = fields.Integer("priority", -QueueGrant.HighestPriority, QueueGrant.HighestPriority);
        return (priority ?? 0, fields.Bool("preemptible") ?? false);
    }

    /// <summary>As in Slurm, a limit can follow the indices after a percent sign.</summary>
    private static (string? Indices, int? Limit) ReadArray(JsonFields fields)
    {
        if (fields.Node("array") is JsonValue number && number.GetValueKind() == System.Text.Json.JsonValueKind.Number)
        {
            fields.Error("array", $"is a number: write 1-{number} for so many tasks, or \"{number}\" in quotes for that index alone");
            return default;
        }

        if (fields.Text("array") is not { } text) return default;

        var parts = text.Split('%', 2);
        try
        {
            if (text.Length > MaxArrayText) throw new FormatException($"may have at most {MaxArrayText} characters: use ranges");

            IndexSet.Parse(parts[0]);
        }
        catch (FormatException e)
        {
            fields.Error("array", e.Message);
            return default;
        }

        if (parts.Length == 1) return (parts[0], null);
        if (int.TryParse(parts[1], out var limit) && limit is >= 1 and <= ArrayRun.MaxActive) return (parts[0], limit);

        fields.Error("array", $"has '%{parts[1]}', but the limit must be a number from 1 to {ArrayRun.MaxActive}");
        return default;
    }

    private static ImmutableArray<string> ReadAfter(JsonFields fields, string id)
    {
        var group = ServiceIds.Parent(ServiceIds.Root + id);
        var parents = fields.Texts("after").Select(name => ServiceIds.Resolve(name, group)).ToList();
        foreach (var (index, parent) in parents.Index())
        {
            if (parent.Contains('#')) fields.Error($"after({index})", "must name a job; 'mesos job start --after' waits for one run");
            else if (ServiceIds.Validate(parent) is { } error) fields.Error($"after({index})", error);
        }

        fields.Check(parents.Count <= JobGraph.MaxParents, "after", $"may name at most {JobGraph.MaxParents} jobs");
        return [.. parents.Select(parent => parent[1..]).Distinct()];
    }

    private static string? ReadWebhook(JsonFields fields)
    {
        if (fields.Text("failureWebhook") is not { } text) return null;

        // The messages leave the URL out, because its path is often a secret.
        if (text.Length > MaxUrlLength || !Uri.TryCreate(text, UriKind.Absolute, out var url) || url.Scheme is not ("http" or "https"))
        {
            fields.Error("failureWebhook", $"must be an http or https URL of at most {MaxUrlLength} characters");
            return null;
        }

        fields.Check(url.UserInfo.Length == 0, "failureWebhook", "must not have a user or password: put a token into its path or query");
        return text;
    }
}
