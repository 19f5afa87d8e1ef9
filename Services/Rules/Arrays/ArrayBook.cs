using System.Globalization;
using MesosOrleans.Protocol;
using MesosOrleans.Registrar;

namespace MesosOrleans.Services.Jobs;

/// <summary>
/// Stores the indices of all arrays. The job's record has one run for each array, and changes only when that run begins, stops or ends.
/// An index is stored before its launch, and its outcome before the acknowledgement, so a failover neither repeats nor skips one.
/// </summary>
internal sealed class ArrayBook
{
    /// <summary>By job ID and run number, with an @ between them. The keys of the other two kinds add a number.</summary>
    public static readonly RecordKind<ArrayRecord> Kind = new("job-array");

    public static readonly RecordKind<JobRun> IndexKind = new("job-index");

    public static readonly RecordKind<OutcomePage> PageKind = new("job-outcomes");

    /// <summary>Of a job's ended arrays, so many keep the outcome of each index.</summary>
    public const int EndedRunsKept = 3;

    private readonly SharedCapacity _capacity;
    private readonly UsageLedger _usage;
    private readonly JobDefinitions _definitions;
    private readonly Dictionary<string, List<ArrayRun>> _byJob = [];
    private readonly Dictionary<string, (ArrayRun Array, int Index)> _byTask = [];
    private readonly HashSet<string> _unreachable = [];

    public ArrayBook(
        IStoredRecords stored, SharedCapacity capacity, UsageLedger usage, JobDefinitions definitions, Func<string, Job?> findJob)
    {
        _capacity = capacity;
        _usage = usage;
        _definitions = definitions;
        Lines = new(stored, capacity);
        var indices = stored.All(IndexKind).ToLookup(record => OwnerOf(record.Key), record => record.Value);
        var pages = stored.All(PageKind).ToLookup(record => OwnerOf(record.Key));
        foreach (var (key, record) in stored.All(Kind).Select(pair => (pair.Key, WithTask(pair.Value))))
        {
            if (findJob(record.JobId) is not { } job || job.FindRun(record.RunId) is not { } parent) continue;

            var array = Add(record, job, parent);
            foreach (var page in pages[key])
            {
                array.Outcomes.Load(int.Parse(page.Key.AsSpan(key.Length + 1), CultureInfo.InvariantCulture), page.Value);
            }

            foreach (var run in indices[key])
            {
                array.Put(run);
                IndexTask(array, run);
            }

            array.Reset(record);
            Open.Index(array);
        }
    }

    public JobLines Lines { get; }

    public OpenArrays Open { get; } = new();

    public IEnumerable<string> TaskIds => _byTask.Keys;

    public IEnumerable<string> UnreachableAgents => _unreachable.Select(task => FindTask(task)!.Value.Run.AgentId!);

    public IEnumerable<ArrayRun> Of(string jobId) => _byJob.GetValueOrDefault(jobId) ?? [];

    public ArrayRun? Find(string jobId, long runId) => Of(jobId).FirstOrDefault(array => array.Record.RunId == runId);

    public (ArrayRun Array, JobRun Run)? FindTask(string task) =>
        _byTask.TryGetValue(task, out var found) ? (found.Array, found.Array.FindActive(found.Index)!) : null;

    /// <summary>Why the job's author has no room to begin or retry this run, or null.</summary>
    public string? Refusal(Job job, JobRun run)
    {
        if (run is not { Array: not null, IsBlocked: false, EndedAt: null }) return null;

        return _capacity.Refusal(job.Definition.Principal, SharedPool.ArrayBytes, GrowthOf(job.Definition, run));
    }

    /// <summary>Creates the arrays of the job's new runs. Returns the job, in which a run without room waits with the reason.</summary>
    public Job Admit(Job job, Turn turn)
    {
        foreach (var run in job.Active.Where(run => run is { Array: not null, IsBlocked: false }))
        {
            if (Find(job.Definition.Id, run.Id) is not null) continue;

            var admitted = Admit(job, run, turn);
            if (admitted != run) job = JobRules.WithRun(job, admitted);
        }

        return job;
    }

    /// <summary>The ended arrays of earlier formats hold room for all their indices.</summary>
    public void Migrate(Turn turn)
    {
        foreach (var array in _byJob.Values.SelectMany(arrays => arrays))
        {
            Resize(array, turn);
        }
    }

    /// <summary>Passes the job's changes on to its arrays, and drops those that it keeps no more.</summary>
    public void Follow(Job job, Turn turn)
    {
        if (!_byJob.TryGetValue(job.Definition.Id, out var arrays)) return;

        var kept = job.History.Where(run => run.Array is not null && Find(job.Definition.Id, run.Id) is not null).Take(EndedRunsKept);
        var parents = job.Active.Concat(kept).ToList();
        foreach (var array in arrays.ToList())
        {
            if (parents.Find(run => run.Id == array.Record.RunId) is { } parent) Follow(array, job, parent, turn);
            else Drop(array, turn);
        }
    }

    public void Remove(string jobId, Turn turn)
    {
        Of(jobId).ToList().ForEach(array => Drop(array, turn));
        Lines.Remove(jobId, turn);
    }

    /// <summary>Drops the outcomes of an ended run, which stays in its job's history.</summary>
    public void Forget(string jobId, long runId, Turn turn)
    {
        if (Find(jobId, runId) is { } array) Drop(array, turn);
    }

    /// <summary>Stores the new state of one index.</summary>
    public void Store(ArrayRun array, JobRun run, Turn turn)
    {
        var index = run.Index!.Value;
        var former = array.FindActive(index);
        var wasLaunchable = array.Launchable > 0;
        if (former is { HasTask: true, TaskId: { } task })
        {
            _byTask.Remove(task);
            _unreachable.Remove(task);
            if (!run.HasTask) _usage.AddAttempt(array.Definition, former, turn);
        }

        var key = KeyOf(array.Record);
        if (run.EndedAt is null)
        {
            array.Put(run);
            IndexTask(array, run);
            turn.Put(IndexKind, $"{key}@{index}", run);
        }
        else
        {
            var (number, page) = array.End(run);
            turn.Delete(IndexKind, $"{key}@{index}");
            turn.Put(PageKind, $"{key}@{number}", page);
        }

        Open.Index(array);
        if (run.State == JobRunState.Stopping) Kill(run, former, turn);

        // An agent that a constraint ruled out may fit once another index has ended.
        var mayFitElsewhere = !run.HasTask && !array.Record.Task.Constraints.IsEmpty;
        turn.Revive |= array.Launchable > 0 && (!wasLaunchable || mayFitElsewhere);
        turn.Bytes += DefinitionSizes.PerTask;
    }

    public void SetTimer(ArrayRun array, JobRun index, DateTimeOffset? at)
    {
        array.SetTimer(index.Index!.Value, at);
        Open.Index(array);
    }

    /// <summary>Makes room for an index that runs although the restored array lacks it. Returns the array.</summary>
    public ArrayRun Include(Job job, JobRun parent, int index, Turn turn)
    {
        var record = new ArrayRecord(job.Definition.Id, parent.Id, $"{index}", job.Definition.Task, parent.Round);
        var array = Find(record.JobId, record.RunId);
        if (array?.Indices.Contains(index) == true) return array;

        if (array is not null) record = array.Record with { Indices = IndexSet.Format(array.Indices.From(0).Append(index).Order()) };
        else if (IndicesOf(job.Definition) is { } all && IndexSet.Parse(all).Contains(index)) record = record with { Indices = all };

        array ??= Add(record, job, parent);
        Put(array, record, turn);
        return array;
    }

    private static string KeyOf(ArrayRecord record) => $"{record.JobId}@{record.RunId}";

    private static string OwnerOf(string key) => key[..key.LastIndexOf('@')];

    private static void Kill(JobRun run, JobRun? former, Turn turn)
    {
        var task = new TaskId(run.TaskId!);
        if (former?.State != JobRunState.Stopping) turn.Kills.Add(task);

        turn.KillReasons[task] = RunRules.KillReasonOf(run);
    }

    private ArrayRecord WithTask(ArrayRecord stored) => stored.DefinitionNumber is { } number
        ? stored with { Task = _definitions.Load(stored.JobId, number, KeyOf(stored)).Task }
        : stored;

    private void Put(ArrayRun array, ArrayRecord record, Turn turn)
    {
        array.Reset(record);
        Open.Index(array);
        var number = _definitions.KeepTask(record.JobId, record.Task, KeyOf(record), turn);
        turn.Put(Kind, KeyOf(record), record with { Task = number is null ? record.Task : null!, DefinitionNumber = number });
        turn.Revive = true;
    }

    private string? IndicesOf(JobDefinition job) =>
        job.Lines > 0 && Lines.CountOf(job.Id) == job.Lines ? IndexSet.Format(Lines.NumbersOf(job.Id)) : job.Array;

    /// <summary>The bytes that the run takes when it begins, or takes back at a retry.</summary>
    private long GrowthOf(JobDefinition job, JobRun run)
    {
        if (Find(job.Id, run.Id) is { } array) return (long)array.Record.Released * StoredSizes.PerIndex;

        return IndicesOf(job) is { } indices ? StoredSizes.OfIndices(indices) : 0;
    }

    private JobRun Admit(Job job, JobRun parent, Turn turn)
    {
        var definition = job.Definition;
        if (IndicesOf(definition) is not { } indices)
        {
            var message = definition.IsArray
                ? $"The job has {Lines.CountOf(definition.Id)} of its {definition.Lines} lines. Remove it, and submit the batch again."
                : "The job's array was removed before the run began";
            return RunRules.End(parent with { Message = message }, JobRunState.Failed, turn.Now);
        }

        if (parent.State == JobRunState.Waiting && Refusal(job, parent) is { } full) return parent with { Message = full };
        if (parent.LacksStorage) parent = parent with { Message = null };

        // A request can bring the definition together with its first run, and the job is stored after its arrays.
        var record = new ArrayRecord(definition.Id, parent.Id, indices, definition.Task, parent.Round);
        _definitions.Keep(definition, KeyOf(record), turn);
        Put(Add(record, job, parent), record, turn);
        return parent;
    }

    /// <summary>An array holds room for all its indices until it ends, and then only for those that have an outcome.</summary>
    private void Resize(ArrayRun array, Turn turn)
    {
        var released = array.Parent.EndedAt is null ? 0 : array.Indices.Count - array.Outcomes.Count;
        if (released != array.Record.Released) Put(array, array.Record with { Released = released }, turn);
    }

    private ArrayRun Add(ArrayRecord record, Job job, JobRun parent)
    {
        var array = new ArrayRun(record, job.Definition, parent);
        _byJob.TryAdd(record.JobId, []);
        _byJob[record.JobId].Add(array);

        return array;
    }

    private void Follow(ArrayRun array, Job job, JobRun parent, Turn turn)
    {
        var former = array.Parent;
        array.Follow(job.Definition, parent);
        Open.Index(array);
        if (parent.EndedAt is null && parent.Round != array.Record.Round)
        {
            var record = array.Record with { Task = job.Definition.Task, Round = parent.Round, Released = 0 };
            if (record.Task.Cmd != array.Record.Task.Cmd) record = record with { CmdSinceRound = parent.Round };

            Put(array, record, turn);
        }

        Resize(array, turn);
        if (parent.EndedAt is not null) return;

        turn.Revive |= array.Launchable > 0;
        if (parent.State == JobRunState.Stopping && former.State != JobRunState.Stopping)
        {
            ChangeActive(array, run => RunRules.Stop(run, parent.Message!, turn.Now), turn);
        }
    }

    /// <summary>Applies a rule to each active index.</summary>
    public void ChangeActive(ArrayRun array, Func<JobRun, JobRun> rule, Turn turn)
    {
        foreach (var run in array.Active.ToList())
        {
            var changed = rule(run);
            if (changed != run) Store(array, changed, turn);
        }
    }

    private void Drop(ArrayRun array, Turn turn)
    {
        var key = KeyOf(array.Record);
        foreach (var number in array.Outcomes.PageNumbers)
        {
            turn.Delete(PageKind, $"{key}@{number}");
        }

        turn.Delete(Kind, key);
        _definitions.Release(array.Record.JobId, key, turn);
        Open.Remove(array);
        var siblings = _byJob[array.Record.JobId];
        siblings.Remove(array);
        if (siblings.Count == 0) _byJob.Remove(array.Record.JobId);
    }

    private void IndexTask(ArrayRun array, JobRun run)
    {
        if (!run.HasTask) return;

        _byTask[run.TaskId!] = (array, run.Index!.Value);
        if (run.State == JobRunState.Unreachable) _unreachable.Add(run.TaskId!);
    }
}
