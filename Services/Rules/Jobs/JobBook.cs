using System.Collections.Immutable;
using MesosOrleans.Protocol;
using MesosOrleans.Registrar;
using MesosOrleans.Slaves;

namespace MesosOrleans.Services.Jobs;

/// <summary>
/// All jobs, as a workload of the scheduler. A run starts once because it is stored together with the schedule's next time, and its task
/// ID is stored before the launch. After a failover, reconciliation tells whether that launch arrived.
/// </summary>
internal sealed class JobBook : IWorkload
{
    public static readonly RecordKind<Job> Kind = new("job");

    /// <summary>How long a job's timers wait for reconciliation. Its agent may never return.</summary>
    private static readonly TimeSpan ReconcileTimeout = TimeSpan.FromMinutes(1);

    /// <summary>How long the scheduler tries to inspect the agent of a missing task before it calls the outcome unknown.</summary>
    private static readonly TimeSpan InspectionTimeout = TimeSpan.FromSeconds(15);

    private readonly IServiceAccess _access;
    private readonly Recovery _recovery;
    private readonly SharedCapacity _capacity;
    private readonly Dictionary<string, (TaskStatus Status, DateTimeOffset Since)> _missing = [];
    private readonly HashSet<string> _unreachable = [];
    private readonly SortedDictionary<string, Job> _jobs = new(StringComparer.Ordinal);
    private readonly Dictionary<string, string> _jobOfTask = [];
    private readonly Dictionary<string, DateTimeOffset> _wakes = [];
    private readonly HashSet<string> _launchable = [];

    /// <summary>Stored tasks that may have ended during the outage. Until that is known, they must not time out or skip a run.</summary>
    private readonly HashSet<string> _unconfirmed;

    private DateTimeOffset? _confirmBy;

    public JobBook(IStoredRecords records, IServiceAccess access, Recovery recovery, SharedCapacity capacity)
    {
        (_access, _recovery, _capacity) = (access, recovery, capacity);
        foreach (var job in records.All(Kind).Values)
        {
            Index(job);
        }

        _unconfirmed = [.. _jobOfTask.Keys];
    }

    public UseRules? Uses { get; init; }

    public TaskSetups? Setups { get; init; }

    public IEnumerable<JobDefinition> Definitions => _jobs.Values.Where(job => !job.Deleting).Select(job => job.Definition);

    public IEnumerable<string> Roles => _jobs.Values.Select(job => job.Definition.Task.Role);

    public IEnumerable<string> WantedRoles => _launchable.Select(id => _jobs[id].Definition.Task.Role);

    public IEnumerable<(TaskId Task, SlaveId Agent)> Tasks =>
        _jobs.Values.SelectMany(Launched).Select(run => (new TaskId(run.TaskId!), new SlaveId(run.AgentId!)));

    public DateTimeOffset? NextWake => _recovery.ExclusiveHold is null ? _wakes.Min(wake => (DateTimeOffset?)wake.Value) : null;

    public IEnumerable<string> AgentsToInspect => _missing.Values.Select(one => one.Status.SlaveId?.Value).OfType<string>();

    public IEnumerable<string> UnreachableAgents => _unreachable.SelectMany(id => Launched(_jobs[id])).Select(run => run.AgentId!);

    public ImmutableArray<Job> Read(string? id) =>
        id is null ? [.. _jobs.Values.Select(Shown)] : _jobs.TryGetValue(id, out var job) ? [Shown(job)] : [];

    public Job? Find(string id) => _jobs.GetValueOrDefault(id);

    /// <summary>Checks the jobs that come with a change of services, which may be the ones that they use and mount.</summary>
    public ServiceResult? Refusal(ServiceChange beside, DateTimeOffset now)
    {
        List<(string, IEnumerable<Holding>)> holdings = [];
        foreach (var change in beside.Jobs.Select(job => job with { Principal = beside.Principal }))
        {
            var stored = Find(change.Id);
            JobResult result = null!;
            var error = RuleFailure.Catch(() => result = Decide(change, stored, now, isBesideServices: true));
            if (error is not null) return Refusals.Invalid("/jobs", error);
            if (result.Job is not { } job) return Refusals.Of(result.Refusal!.Value, result.Message!) with { Path = "/jobs" };

            if (!ReferenceEquals(job, stored)) holdings.Add((Holding.KeyOfJob(change.Id), Holding.Of(job.Definition)));
        }

        return holdings.Count > 1 && _capacity.Refusal(beside.Principal, holdings) is { } full ? Refusals.Invalid("/jobs", full) : null;
    }

    /// <summary>The change must have passed <see cref="Refusal"/> in this turn.</summary>
    public void Put(ServiceChange beside, Turn turn)
    {
        foreach (var change in beside.Jobs)
        {
            var stored = Find(change.Id);
            var next = change.Definition! with { Principal = beside.Principal };
            var isSame = stored is { Failure: null } && DefinitionComparer.HasSameConfig(stored.Definition, next);
            if (!isSame) Store(JobRules.Put(stored, next, turn.Now), turn);
        }
    }

    public JobRun StartRun(string id, Turn turn)
    {
        Store(JobRules.Start(_jobs[id], turn.Now, manual: true, turn.Now), turn);
        return _jobs[id].Active[^1];
    }

    public void StopIfWaiting(string id, long runId, string reason, Turn turn)
    {
        if (Find(id) is { } job && job.Active.FirstOrDefault(run => run.Id == runId) is { State: JobRunState.Waiting } waiting)
        {
            Store(JobRules.WithRun(job, RunRules.Stop(waiting, reason, turn.Now)), turn);
        }
    }

    public void SetOwesRun(string id, bool owes, Turn turn)
    {
        if (Find(id) is { } job && job.OwesRun != owes) Store(job with { OwesRun = owes }, turn);
    }

    public void Restored(Turn turn) => _jobs.Values.ToList().ForEach(job => Apply(job, () => RunAdoption.Restored(job, turn.Now), turn));

    /// <summary>Call this when the book is loaded. The scheduler starts anew whenever it sees the clock go back.</summary>
    public void CorrectTimes(Turn turn)
    {
        foreach (var job in _jobs.Values.ToList())
        {
            Job? repaired = null;
            RuleFailure.Catch(() => repaired = ClockCorrection.Repair(job, turn.Now));
            if (repaired is not null) Store(repaired, turn);
        }
    }

    public void Adopt(TaskSummary task, SlaveView agent, Turn turn)
    {
        if (RunAdoption.Adopt(task, agent, id => _jobs.GetValueOrDefault(id), turn.Now) is { } job)
        {
            Store(job, turn);
        }
    }

    /// <summary>Settles the tasks that their agents do not know. A failover meanwhile finds them again by reconciliation.</summary>
    public void Observe(AgentFacts facts, string? framework, TimeSpan agentTimeout, Turn turn)
    {
        foreach (var (task, (status, since)) in _missing.Where(pair => pair.Value.Since <= facts.AskedAt).ToList())
        {
            var agent = facts.Inspected.FirstOrDefault(view => view.Info.Id == status.SlaveId);
            if ((agent is not null || turn.Now > since + InspectionTimeout) && _missing.Remove(task) && RunOf(task) is var (job, run))
            {
                var isSafe = RunRules.IsMissing(run, status) && agent is not null
                    && RunRules.NeverArrived(run, agent, framework, agentTimeout, since);
                Apply(job, () => JobRules.WithRun(
                    job, isSafe ? RunRules.Relaunch(run) : RunRules.Update(job.Definition, run, status, since)), turn);
            }
        }
    }

    public JobResult Change(JobChange change, Turn turn)
    {
        JobResult result = null!;
        if (RuleFailure.Catch(() => result = Decide(change, _jobs.GetValueOrDefault(change.Id), turn.Now)) is { } reason)
        {
            return JobResult.Refused(ServiceRefusal.Invalid, reason);
        }

        if (result.Job is { } job && !ReferenceEquals(job, _jobs.GetValueOrDefault(change.Id)))
        {
            Store(job, turn);
        }

        return result;
    }

    public bool Update(TaskStatus status, Turn turn)
    {
        if (RunOf(status.TaskId.Value) is not var (job, run))
        {
            return false;
        }

        if (RunRules.IsMissing(run, status))
        {
            _missing.TryAdd(status.TaskId.Value, (status, turn.Now));
            return true;
        }

        var changed = run;
        if (RuleFailure.Catch(() => changed = RunRules.Update(job.Definition, run, status, turn.Now)) is { } reason)
        {
            (job, changed) = (job with { Failure = reason }, RunRules.End(run with { Message = reason }, JobRunState.Failed, turn.Now));
        }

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
        FairQueue<string> waiting = new();
        foreach (var job in _launchable.Select(id => _jobs[id]).OrderBy(job => JobRules.NextToLaunch(job)!.PlannedAt))
        {
            waiting.Enqueue(job.Definition.Principal ?? "", job.Definition.Id);
        }

        while (_recovery.ExclusiveHold is null && waiting.Count > 0)
        {
            var id = waiting.Dequeue();
            if (!turn.JobLaunches.TryRun(_jobs[id].Definition.Principal, () => TryLaunch(id)))
            {
                turn.Revive = true;
            }
        }

        void TryLaunch(string id)
        {
            if (RuleFailure.Catch(() => Launch(id, offer, turn)) is { } reason)
            {
                Store(_jobs[id] with { Failure = reason }, turn);
            }
        }
    }

    public void Advance(Turn turn)
    {
        if (_recovery.ExclusiveHold is not null)
        {
            return;
        }

        _confirmBy ??= turn.Now + ReconcileTimeout;
        foreach (var (id, _) in _wakes.Where(wake => wake.Value <= turn.Now).OrderBy(wake => wake.Value).ToList())
        {
            if (turn.Now < _confirmBy && Launched(_jobs[id]).Any(run => _unconfirmed.Contains(run.TaskId!)))
            {
                _wakes[id] = _confirmBy.Value;
            }
            else
            {
                var job = _jobs[id];
                turn.JobTimers.TryRun(
                    job.Definition.Principal, () => Apply(job, () => JobRules.Advance(job with { Failure = null }, turn.Now), turn));
            }
        }
    }

    private static IEnumerable<JobRun> Launched(Job? job) => job?.Active.Where(run => run.HasTask) ?? [];

    private Job Shown(Job job) => job with
    {
        HoldReason = _recovery.ExclusiveHold,
        Home = HomeOf(job),
        Failure = job.Definition.IsRecovered ? RecoveredDefinitions.Advice : job.Failure,
    };

    private VolumeHome? HomeOf(Job job) => Setups?.Volumes.HomeOf(Work.Of(job.Definition));

    private (Job Job, JobRun Run)? RunOf(string task) =>
        _jobOfTask.TryGetValue(task, out var id) ? (_jobs[id], Launched(_jobs[id]).First(run => run.TaskId == task)) : null;

    /// <summary>One bad definition stops only itself (invariant 12).</summary>
    private void Apply(Job job, Func<Job> rule, Turn turn) =>
        Store(RuleFailure.Catch(() => job = rule()) is { } reason ? job with { Failure = reason } : job, turn);

    private void Launch(string id, OfferPool offer, Turn turn)
    {
        var end = turn.Bytes + TurnBudget.MaxBytes;
        while (turn.Bytes < end && _jobs[id] is var job && JobRules.NextToLaunch(job) is { } run
            && FitRule.CheckHome(HomeOf(job), offer.AgentId) is null
            && OfferMatcher.Match(WorkNeeds.OfRun(job.Definition, job.Active), offer) is { } placement)
        {
            var launched = RunRules.Launch(job.Definition, run, offer.Offer, turn.Now);
            EnvironmentVariable[] variables =
            [
                new("MESOS_JOB_ID", id), new("MESOS_JOB_RUN_ID", $"{run.Id}"), new("MESOS_JOB_ATTEMPT", $"{launched.Attempts}"),
                new("MESOS_JOB_PLANNED_AT", $"{run.PlannedAt.UtcDateTime:s}Z"),
            ];
            var name = string.Join('.', Enumerable.Reverse(id.Split('/')));
            var task = TaskBuilder.Build(job.Definition.Task, placement, new(launched.TaskId!), name, _access.DefaultUser, variables);
            offer.Launch(Setups?.AddTo(task, Work.Of(job.Definition), placement) ?? task);
            Store(JobRules.WithRun(job, launched), turn);
        }
    }

    private JobResult Decide(JobChange change, Job? job, DateTimeOffset now, bool isBesideServices = false)
    {
        if (job is null && change.Action != JobAction.Put)
        {
            return JobResult.Refused(ServiceRefusal.NotFound, $"Job '{change.Id}' does not exist");
        }

        var launched = change.Action == JobAction.StartRun ? job!.Definition : change.Definition;
        var launchError = launched is null ? null : _access.LaunchError(launched.Task);
        var storedDenial = job is null ? null : _access.RefusalForStored(change.Principal, job.Definition.Task, hasVolumes: false);
        if ((storedDenial ?? Denial(change.Definition) ?? launchError) is { } denial)
        {
            return JobResult.Refused(ServiceRefusal.Forbidden, denial);
        }

        return change.Action switch
        {
            _ when change.ExpectedVersion != job?.Definition.Version =>
                JobResult.Refused(ServiceRefusal.Stale, $"Job '{change.Id}' has just been changed: check it and try again"),
            JobAction.Delete => new(job!.Deleting ? job : JobRules.Delete(job, now)),
            _ when job is { Deleting: true } =>
                JobResult.Refused(ServiceRefusal.Locked, $"Job '{change.Id}' is being removed: wait until its runs have ended"),
            JobAction.StartRun when job!.Definition.IsRecovered => JobResult.Refused(ServiceRefusal.Locked, RecoveredDefinitions.Advice),
            JobAction.Put when !isBesideServices && FindUnknown(change, job) is { } unknown =>
                JobResult.Refused(ServiceRefusal.Invalid, unknown),
            JobAction.Put => Put(job, change.Definition! with { Principal = change.Principal }, now),
            JobAction.StartRun => JobRules.BlockingRun(job!) is { } active
                ? JobResult.Refused(ServiceRefusal.Locked, $"Run {active.Id} of job '{change.Id}' is still active: wait for it or stop it")
                : new(JobRules.Start(job!, now, manual: true, now)),
            _ => job!.Active.FirstOrDefault(run => run.Id == change.RunId) is { } found
                ? new(found.State == JobRunState.Stopping ? job
                    : JobRules.WithRun(job, RunRules.Stop(found, $"Stopped by {change.Principal ?? "request"}", now)))
                : JobResult.Refused(ServiceRefusal.NotFound, $"Job '{change.Id}' has no active run {change.RunId}"),
        };

        string? Denial(JobDefinition? definition) =>
            definition is null ? null : _access.Refusal(change.Principal, definition.Task, hasVolumes: false);
    }

    /// <summary>Says which service or volume the job names in vain.</summary>
    private string? FindUnknown(JobChange change, Job? job) =>
        Uses?.Validate(change.Principal, change.Id, change.Definition!.Task, job?.Definition.Task)
        ?? Setups?.Volumes.Validate(Work.Of(change.Definition!));

    /// <summary>A principal that has used its share can still pause a job.</summary>
    private JobResult Put(Job? job, JobDefinition next, DateTimeOffset now)
    {
        var isSame = job is not null && DefinitionComparer.HasSameConfig(job.Definition with { Enabled = next.Enabled }, next);
        return isSame && job!.Failure is null && job.Definition.Enabled == next.Enabled ? new(job)
            : !isSame && _capacity.Refusal(next.Principal, [(Holding.KeyOfJob(next.Id), Holding.Of(next))]) is { } full
                ? JobResult.Refused(ServiceRefusal.Invalid, full)
                : new(JobRules.Put(job, next, now));
    }

    private void Store(Job job, Turn turn)
    {
        var id = job.Definition.Id;
        turn.Kills.AddRange(Stopping(job).Except(Stopping(_jobs.GetValueOrDefault(id))));
        foreach (var run in Launched(job).Where(run => run.State == JobRunState.Stopping))
            turn.KillReasons[new(run.TaskId!)] = $"by the scheduler: {run.Message}";
        Index(job, turn.Now);
        job = _jobs[id];
        turn.Revive |= _launchable.Contains(id);
        // After a restore, a removed job stays until its unknown runs have been found.
        if (job is { Deleting: true, Active: [] } && _recovery.ExclusiveHold is null)
        {
            _jobs.Remove(id);
            _wakes.Remove(id);
            _capacity.Set(Holding.KeyOfJob(id), []);
            turn.Delete(Kind, id);
        }
        else
        {
            turn.Put(Kind, id, job);
            turn.Bytes += DefinitionSizes.Of(job.Definition) + ((job.Active.Length + job.History.Length) * DefinitionSizes.PerTask);
        }

        static IEnumerable<TaskId> Stopping(Job? job) =>
            Launched(job).Where(run => run.State == JobRunState.Stopping).Select(run => new TaskId(run.TaskId!));
    }

    private void Index(Job job, DateTimeOffset now = default)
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

        if (!ReferenceEquals(job.Definition, _jobs.GetValueOrDefault(id)?.Definition))
        {
            _capacity.Set(Holding.KeyOfJob(id), Holding.Of(job.Definition));
        }

        DateTimeOffset? wake = null;
        var failure = job.Failure ?? RuleFailure.Catch(() => wake = job is { Deleting: true, Active: [] } ? now : JobRules.NextWake(job));
        _jobs[id] = failure == job.Failure ? job : job with { Failure = failure };
        _ = failure is null && JobRules.NextToLaunch(job) is not null ? _launchable.Add(id) : _launchable.Remove(id);
        _ = job.Active.Any(run => run.State == JobRunState.Unreachable) ? _unreachable.Add(id) : _unreachable.Remove(id);
        _wakes.Remove(id);
        if ((failure is null ? wake : now + RuleFailure.RetryPause) is { } at)
        {
            _wakes[id] = at;
        }
    }
}
