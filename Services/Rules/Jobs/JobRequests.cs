namespace MesosOrleans.Services.Jobs;

/// <summary>Checks the rights and the content of users' requests about jobs, and says what each job becomes.</summary>
internal sealed class JobRequests(JobBook book, JobGraph graph, IServiceAccess access, SharedCapacity capacity)
{
    private readonly RunRequests _runs = new(book.Find, graph, book.Arrays);
    private readonly RunStorage _storage = new(capacity);

    /// <summary>Checks the jobs that come with a change of services, which may be the ones that they use and mount.</summary>
    public ServiceResult? Refusal(ServiceChange beside, Turn turn)
    {
        List<(string, IEnumerable<Holding>)> holdings = [];
        var given = beside.Jobs.ToDictionary(job => job.Id, job => job.Definition! with { Principal = beside.Principal });
        foreach (var change in beside.Jobs.Select(job => job with { Principal = beside.Principal }))
        {
            JobResult result = null!;
            var error = RuleFailure.Catch(() => result = Decide(change, turn, given));
            if (error is not null) return Refusals.Invalid("/jobs", error);
            if (result.Job is not { } job) return Refusals.Of(result.Refusal!.Value, result.Message!) with { Path = "/jobs" };

            if (!ReferenceEquals(job, book.Find(change.Id))) holdings.Add((Holding.KeyOfJob(change.Id), RunStorage.HoldingsOf(job)));
        }

        return holdings.Count > 1 && capacity.Refusal(beside.Principal, holdings) is { } full ? Refusals.Invalid("/jobs", full) : null;
    }

    /// <summary>The caller stores the job of the result. Lines are stored here, because they are no part of it.</summary>
    /// <param name="change">The request.</param>
    /// <param name="turn">The turn.</param>
    /// <param name="beside">The jobs of a change of services, if this is one of them.</param>
    public JobResult Decide(JobChange change, Turn turn, Dictionary<string, JobDefinition>? beside = null)
    {
        var job = book.Find(change.Id);
        if (job is null && change.Action != JobAction.Put)
        {
            return JobResult.Refused(ServiceRefusal.NotFound, $"Job '{change.Id}' does not exist");
        }

        var starts = change.Action is JobAction.StartRun or JobAction.RetryRun;
        var launched = starts ? job!.Definition : change.Definition;
        var launchError = launched is null ? null : access.LaunchError(launched.Task);
        var storedDenial = job is null ? null : access.RefusalForStored(change.Principal, job.Definition.Task, hasVolumes: false);
        if ((storedDenial ?? Denial(change.Definition) ?? launchError) is { } denial)
        {
            return JobResult.Refused(ServiceRefusal.Forbidden, denial);
        }

        return change.Action switch
        {
            _ when change.ExpectedVersion != job?.Definition.Version =>
                JobResult.Refused(ServiceRefusal.Stale, $"Job '{change.Id}' has just been changed: check it and try again"),
            JobAction.Delete => new(job!.Deleting ? job : JobRules.Delete(job, turn.Now)),
            _ when job is { Deleting: true } =>
                JobResult.Refused(ServiceRefusal.Locked, $"Job '{change.Id}' is being removed: wait until its runs have ended"),
            _ when starts && job!.Definition.IsRecovered => JobResult.Refused(ServiceRefusal.Locked, RecoveredDefinitions.Advice),
            JobAction.Put => Put(job, change.Definition! with { Principal = change.Principal }, turn.Now, beside),
            JobAction.StartRun => Start(job!, change, turn.Now),
            JobAction.RetryRun => _runs.Retry(job!, change),
            JobAction.AddLines => book.Arrays.Lines.Add(job!.Definition, change.Lines, turn) is { } error
                ? JobResult.Refused(ServiceRefusal.Invalid, error)
                : new(job),
            _ => RunRequests.Stop(job!, change, turn.Now),
        };

        string? Denial(JobDefinition? definition) => definition is null
            ? null
            : access.Refusal(change.Principal, definition.Task, hasVolumes: false)
                ?? book.Grants?.Refusal(change.Principal, job?.Definition, definition);
    }

    /// <summary>Says which service or volume the job names in vain.</summary>
    private string? FindUnknown(JobDefinition next, Job? job) =>
        book.Uses?.Validate(next.Principal, next.Id, next.Task, job?.Definition.Task) ?? book.Setups?.Volumes.Validate(Work.Of(next));

    private string? ValidateLines(JobDefinition next, Job? job) =>
        book.Arrays.Lines.CountOf(next.Id) > 0 && next.Lines != job!.Definition.Lines
            ? $"Job '{next.Id}' has the {job.Definition.Lines} lines of a batch, which cannot change: remove the job, or use another name"
            : null;

    /// <summary>A principal that has used its share can still pause a job.</summary>
    private JobResult Put(Job? job, JobDefinition next, DateTimeOffset now, Dictionary<string, JobDefinition>? beside)
    {
        var unknown = beside is null ? FindUnknown(next, job) : null;
        if ((unknown ?? ValidateLines(next, job) ?? graph.Validate(next, next.After, beside ?? [])) is { } error)
        {
            return JobResult.Refused(ServiceRefusal.Invalid, error);
        }

        var isSame = job is not null && DefinitionComparer.HasSameConfig(job.Definition with { Enabled = next.Enabled }, next);
        if (isSame && job!.Failure is null && job.Definition.Enabled == next.Enabled) return new(job);

        var changed = JobRules.Put(job, next, now);
        return !isSame && _storage.Refusal(changed) is { } full ? JobResult.Refused(ServiceRefusal.Invalid, full) : new(changed);
    }

    /// <summary>The history gives way to a new run.</summary>
    private JobResult Start(Job job, JobChange change, DateTimeOffset now)
    {
        var result = _runs.Start(job, change, now);
        if (result.Job is not { } started || change is { Variables: [], After: [] }) return result;

        return _storage.Refusal(_storage.Trim(started)) is { } full ? JobResult.Refused(ServiceRefusal.Invalid, full) : result;
    }
}
