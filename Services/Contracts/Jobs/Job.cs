using System.Collections.Immutable;
using MesosOrleans.Values;

namespace MesosOrleans.Services.Jobs;

/// <summary>A job with its runs. It is stored as one record, so a new run and the advance of the schedule are one write.</summary>
[GenerateSerializer, Immutable, Alias("mesos.Job")]
internal sealed record Job
{
    [Id(0)]
    public required JobDefinition Definition { get; init; }

    /// <summary>Null without a schedule, and while it is paused.</summary>
    [Id(1)]
    public DateTimeOffset? NextRunAt { get; init; }

    /// <summary>The runs that have not ended, oldest first.</summary>
    [Id(2)]
    public ImmutableArray<JobRun> Active { get => field.IsDefault ? [] : field; init; }

    /// <summary>The runs that have ended, latest end first.</summary>
    [Id(3)]
    public ImmutableArray<JobRun> History { get => field.IsDefault ? [] : field; init; }

    [Id(4)]
    public long LastRunId { get; init; }

    [Id(5)]
    public long SuccessCount { get; init; }

    [Id(6)]
    public long FailureCount { get; init; }

    [Id(7)]
    public DateTimeOffset? LastSuccessAt { get; init; }

    [Id(8)]
    public DateTimeOffset? LastFailureAt { get; init; }

    /// <summary>The job disappears when its last run has ended.</summary>
    [Id(9)]
    public bool Deleting { get; init; }

    /// <summary>Why the scheduler cannot work with the definition. The runs that have started go on.</summary>
    [Id(10)]
    public string? Failure { get; init; }

    /// <summary>The time of the last restore. A planned time before it may have run without a record.</summary>
    [Id(11)]
    public DateTimeOffset? RestoredAt { get; init; }

    /// <summary>Why no run can start now. It is set in answers, and not stored.</summary>
    [Id(12)]
    public string? HoldReason { get; init; }

    /// <summary>A deployment has wanted a run that has not succeeded, so applying the same file tries again.</summary>
    [Id(13)]
    public bool OwesRun { get; init; }

    /// <summary>Set in answers for a job with mounts, and not stored.</summary>
    [Id(14)]
    public VolumeHome? Home { get; init; }
}

/// <summary>One run of a job. The task, agent and message are those of its latest attempt.</summary>
[GenerateSerializer, Immutable, Alias("mesos.JobRun")]
internal sealed record JobRun
{
    /// <summary>Counts from 1 within the job.</summary>
    [Id(0)]
    public long Id { get; init; }

    [Id(1)]
    public JobRunState State { get; init; }

    /// <summary>The time that the schedule named, or the time of the request.</summary>
    [Id(2)]
    public DateTimeOffset PlannedAt { get; init; }

    [Id(3)]
    public bool Manual { get; init; }

    /// <summary>The launches that may have started the command.</summary>
    [Id(4)]
    public int Attempts { get; init; }

    /// <summary>All launches, which number the task IDs.</summary>
    [Id(5)]
    public int Launches { get; init; }

    [Id(6)]
    public string? TaskId { get; init; }

    [Id(7)]
    public string? AgentId { get; init; }

    [Id(8)]
    public string? Host { get; init; }

    /// <summary>The agent's attributes, for constraints between active runs.</summary>
    [Id(9)]
    public Attributes Attributes { get; init; } = Attributes.Empty;

    [Id(10)]
    public DateTimeOffset? LaunchedAt { get; init; }

    [Id(11)]
    public DateTimeOffset? EndedAt { get; init; }

    /// <summary>A waiting run takes no offer while this is set.</summary>
    [Id(12)]
    public DateTimeOffset? RetryAt { get; init; }

    [Id(13)]
    public string? Message { get; init; }

    /// <summary>The run is stopping because of the time limit, so it fails and may be retried.</summary>
    [Id(14)]
    public bool TimedOut { get; init; }

    /// <summary>The agent has begun to kill the task, so an exit status of 0 does not mean that the work is done.</summary>
    [Id(15)]
    public bool Interrupted { get; init; }

    /// <summary>Nobody knows whether the command ran, or how it ended.</summary>
    [Id(16)]
    public bool OutcomeUnknown { get; init; }

    /// <summary>The number of the agent's session in which the task was launched.</summary>
    [Id(17)]
    public long? AgentSession { get; init; }

    [Id(18)]
    public string? FrameworkId { get; init; }

    /// <summary>The run is older than a restore. It may have had attempts without a record, so it gets no more.</summary>
    [Id(19)]
    public bool IsRestored { get; init; }

    /// <summary>How many further skipped times share this entry.</summary>
    [Id(20)]
    public long Repeats { get; init; }

    /// <summary>A drain is killing the current attempt.</summary>
    [Id(21)]
    public bool IsEvicted { get; init; }

    /// <summary>The attempts that a drain has ended. They use up no retry.</summary>
    [Id(22)]
    public int Evictions { get; init; }

    /// <summary>The launches that agents have refused for their own trouble. They are no attempts.</summary>
    [Id(23)]
    public int Refusals { get; init; }

    public bool HasTask => State is JobRunState.Starting or JobRunState.Running or JobRunState.Unreachable or JobRunState.Stopping;
}
