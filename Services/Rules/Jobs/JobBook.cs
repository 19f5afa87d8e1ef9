using System.Collections.Immutable;
using MesosOrleans.Protocol;

namespace MesosOrleans.Services.Jobs;

/// <summary>
/// All jobs, as a workload of the scheduler. A run starts once because it is stored together with the schedule's next time, and its task
/// ID is stored before the launch. After a failover, reconciliation tells whether that launch arrived.
/// </summary>
internal sealed class JobBook : IWorkload
{
    public static readonly StoredKind<Job> Kind = new("job");

    /// <summary>How long a job's timers wait for reconciliation. Its agent may never return.</summary>
    private static readonly TimeSpan ReconcileTimeout = TimeSpan.FromMinutes(1);

    private readonly IServiceAccess _access;
    private readonly SortedDictionary<string, Job> _jobs = new(StringComparer.Ordinal);
    private readonly Dictionary<string, string> _jobOfTask = [];
    private readonly Dictionary<string, DateTimeOffset> _wakes = [];
    private readonly HashSet<string> _launchable = [];

    /// <summary>Stored tasks that may have ended during the outage. Until that is known, they must not time out or skip a run.</summary>
    private readonly HashSet<string> _unconfirmed;

    private DateTimeOffset? _confirmBy;

    public JobBook(IStoredRecords records, IServiceAccess access)
    {
        _access = access;
        foreach (var job in records.All(Kind).Values)
        {
            Index(job);
        }

        _unconfirmed = [.. _jobOfTask.Keys];
    }

    public IEnumerable<string> Roles => _jobs.Values.Select(job => job.Definition.Task.Role);

    public IEnumerable<string> WantedRoles => _launchable.Select(id => _jobs[id].Definition.Task.Role);

    public IEnumerable<(TaskId Task, SlaveId Agent)> Tasks =>
        _jobs.Values.SelectMany(Launched).Select(run => (new TaskId(run.TaskId!), new SlaveId(run.AgentId!)));

    public DateTimeOffset? NextWake => _wakes.Min(wake => (DateTimeOffset?)wake.Value);

    public ImmutableArray<Job> Read(string? id) => id is null ? [.. _jobs.Values] : _jobs.TryGetValue(id, out var job) ? [job] : [];

    public JobResult Change(JobChange change, Turn turn)
    {
        var result = Decide(change, _jobs.GetValueOrDefault(change.Id), turn.Now);
        if (result.Job is { } job)
        {
            Store(job, turn);
        }

        return result;
    }

    public bool Update(TaskStatus status, Turn turn)
    {
        if (!_jobOfTask.TryGetValue(status.TaskId.Value, out var id))
        {
            return false;
        }

        var job = _jobs[id];
        var run = Launched(job).First(one => one.TaskId == status.TaskId.Value);
        var changed = RunRules.Update(job.Definition, run, status, turn.Now);
        if (changed.State == JobRunState.Stopping && status.State != TaskState.Killing)
        {
            turn.Kills.Add(status.TaskId);
        }

        if (_unconfirmed.Remove(status.TaskId.Value))
        {
            Index(job);
        }

        if (changed != run)
        {
            Store(JobRules.WithRun(job, changed), turn);
        }

        return true;
    }

    public void Offer(OfferPool offer, Turn turn)
    {
        foreach (var id in _launchable.OrderBy(id => JobRules.NextToLaunch(_jobs[id])!.PlannedAt).ToList())
        {
            while (_jobs[id] is var job && JobRules.NextToLaunch(job) is { } run
                && OfferMatcher.Match(job.Definition.Task, offer, Peers(job), out _) is { } placement)
            {
                var launched = RunRules.Launch(job.Definition, run, offer.Offer, turn.Now);
                EnvironmentVariable[] variables =
                [
                    new("MESOS_JOB_ID", id), new("MESOS_JOB_RUN_ID", $"{run.Id}"), new("MESOS_JOB_ATTEMPT", $"{launched.Attempts}"),
                    new("MESOS_JOB_PLANNED_AT", $"{run.PlannedAt.UtcDateTime:s}Z"),
                ];
                offer.Launch(TaskBuilder.Build(job.Definition.Task, placement, new(launched.TaskId!), id, _access.DefaultUser, variables));
                Store(JobRules.WithRun(job, launched), turn);
            }
        }
    }

    public void Advance(Turn turn)
    {
        _confirmBy ??= turn.Now + ReconcileTimeout;
        foreach (var (id, _) in _wakes.Where(wake => wake.Value <= turn.Now).ToList())
        {
            if (turn.Now < _confirmBy && Launched(_jobs[id]).Any(run => _unconfirmed.Contains(run.TaskId!)))
            {
                _wakes[id] = _confirmBy.Value;
            }
            else
            {
                Store(JobRules.Advance(_jobs[id], turn.Now), turn);
            }
        }
    }

    private static IEnumerable<JobRun> Launched(Job? job) => job?.Active.Where(run => run.HasTask) ?? [];

    private static IEnumerable<AgentPlace> Peers(Job job) => Launched(job).Select(run => new AgentPlace(run.Host!, run.Attributes));

    private JobResult Decide(JobChange change, Job? job, DateTimeOffset now)
    {
        if (job is null && change.Action != JobAction.Put)
        {
            return JobResult.Refused(ServiceRefusal.NotFound, $"Job '{change.Id}' does not exist");
        }

        var launched = change.Action == JobAction.StartRun ? job!.Definition : change.Definition;
        var launchError = launched is null ? null : _access.LaunchError(launched.Task);
        if ((Denial(job?.Definition) ?? Denial(change.Definition) ?? launchError) is { } denial)
        {
            return JobResult.Refused(ServiceRefusal.Forbidden, denial);
        }

        return change.Action switch
        {
            _ when change.ExpectedVersion != job?.Definition.Version =>
                JobResult.Refused(ServiceRefusal.Stale, $"Job '{change.Id}' has just been changed: check it and try again"),
            JobAction.Delete => new(JobRules.Delete(job!, now)),
            _ when job is { Deleting: true } =>
                JobResult.Refused(ServiceRefusal.Locked, $"Job '{change.Id}' is being removed: wait until its runs have ended"),
            JobAction.Put => new(JobRules.Put(job, change.Definition! with { Principal = change.Principal }, now)),
            JobAction.StartRun => JobRules.BlockingRun(job!) is { } active
                ? JobResult.Refused(ServiceRefusal.Locked, $"Run {active.Id} of job '{change.Id}' is still active: wait for it or stop it")
                : new(JobRules.Start(job!, now, manual: true, now)),
            _ => job!.Active.FirstOrDefault(run => run.Id == change.RunId) is { } found
                ? new(JobRules.WithRun(job, RunRules.Stop(found, $"Stopped by {change.Principal ?? "request"}", now)))
                : JobResult.Refused(ServiceRefusal.NotFound, $"Job '{change.Id}' has no active run {change.RunId}"),
        };

        string? Denial(JobDefinition? definition) =>
            definition is null ? null : _access.Refusal(change.Principal, definition.Task, hasVolumes: false);
    }

    private void Store(Job job, Turn turn)
    {
        var id = job.Definition.Id;
        turn.Kills.AddRange(Stopping(job).Except(Stopping(_jobs.GetValueOrDefault(id))));
        Index(job);
        turn.Revive |= _launchable.Contains(id);
        if (job is { Deleting: true, Active: [] })
        {
            _jobs.Remove(id);
            turn.Delete(Kind, id);
        }
        else
        {
            turn.Put(Kind, id, job);
        }

        static IEnumerable<TaskId> Stopping(Job? job) =>
            Launched(job).Where(run => run.State == JobRunState.Stopping).Select(run => new TaskId(run.TaskId!));
    }

    private void Index(Job job)
    {
        var id = job.Definition.Id;
        foreach (var run in Launched(_jobs.GetValueOrDefault(id)))
        {
            _jobOfTask.Remove(run.TaskId!);
        }

        foreach (var run in Launched(job))
        {
            _jobOfTask[run.TaskId!] = id;
        }

        _jobs[id] = job;
        _launchable.Remove(id);
        _wakes.Remove(id);
        if (JobRules.NextToLaunch(job) is not null)
        {
            _launchable.Add(id);
        }

        if (JobRules.NextWake(job) is { } wake)
        {
            _wakes[id] = wake;
        }
    }
}
