using System.Collections.Immutable;
using MesosOrleans.Protocol;
using MesosOrleans.Slaves;

namespace MesosOrleans.Services.Jobs;

/// <summary>A run, or an index of an array, that has a task. <c>Array</c> is null for a run.</summary>
internal sealed record JobAttempt(JobDefinition Definition, JobRun Run, ArrayRun? Array);

/// <summary>
/// All jobs, as a workload of the scheduler. A run starts once because it is stored together with the schedule's next time, and its task
/// ID is stored before the launch. After a failover, reconciliation tells whether that launch arrived.
/// </summary>
internal sealed class JobBook : IWorkload
{
    /// <summary>How long a job's timers wait for reconciliation. Its agent may never return.</summary>
    private static readonly TimeSpan ReconcileTimeout = TimeSpan.FromMinutes(1);

    /// <summary>How long the scheduler tries to inspect the agent of a missing task before it calls the outcome unknown.</summary>
    private static readonly TimeSpan InspectionTimeout = TimeSpan.FromSeconds(15);

    /// <summary>How often a run whose array has found no room tries again.</summary>
    private static readonly TimeSpan StorageRetryInterval = TimeSpan.FromSeconds(15);

    private readonly Recovery _recovery;
    private readonly RemovedUsers _removedUsers;
    private readonly SharedCapacity _capacity;
    private readonly UsageLedger _usage;
    private readonly GroupVolumes _volumes;
    private readonly JobTable _jobs;
    private readonly RunStorage _storage;
    private readonly JobStore _store;
    private readonly JobGraph _graph;
    private readonly Dictionary<string, (TaskStatus Status, DateTimeOffset Since)> _missing = [];
    private readonly Timers<string> _wakes = new();

    /// <summary>Stored tasks that may have ended during the outage. Until that is known, they must not time out or skip a run.</summary>
    private readonly HashSet<string> _unconfirmed;

    private DateTimeOffset? _confirmBy;

    public JobBook(IStoredRecords records, SchedulerState state)
    {
        _recovery = state.Recovery;
        _removedUsers = state.RemovedUsers;
        _capacity = state.Capacity;
        _usage = state.Usage;
        _volumes = state.Setups.Volumes;
        _jobs = state.Jobs;
        _storage = new(_capacity);
        _graph = new(Find, Store, state.Access.DefaultUser);
        Webhooks = new(Find, Store, state.Grants);
        _store = new(records);
        foreach (var job in _store.Load())
        {
            Index(job);
        }

        Arrays = new(records, _capacity, _usage, _store.Definitions, Find);
        Expired = new(records);
        Requests = new(this, _graph, state);
        Demands = new RunDemands(this, state);
        _unconfirmed = [.. _jobs.TaskIds, .. Arrays.TaskIds];
    }

    public ArrayBook Arrays { get; }

    public ExpiredJobs Expired { get; }

    public JobRequests Requests { get; }

    public IDemandSource Demands { get; }

    public FailureWebhooks Webhooks { get; }

    public IEnumerable<JobDefinition> Definitions => _jobs.Definitions;

    public IEnumerable<string> Roles => _jobs.Roles.Concat(Arrays.Open.Roles);

    public IEnumerable<string> VolumeRoles => [];

    public IEnumerable<JobAttempt> Attempts => _jobs.TaskIds.Concat(Arrays.TaskIds).Select(task => FindAttempt(task)!);

    public IEnumerable<(TaskId Task, SlaveId Agent)> Tasks =>
        Attempts.Select(one => (new TaskId(one.Run.TaskId!), new SlaveId(one.Run.AgentId!)));

    public DateTimeOffset? NextWake =>
        _recovery.ExclusivePause is null ? new[] { _wakes.Next, Arrays.Open.NextWake, Webhooks.NextWake }.Min() : null;

    public IEnumerable<string> AgentsToInspect => _missing.Values.Select(one => one.Status.SlaveId?.Value).OfType<string>();

    public IEnumerable<string> UnreachableAgents =>
        _jobs.Unreachable.SelectMany(Launched).Select(run => run.AgentId!).Concat(Arrays.UnreachableAgents);

    public ImmutableArray<Job> Read(string? id) =>
        id is null ? [.. _jobs.All.Select(Shown)] : Find(id) is { } job ? [Shown(job)] : [];

    public IndexPage? ReadIndices(IndexQuery query) =>
        Arrays.Find(query.JobId, query.RunId) is { } array ? ArrayViews.Read(array, Arrays.Lines, query) : null;

    public Job? Find(string id) => _jobs.Find(id);

    public bool Knows(string task) => FindAttempt(task) is not null;

    public VolumeHome? HomeOf(JobDefinition job) => _volumes.HomeOf(Work.Of(job));

    public void Store(JobAttempt attempt, JobRun changed, Turn turn)
    {
        if (attempt.Array is { } array) Arrays.Store(array, changed, turn);
        else Store(JobRules.WithRun(_jobs[attempt.Definition.Id], changed), turn);
    }

    public void Store(Job job, Turn turn)
    {
        Expired.Forget(job.Definition.Id, job.Definition.Task.Role, turn);
        var (stored, changes) = Write(job, turn);
        _graph.Propagate(stored, changes, turn);
    }

    /// <summary>The change must have passed <see cref="JobRequests.Refusal"/> in this turn.</summary>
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
        var run = JobRules.NewRun(_jobs[id], turn.Now) with { Manual = true };
        Store(JobRules.Start(_jobs[id], run, turn.Now), turn);
        return _jobs[id].FindRun(run.Id) ?? run;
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

    public void Preempt(string task, string reason, Turn turn)
    {
        var attempt = FindAttempt(task)!;
        Store(attempt, RunRules.Preempt(attempt.Run, reason), turn);
    }

    /// <summary>A blocked run ends with the other waiting ones, so no job must pass its ends on to the next.</summary>
    public void Restored(Turn turn)
    {
        foreach (var job in _jobs.All.ToList())
        {
            Write(Guarded(job, () => RunAdoption.Restored(job, turn.Now)), turn);
        }

        foreach (var array in Arrays.Open.All.ToList())
        {
            Arrays.ChangeActive(array, run => RunAdoption.Restored(run, turn.Now), turn);
        }
    }

    /// <inheritdoc cref="JobStore.Migrate"/>
    public void Migrate(Turn turn)
    {
        _store.Migrate(turn);
        Arrays.Migrate(turn);
    }

    /// <summary>Call this when the book is loaded. The scheduler starts anew whenever it sees the clock go back.</summary>
    public void CorrectTimes(Turn turn)
    {
        foreach (var job in _jobs.All.ToList())
        {
            Job? repaired = null;
            RuleFailure.Catch(() => repaired = ClockCorrection.Repair(job, turn.Now));
            if (repaired is not null) Store(repaired, turn);
        }

        foreach (var array in Arrays.Open.All.ToList())
        {
            Arrays.ChangeActive(array, run => ClockCorrection.Repair(array.Definition, run, turn.Now), turn);
        }
    }

    public void Adopt(TaskSummary task, SlaveView agent, Turn turn)
    {
        if (MesosOrleans.Tasks.TaskIds.ParseRun(task.TaskId.Value) is not { } name) return;

        if (name.Index is not { } index)
        {
            if (RunAdoption.Adopt(name, task, agent, Find, turn.Now) is { } job) Store(job, turn);
            return;
        }

        if (RunAdoption.AdoptArray(name, task, Find, turn.Now) is not var (owner, parent)) return;

        var array = Arrays.Include(owner, parent, index, turn);
        Store(owner, turn);
        if (RunAdoption.AdoptIndex(name, array, task, agent, turn.Now) is { } run) Arrays.Store(array, run, turn);
    }

    /// <summary>Settles the tasks that their agents do not know. A failover meanwhile finds them again by reconciliation.</summary>
    public void Observe(AgentFacts facts, string? framework, TimeSpan agentTimeout, Turn turn)
    {
        foreach (var (task, (status, since)) in _missing.Where(pair => pair.Value.Since <= facts.AskedAt).ToList())
        {
            var agent = facts.Inspected.FirstOrDefault(view => view.Info.Id == status.SlaveId);
            if ((agent is not null || turn.Now > since + InspectionTimeout) && _missing.Remove(task) && FindAttempt(task) is { } attempt)
            {
                var run = attempt.Run;
                var isSafe = RunRules.IsMissing(run, status) && agent is not null
                    && RunRules.NeverArrived(run, agent, framework, agentTimeout, since);
                Apply(attempt, () => isSafe ? RunRules.Relaunch(run) : RunRules.Update(attempt.Definition, run, status, since), turn);
            }
        }
    }

    public JobResult Change(JobChange change, Turn turn)
    {
        JobResult result = null!;
        if (RuleFailure.Catch(() => result = Requests.Decide(change, turn)) is { } reason)
        {
            return JobResult.Refused(ServiceRefusal.Invalid, reason);
        }

        if (result.Job is not { } job) return result;
        if (!ReferenceEquals(job, Find(change.Id))) Store(job, turn);

        return result with { Job = Find(change.Id) is { } stored ? Shown(stored) : job };
    }

    public bool Update(TaskStatus status, Turn turn)
    {
        var task = status.TaskId.Value;
        if (FindAttempt(task) is not { } attempt)
        {
            return false;
        }

        if (RunRules.IsMissing(attempt.Run, status))
        {
            _missing.TryAdd(task, (status, turn.Now));
            return true;
        }

        if (_unconfirmed.Remove(task))
        {
            if (attempt.Array is { } array) Arrays.SetTimer(array, attempt.Run, RunRules.Deadline(attempt.Definition, attempt.Run));
            else Index(_jobs[attempt.Definition.Id]);
        }

        var changed = Apply(attempt, () => RunRules.Update(attempt.Definition, attempt.Run, status, turn.Now), turn);
        if (changed.State == JobRunState.Stopping && (status.State != TaskState.Killing || status.IsReconciliation))
        {
            turn.Kills.Add(status.TaskId);
            turn.KillReasons[status.TaskId] = RunRules.KillReasonOf(changed);
        }

        return true;
    }

    public void ExcuseOutage()
    {
        // Schedules and time limits follow the clock, whatever the masters do.
    }

    /// <summary>Starts the runs whose time has come, and applies time limits and the delays of retries.</summary>
    public void Advance(Turn turn)
    {
        if (_recovery.ExclusivePause is not null)
        {
            return;
        }

        _confirmBy ??= turn.Now + ReconcileTimeout;
        foreach (var array in Arrays.Open.Due(turn.Now))
        {
            Advance(array, turn);
        }

        foreach (var id in _wakes.Due(turn.Now))
        {
            if (Find(id) is not { } job) continue;

            var tasks = Launched(job).Concat(Arrays.Of(id).SelectMany(array => array.Active));
            if (turn.Now < _confirmBy && tasks.Any(IsUnconfirmed))
            {
                _wakes.Set(id, _confirmBy);
            }
            else
            {
                turn.JobTimers.TryRun(
                    job.Definition.Principal,
                    () => Store(Guarded(job, () => JobRules.Advance(job with { Failure = null }, turn.Now)), turn));
            }
        }
    }

    private static IEnumerable<JobRun> Launched(Job? job) => job?.Active.Where(run => run.HasTask) ?? [];

    /// <summary>One bad definition stops only itself (invariant 12).</summary>
    private static Job Guarded(Job job, Func<Job> rule)
    {
        var changed = job;
        return RuleFailure.Catch(() => changed = rule()) is { } reason ? job with { Failure = reason } : changed;
    }

    private static string? StorageWaitOf(Job job) => job.Active.FirstOrDefault(run => run.LacksStorage) is { } run
        ? $"run {run.Id} waits for room in the scheduler's state. {run.Message}"
        : null;

    private bool IsUnconfirmed(JobRun run) => run.HasTask && _unconfirmed.Contains(run.TaskId!);

    private Job Shown(Job job) => job with
    {
        Active = Arrays.Of(job.Definition.Id).Any() ? [.. job.Active.Select(run => WithCounts(job, run))] : job.Active,
        HoldReason = _recovery.ExclusivePause ?? StorageWaitOf(job),
        Home = HomeOf(job.Definition),
        Failure = job.Definition.IsRecovered ? RecoveredDefinitions.Advice
            : job.Failure ?? _removedUsers.HoldOf(job.Definition) ?? _graph.DescribeLostParent(job.Definition),
    };

    private JobRun WithCounts(Job job, JobRun run) => Arrays.Find(job.Definition.Id, run.Id) is { } array
        ? run with { Array = array.Counts with { NeedsRoom = array.Launchable > 0 } }
        : run;

    private JobAttempt? FindAttempt(string task)
    {
        if (Arrays.FindTask(task) is var (array, index)) return new(array.Definition, index, array);
        if (_jobs.FindByTask(task) is not { } job) return null;

        return new(job.Definition, Launched(job).First(run => run.TaskId == task), null);
    }

    private void Advance(ArrayRun array, Turn turn)
    {
        foreach (var run in array.Due(turn.Now))
        {
            if (turn.Now < _confirmBy && IsUnconfirmed(run)) Arrays.SetTimer(array, run, _confirmBy);
            else Apply(new(array.Definition, run, array), () => RunRules.Advance(array.Definition, run, turn.Now), turn);
        }

        if (array is { IsOver: true, Parent.EndedAt: null })
        {
            Store(JobRules.WithRun(_jobs[array.Record.JobId], ArrayViews.Conclude(array, turn.Now)), turn);
        }
    }

    /// <summary>Stores and returns what the rule makes of the attempt. A rule that throws fails the attempt and blocks its job.</summary>
    private JobRun Apply(JobAttempt attempt, Func<JobRun> rule, Turn turn)
    {
        var changed = attempt.Run;
        if (RuleFailure.Catch(() => changed = rule()) is { } reason)
        {
            changed = RunRules.End(attempt.Run with { Message = reason }, JobRunState.Failed, turn.Now);
            Store(_jobs[attempt.Definition.Id] with { Failure = reason }, turn);
        }

        if (changed != attempt.Run) Store(attempt, changed, turn);

        return changed;
    }

    private (Job Job, RunChanges Changes) Write(Job job, Turn turn)
    {
        var id = job.Definition.Id;
        var former = Find(id);
        job = Arrays.Admit(_storage.Admit(former, job, turn.Now), turn);
        var changes = RunChanges.Between(former, job, turn.Now);
        job = FailureWebhooks.Note(job, changes.Ended);

        foreach (var run in Launched(former).ExceptBy(Launched(job).Select(run => run.TaskId), run => run.TaskId))
        {
            _usage.AddAttempt(former!.Definition, run, turn);
        }

        turn.Kills.AddRange(Stopping(job).Except(Stopping(former)));
        foreach (var run in Launched(job).Where(run => run.State == JobRunState.Stopping))
            turn.KillReasons[new(run.TaskId!)] = RunRules.KillReasonOf(run);
        Index(job, turn.Now);
        job = _jobs[id];
        Arrays.Follow(job, turn);
        turn.Revive |= job.Failure is null && JobRules.NextToLaunch(job) is not null;
        // After a restore, a removed job stays until its unknown runs have been found.
        if (job is { Deleting: true, Active: [] } && _recovery.ExclusivePause is null)
        {
            Remove(id, turn);
        }
        else
        {
            _store.Put(job, turn);
        }

        return (job, changes);

        static IEnumerable<TaskId> Stopping(Job? job) =>
            Launched(job).Where(run => run.State == JobRunState.Stopping).Select(run => new TaskId(run.TaskId!));
    }

    private void Remove(string id, Turn turn)
    {
        _jobs.Remove(id);
        _wakes.Set(id, null);
        _graph.Index(id, null);
        Webhooks.Index(id, null);
        Arrays.Remove(id, turn);
        _capacity.Set(Holding.KeyOfJob(id), []);
        _store.Remove(id, turn);
    }

    private void Index(Job job, DateTimeOffset now = default)
    {
        var id = job.Definition.Id;
        var former = Find(id);
        if (!ReferenceEquals(job.Definition, former?.Definition))
        {
            _capacity.Set(Holding.KeyOfJob(id), Holding.Of(job.Definition));
        }

        DateTimeOffset? wake = null;
        var failure = job.Failure ?? RuleFailure.Catch(() => wake = job is { Deleting: true, Active: [] } ? now : JobRules.NextWake(job));
        if (job.Active.Any(run => run.LacksStorage)) wake = new[] { wake, now + StorageRetryInterval }.Min();

        _jobs.Put(failure == job.Failure ? job : job with { Failure = failure });

        _graph.Index(id, job);
        Webhooks.Index(id, job);
        _wakes.Set(id, failure is null ? wake : now + RuleFailure.RetryPause);
    }
}
