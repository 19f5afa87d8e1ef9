using System.Collections.Immutable;
using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using MesosOrleans.Api;
using MesosOrleans.Protocol;
using MesosOrleans.Services.Definitions;
using static MesosOrleans.Services.Definitions.MarathonJson;

namespace MesosOrleans.Services.Jobs;

/// <summary>Reads the requests about a job's runs and lines, and writes runs and indices.</summary>
internal static class RunJson
{
    /// <summary>Each run in the history keeps its variables, and the history is one record.</summary>
    private const int MaxVariableBytes = 4096;

    /// <summary>Linux takes no variable of 128 KiB or more, with its name.</summary>
    private const int MaxLineBytes = (128 << 10) - 32;

    /// <exception cref="MarathonException">It lists every invalid field.</exception>
    public static JobChange ReadStart(JsonNode? body, string jobId)
    {
        var errors = new FieldErrors();
        var fields = new JsonFields(body ?? new JsonObject(), "", errors);
        var change = new JobChange(JobAction.StartRun, jobId) { Variables = ReadVariables(fields), After = ReadParents(fields, jobId) };
        fields.RefuseUnknown();

        // Programs written for earlier releases expect 400 for a body that this route does not take.
        errors.ThrowIfAny(status: 400);
        return change;
    }

    /// <exception cref="MarathonException">It lists every invalid field.</exception>
    public static JobChange ReadLines(JsonNode? body, string jobId)
    {
        var errors = new FieldErrors();
        var fields = new JsonFields(body, "", errors);
        ImmutableArray<JobLine> lines = [.. fields.Objects("lines").Select(ReadLine)];
        fields.Check(!lines.IsEmpty, "lines", "must have at least one line");
        var totalBytes = fields.Integer("totalBytes") ?? 0;
        fields.RefuseUnknown();
        errors.ThrowIfAny();
        return new(JobAction.AddLines, jobId) { Lines = lines, TotalBytes = totalBytes };
    }

    public static RunAnswer Write(Job job, JobRun run) => new(
        run.Id, job.Definition.Id, Lower(run.State), run.Manual, run.Attempts, run.PlannedAt, run.LaunchedAt, run.EndedAt, run.RetryAt,
        run.TaskId, run.AgentId, run.Host, run.Message, run.OutcomeUnknown)
    {
        Array = run.Array is { Total: > 0 } counts
            ? new(counts.Total, counts.Waiting, counts.Running, counts.Succeeded, counts.Failed, counts.Stopped)
            : null,
        After = run.Parents.IsEmpty ? null : [.. run.Parents.Select(Write)],
        WaitsFor = run.IsBlocked ? DependentRuns.DescribeWait(run) : null,
        Env = run.Variables.IsEmpty ? null : run.Variables.ToDictionary(variable => variable.Name, variable => variable.Value),
        FrameworkId = run.FrameworkId,
        Preemptions = run.Preemptions == 0 ? null : run.Preemptions,
    };

    public static IndexList Write(IndexPage page) => new([.. page.Indices.Select(Write)], page.Next, page.Cmd);

    private static ParentAnswer Write(RunParent parent) =>
        new(parent.JobId, parent.RunId, parent.Outcome is { } outcome ? Lower(outcome) : null);

    private static IndexAnswer Write(IndexView view)
    {
        var run = view.Run;
        return new(
            run.Index!.Value, Lower(run.State), run.Attempts, view.Seconds, run.TaskId, run.AgentId, run.Host, run.FrameworkId, run.Message,
            run.OutcomeUnknown, view.Line, view.HadOtherCmd);
    }

    private static JobLine ReadLine(JsonFields line)
    {
        var number = line.Integer("number", 0, IndexSet.MaxIndex);
        var text = line.RequiredText("text");
        line.Check(line.Has("number"), "number", "is required");
        line.Check(
            Encoding.UTF8.GetByteCount(text) <= MaxLineBytes, "text", $"may have at most {MaxLineBytes} bytes: put it into a script");
        return new(number ?? 0, text);
    }

    private static ImmutableArray<EnvironmentVariable> ReadVariables(JsonFields fields)
    {
        var pairs = fields.Map("env");
        foreach (var (name, _) in pairs)
        {
            fields.Check(!name.Contains('='), $"env/{name}", "must not have = in its name");
            fields.Check(!name.StartsWith("MESOS_", StringComparison.Ordinal), $"env/{name}", "is set by the cluster: use another name");
        }

        var bytes = pairs.Sum(pair => Encoding.UTF8.GetByteCount(pair.Key + pair.Value));
        fields.Check(bytes <= MaxVariableBytes, "env", $"has {bytes} bytes, but a run may have {MaxVariableBytes}: change the job instead");
        return [.. pairs.Select(pair => new EnvironmentVariable(pair.Key, pair.Value))];
    }

    private static ImmutableArray<RunParent> ReadParents(JsonFields fields, string jobId)
    {
        List<RunParent> parents = [];
        foreach (var (index, text) in fields.Texts("after").Index())
        {
            var parts = text.Split('#', 2);
            var id = ServiceIds.Resolve(parts[0], ServiceIds.Parent(ServiceIds.Root + jobId));
            long? run = long.TryParse(parts.ElementAtOrDefault(1), NumberStyles.None, CultureInfo.InvariantCulture, out var n) ? n : null;
            var isValid = ServiceIds.Validate(id) is null && (parts.Length == 1 || run is not null);
            fields.Check(isValid, $"after({index})", $"is '{text}', but must be a job or one of its runs, such as extract or extract#3");
            parents.Add(new(id[1..]) { RunId = run });
        }

        fields.Check(parents.Count <= JobGraph.MaxParents, "after", $"may name at most {JobGraph.MaxParents} runs");
        return [.. parents.Distinct()];
    }
}
