using MesosOrleans.Services.Definitions;

namespace MesosOrleans.Services.Jobs;

/// <summary>Checks the rights and the content of users' requests about jobs, and says what each job becomes.</summary>
internal sealed class JobRequests(JobBook book, JobGraph graph, SchedulerState state)
{
    private readonly RunRequests _runs = new(book.Find, graph, book.Arrays);
    private readonly RunStorage _storage = new(state.Capacity);

    /// <summary>Checks the jobs that come with a change of services, which may be the ones that they use and mount.</summary>
    public ServiceResult? Refusal(ServiceChange beside, Turn turn)
    {
        List<(Job?, JobDefinition)> changed = [];
        var given = beside.Jobs.ToDictionary(job => job.Id, job => job.Definition! with { Principal = beside.Principal });
        foreach (var change in beside.Jobs.Select(job => job with { Principal = beside.Principal }))
        {
            JobResult result = null!;
            var error = RuleFailure.Catch(() => result = Decide(change, turn, given));
            if (error is not null) return Refusals.Invalid("/jobs", error);
            if (result.Job is not { } job) return Refusals.Of(result.Refusal!.Value, result.Message!) with { Path = "/jobs" };

            if (!ReferenceEquals(job, book.Find(change.Id))) changed.Add((book.Find(change.Id), job.Definition));
        }

        var full = changed.Count > 1 ? _storage.Refusal(beside.Principal, changed) : null;
        return full is null ? null : Refusals.Of(ServiceRefusal.Full, full);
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
        if (FindDenial(change, job, starts ? job!.Definition : change.Definition) is { } denial)
        {
            return JobResult.Refused(ServiceRefusal.Forbidden, denial);
        }

        if (change.Definition is { } next && state.Grants.Refusal(change.Principal, job?.Definition, next) is { } lack)
        {
            return JobResult.Refused(ServiceRefusal.NotGranted, lack);
        }

        return change.Action switch
        {
            _ when change.ExpectedVersion != job?.Definition.Version =>
                JobResult.Refused(ServiceRefusal.Stale, $"Job '{change.Id}' has just been changed: check it and try again"),
            JobAction.Delete => new(job!.Deleting ? job : JobRules.Delete(job, turn.Now)),
            _ when job is { Deleting: true } =>
                JobResult.Refused(ServiceRefusal.Locked, $"Job '{change.Id}' is being removed: wait until its runs have ended"),
            _ when starts && job!.Definition.IsRecovered => JobResult.Refused(ServiceRefusal.Locked, RecoveredDefinitions.Advice),
            JobAction.Put => StartIfAsked(Put(job, change, turn.Now, beside), change, turn.Now),
            JobAction.StartRun => Start(job!, change, turn.Now),
            JobAction.RetryRun => Admit(_runs.Retry(job!, change), change.RunId),
            JobAction.AddLines => book.Arrays.Lines.Add(job!.Definition, change, turn) ?? new(job),
            _ => RunRequests.Stop(job!, change, turn.Now),
        };
    }

    /// <summary>The caller needs the rights to the stored and the new definition, and what it launches must be able to run.</summary>
    private string? FindDenial(JobChange change, Job? job, JobDefinition? launched)
    {
        var access = state.Access;
        if (job is not null && access.RefusalForStored(change.Principal, job.Definition.Task, hasVolumes: false) is { } stored)
            return stored;
        if (change.Definition is { } next && access.Refusal(change.Principal, next.Task, hasVolumes: false) is { } given) return given;
        if (job is null && access.NameRefusal(change.Principal, ServiceIds.Root + change.Id, change.Definition!.Task) is { } taken)
            return taken;

        return launched is null ? null : access.LaunchError(launched.Task);
    }

    private JobResult StartIfAsked(JobResult put, JobChange change, DateTimeOffset now) =>
        change.StartsRun && put.Job is { } job ? Start(job, change, now) : put;

    /// <summary>Says which service or volume the job names in vain.</summary>
    private string? FindUnknown(JobDefinition next, Job? job) =>
        state.Uses.Validate(next.Principal, next.Id, next.Task, job?.Definition.Task) ?? state.Setups.Volumes.Validate(Work.Of(next));

    private string? ValidateLines(JobDefinition next, Job? job) =>
        book.Arrays.Lines.CountOf(next.Id) > 0 && next.Lines != job!.Definition.Lines
            ? $"Job '{next.Id}' has the {job.Definition.Lines} lines of a batch, which cannot change: remove the job, or use another name"
            : null;

    /// <summary>A principal that has used its share can still pause a job.</summary>
    private JobResult Put(Job? job, JobChange change, DateTimeOffset now, Dictionary<string, JobDefinition>? beside)
    {
        var next = change.Definition! with { Principal = change.Principal };
        var unknown = beside is null ? FindUnknown(next, job) : null;
        if ((unknown ?? ValidateLines(next, job) ?? graph.Validate(next, next.After, beside ?? [])) is { } error)
        {
            return JobResult.Refused(ServiceRefusal.Invalid, error);
        }

        var isSame = job is not null && DefinitionComparer.HasSameConfig(job.Definition with { Enabled = next.Enabled }, next);
        if (isSame && job!.Failure is null && job.Definition.Enabled == next.Enabled) return new(job);

        if (!isSame && JobLines.SizeError(next, StoredSizes.OfBatch(next.Lines)) is { } tooLarge)
        {
            return JobResult.Refused(ServiceRefusal.Invalid, tooLarge);
        }

        var changed = JobRules.Put(job, next, now);
        if (change.IsSwitch) changed = changed with { IsPausedByHand = !next.Enabled };

        var full = isSame ? null : _storage.Refusal(next.Principal, [(job, changed.Definition)]);
        return full is null ? new(changed) : JobResult.Refused(ServiceRefusal.Full, full);
    }

    private JobResult Start(Job job, JobChange change, DateTimeOffset now) => Admit(_runs.Start(job, change, now), job.LastRunId + 1);

    private JobResult Admit(JobResult result, long runId)
    {
        if (result.Job?.FindRun(runId) is not { } run) return result;

        var full = _storage.Refusal(result.Job, run) ?? book.Arrays.Refusal(result.Job, run);
        return full is null ? result : JobResult.Refused(ServiceRefusal.Full, full);
    }
}
