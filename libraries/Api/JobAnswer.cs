using System.Text.Json.Serialization;

namespace MesosOrleans.Api;

/// <summary>The answer of <c>/v2/jobs/ID</c>.</summary>
internal sealed record JobAnswer(
    string Id, string? Cron, string TimeZone, bool Enabled, string Overlap, string Missed, double StartingDeadlineSeconds,
    double? TimeLimitSeconds, int Retries, double RetryDelaySeconds, int HistoryLimit, DateTimeOffset Version, DateTimeOffset? NextRunAt,
    bool Deleting, string? Failure, long SuccessCount, DateTimeOffset? LastSuccessAt, long FailureCount, DateTimeOffset? LastFailureAt,
    [property: JsonRequired] RunAnswer[] ActiveRuns, RunAnswer[] History, SchedulePreview? Preview = null) : TemplateAnswer
{
    public string? Array { get; init; }

    public int? Parallelism { get; init; }

    public int? Lines { get; init; }

    public string[]? After { get; init; }

    public string? WebhookProblem { get; init; }
}

/// <summary>How the silo has read a schedule. Only the answer to a new definition has this.</summary>
internal sealed record SchedulePreview(string Words, DateTimeOffset[] Next, bool HasSeconds);

internal sealed record JobList([property: JsonRequired] JobAnswer[] Jobs);

internal sealed record RunAnswer(
    long Id, string JobId, [property: JsonRequired] string State, bool Manual, int Attempts, DateTimeOffset PlannedAt,
    DateTimeOffset? LaunchedAt, DateTimeOffset? EndedAt, DateTimeOffset? RetryAt, string? TaskId, string? AgentId, string? Host,
    string? Message, bool OutcomeUnknown)
{
    public ArrayAnswer? Array { get; init; }

    public ParentAnswer[]? After { get; init; }

    /// <summary>In words, the runs that have to end first.</summary>
    public string? WaitsFor { get; init; }

    public Dictionary<string, string>? Env { get; init; }

    public int? Preemptions { get; init; }

    public string? FrameworkId { get; init; }
}

internal sealed record RunList([property: JsonRequired] RunAnswer[] Runs);

/// <summary>Of a run that has ended, the waiting indices never ran.</summary>
internal sealed record ArrayAnswer(int Total, int Waiting, int Running, int Succeeded, int Failed, int Stopped);

/// <summary><c>RunId</c> is null until that job gets its next run, and <c>Outcome</c> until that run ends.</summary>
internal sealed record ParentAnswer(string JobId, long? RunId, string? Outcome);

internal sealed record IndexAnswer(
    int Index, [property: JsonRequired] string State, int Attempts, double? Seconds, string? TaskId, string? AgentId, string? Host,
    string? FrameworkId, string? Message, bool OutcomeUnknown, string? Line, bool HadOtherCmd = false);

/// <summary><c>Next</c> is the <c>from</c> of the next page, or null after the last. <c>Cmd</c> is the command of this run.</summary>
internal sealed record IndexList([property: JsonRequired] IndexAnswer[] Indices, int? Next, string? Cmd = null);
