namespace MesosOrleans.Services.Jobs;

/// <summary>A run that another one waits for. The outcome is copied here, because the parent's history may forget it.</summary>
[GenerateSerializer, Immutable, Alias("mesos.RunParent")]
internal sealed record RunParent([property: Id(0)] string JobId)
{
    /// <summary>Null until the parent job gets its next run.</summary>
    [Id(1)]
    public long? RunId { get; init; }

    /// <summary>Tells the run from one of a removed job with the same name.</summary>
    [Id(2)]
    public DateTimeOffset PlannedAt { get; init; }

    /// <inheritdoc cref="JobRun.Origin"/>
    [Id(3)]
    public string? Origin { get; init; }

    /// <summary>Null until the run has ended.</summary>
    [Id(4)]
    public JobRunState? Outcome { get; init; }

    [Id(5)]
    public string? Message { get; init; }

    /// <summary>The run was itself skipped for a parent, so its message already names the first failure.</summary>
    [Id(6)]
    public bool WasBlocked { get; init; }

    public bool IsOpen => RunId is null && Outcome is null;

    public bool Is(string jobId, JobRun run) => JobId == jobId && RunId == run.Id && PlannedAt == run.PlannedAt;
}
