namespace MesosOrleans.Services.Jobs;

/// <summary>
/// The indices of one run. An index is active while it has a task or waits for a retry, and then is a <see cref="JobRun"/> under the
/// ordinary <see cref="RunRules"/>. Any other index has an outcome or is pending. The cursor over the pending ones is not stored: it
/// follows from the rest, so it cannot disagree with it after a failover.
/// </summary>
internal sealed class ArrayRun
{
    /// <summary>Bounds the records of one run, also while many indices wait for a retry.</summary>
    public const int MaxActive = 10_000;

    private readonly Dictionary<int, JobRun> _active = [];
    private readonly SortedSet<int> _retries = [];
    private readonly SortedSet<(DateTimeOffset At, int Index)> _timers = [];
    private readonly Dictionary<int, DateTimeOffset> _timerOf = [];
    private IEnumerator<int>? _cursor;
    private int? _pending;

    public ArrayRun(ArrayRecord record, JobDefinition job, JobRun parent)
    {
        Record = record;
        Indices = IndexSet.Parse(record.Indices);
        Parent = parent;
        Definition = job with { Task = record.Task };
    }

    public ArrayRecord Record { get; private set; }

    public IndexSet Indices { get; private set; }

    public JobRun Parent { get; private set; }

    /// <summary>The job's present settings, with the task as it was when the run began.</summary>
    public JobDefinition Definition { get; private set; }

    public OutcomeTable Outcomes { get; } = new();

    public ArrayCounts Counts { get; private set; } = new();

    public IReadOnlyCollection<JobRun> Active => _active.Values;

    public DateTimeOffset? NextWake => _timers.Count > 0 ? _timers.Min.At : null;

    /// <summary>After a restore, any pending index may have run, so only a person may start it (invariant 11).</summary>
    public bool IsHalted => Parent is { State: JobRunState.Stopping } or { IsRestored: true } or { EndedAt: not null };

    public bool IsOver => _active.Count == 0 && (IsHalted || _pending is null);

    /// <summary>How many indices could start now.</summary>
    public int Launchable
    {
        get
        {
            if (IsHalted) return 0;

            var pending = Counts.Waiting - (_active.Count - Counts.Running);
            var fresh = Math.Min(pending, MaxActive - _active.Count);
            var slots = (Definition.Parallelism ?? MaxActive) - Counts.Running;
            return Math.Max(0, Math.Min(slots, _retries.Count + fresh));
        }
    }

    public JobRun? FindActive(int index) => _active.GetValueOrDefault(index);

    /// <summary>The outcome that counts. A person's retry makes those of earlier rounds pending again, unless they succeeded.</summary>
    public IndexOutcome? FindOutcome(int index) => Outcomes.Find(index) is { } outcome && IsCurrent(outcome) ? outcome : null;

    /// <summary>Call this after loading, and when the record changes.</summary>
    public void Reset(ArrayRecord record)
    {
        Record = record;
        Indices = IndexSet.Parse(record.Indices);
        Definition = Definition with { Task = record.Task };
        Counts = new() { Total = Indices.Count, Running = _active.Values.Count(run => run.HasTask) };
        foreach (var outcome in Outcomes.All.Where(one => IsCurrent(one) && !_active.ContainsKey(one.Index)))
        {
            Count(outcome.State, 1);
        }

        _cursor = Indices.From(0).GetEnumerator();
        MoveCursor();
    }

    public void Follow(JobDefinition job, JobRun parent)
    {
        var hasNewLimit = job.TimeLimitSeconds != Definition.TimeLimitSeconds;
        Parent = parent;
        Definition = job with { Task = Record.Task };
        if (!hasNewLimit) return;

        foreach (var run in _active.Values)
        {
            SetTimer(run.Index!.Value, RunRules.Deadline(Definition, run));
        }
    }

    /// <summary>The index to launch next. <see cref="Launchable"/> must be above 0.</summary>
    public JobRun Next() => _retries.Count > 0 ? _active[_retries.Min] : NewRun(_pending!.Value);

    public JobRun NewRun(int index) => new()
    {
        Id = Parent.Id,
        PlannedAt = Parent.PlannedAt,
        Index = index,
        Round = Record.Round,
        Launches = Outcomes.Find(index)?.Launches ?? 0,
    };

    /// <summary>Takes the new state of an index that has not ended.</summary>
    public void Put(JobRun run)
    {
        var index = run.Index!.Value;
        if (!_active.ContainsKey(index) && FindOutcome(index) is { } overruled) Count(overruled.State, -1);

        Remove(index);
        _active[index] = run;
        if (run.HasTask) Counts = Counts with { Running = Counts.Running + 1 };
        if (run is { State: JobRunState.Waiting, RetryAt: null }) _retries.Add(index);

        SetTimer(index, RunRules.Deadline(Definition, run));
        if (_pending == index) MoveCursor();
    }

    /// <summary>Returns the page to store.</summary>
    public (int Number, OutcomePage Page) End(JobRun run)
    {
        Remove(run.Index!.Value);
        Count(run.State, 1);
        var duration = run.EndedAt - run.LaunchedAt ?? TimeSpan.Zero;
        return Outcomes.Put(new()
        {
            Index = run.Index.Value,
            State = run.State,
            Round = Record.Round,
            Launches = run.Launches,
            Attempts = run.Attempts,
            Seconds = (float)duration.TotalSeconds,
            IsUnknown = run.OutcomeUnknown,
            Place = run.AgentId is { } agent ? new(agent, run.Host, run.FrameworkId) : null,
            Message = run.Message,
        });
    }

    public List<JobRun> Due(DateTimeOffset now) => [.. _timers.TakeWhile(timer => timer.At <= now).Select(timer => _active[timer.Index])];

    public void SetTimer(int index, DateTimeOffset? at)
    {
        if (_timerOf.Remove(index, out var former)) _timers.Remove((former, index));
        if (at is null) return;

        _timerOf[index] = at.Value;
        _timers.Add((at.Value, index));
    }

    private bool IsCurrent(IndexOutcome outcome) => outcome.State == JobRunState.Succeeded || outcome.Round == Record.Round;

    private void Remove(int index)
    {
        if (!_active.Remove(index, out var former)) return;
        if (former.HasTask) Counts = Counts with { Running = Counts.Running - 1 };

        _retries.Remove(index);
        SetTimer(index, null);
    }

    private void Count(JobRunState outcome, int change) => Counts = outcome switch
    {
        JobRunState.Succeeded => Counts with { Succeeded = Counts.Succeeded + change },
        JobRunState.Failed => Counts with { Failed = Counts.Failed + change },
        _ => Counts with { Stopped = Counts.Stopped + change },
    };

    private void MoveCursor()
    {
        _pending = null;
        while (_pending is null && _cursor!.MoveNext())
        {
            var index = _cursor.Current;
            if (!_active.ContainsKey(index) && FindOutcome(index) is null) _pending = index;
        }
    }
}
