using System.Text.Json.Serialization;

namespace MesosOrleans.Api;

/// <summary>The answer of <c>/v2/jobs/ID</c>.</summary>
internal sealed record JobAnswer(
    string Id, string? Cron, string TimeZone, bool Enabled, string Overlap, string Missed, double StartingDeadlineSeconds,
    double? TimeLimitSeconds, int Retries, double RetryDelaySeconds, int HistoryLimit, DateTimeOffset Version, DateTimeOffset? NextRunAt,
    bool Deleting, string? Failure, long SuccessCount, DateTimeOffset? LastSuccessAt, long FailureCount, DateTimeOffset? LastFailureAt,
    [property: JsonRequired] RunAnswer[] ActiveRuns, RunAnswer[] History, SchedulePreview? Preview = null) : TemplateAnswer;

/// <summary>How the silo has read a schedule. Only the answer to a new definition has this.</summary>
internal sealed record SchedulePreview(string Words, DateTimeOffset[] Next, bool HasSeconds);

internal sealed record JobList([property: JsonRequired] JobAnswer[] Jobs);

internal sealed record RunAnswer(
    long Id, string JobId, [property: JsonRequired] string State, bool Manual, int Attempts, DateTimeOffset PlannedAt,
    DateTimeOffset? LaunchedAt, DateTimeOffset? EndedAt, DateTimeOffset? RetryAt, string? TaskId, string? AgentId, string? Host,
    string? Message, bool OutcomeUnknown);

internal sealed record RunList([property: JsonRequired] RunAnswer[] Runs);
