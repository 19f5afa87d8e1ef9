using MesosOrleans.Registrar;
using MesosOrleans.Services.Jobs;
using MesosOrleans.Values;

namespace MesosOrleans.Services;

/// <summary>A task with the resources that it has had since its launch.</summary>
internal sealed record UsageSpan(UsageKey Key, Resources Resources, DateTimeOffset Start)
{
    public static UsageSpan Of(CopyState copy)
    {
        var key = new UsageKey(copy.Task.Role, copy.Definition.Task.User, IsJob: false, copy.Service.Id[1..]);
        return new(key, copy.Resources, copy.Task.StagedAt);
    }

    public static UsageSpan Of(JobDefinition job, JobRun run)
    {
        var key = new UsageKey(run.Role ?? job.Task.Role, job.Task.User, IsJob: true, job.Id);
        return new(key, RunRules.ResourcesOf(job, run), run.LaunchedAt!.Value);
    }
}

/// <summary>
/// Sums the resources of tasks over time. A task is booked in the write that ends it, so it counts once and an idle cluster writes
/// nothing. A reader adds the tasks that still run.
/// </summary>
internal sealed class UsageLedger(IStoredRecords stored)
{
    public static readonly RecordKind<UsageRecord> Kind = new("work-usage");

    public const int DaysKept = 93;

    /// <summary>The records outlive their services and jobs. Further names are summed in one record for each role and user.</summary>
    private const int MaxNamesPerTeam = 2000, MaxNames = 20_000;

    private readonly Dictionary<UsageKey, UsageRecord> _records = stored.All(Kind).Values.ToDictionary(record => record.Key);
    private Dictionary<string, int> _namesOfTeam = [];
    private int _prunedOn;

    public void AddAttempt(JobDefinition job, JobRun run, Turn turn) => Add(UsageSpan.Of(job, run), turn);

    public void Add(UsageSpan span, Turn turn)
    {
        var today = DayOf(turn.Now);
        Prune(today, turn);
        var key = Admit(span.Key);
        var first = Math.Max(today - DaysKept + 1, Math.Min(today, DayOf(span.Start)));
        var former = _records.GetValueOrDefault(key) ?? new(key, first, []);

        // Days that are ahead of a clock that was set back stay.
        var end = Math.Max(today + 1, former.FirstDay + former.Days.Length);
        first = Math.Max(end - DaysKept, Math.Min(first, former.FirstDay));
        var days = Enumerable.Range(first, end - first)
            .Select(day => former.Days.ElementAtOrDefault(day - former.FirstDay) + HoursOf(span, StartOf(day), Earlier(day + 1, turn.Now)));
        var record = new UsageRecord(key, first, [.. days]);
        _records[key] = record;
        turn.Put(Kind, NameOf(key), record);
    }

    public IEnumerable<WorkUsage> Read(DateTimeOffset since, IEnumerable<UsageSpan> running, DateTimeOffset now)
    {
        var first = Math.Max(DayOf(since), DayOf(now) - DaysKept + 1);
        var ended = _records.Values.SelectMany(
            record => record.Days.Skip(first - record.FirstDay), (record, hours) => new WorkUsage(record.Key, hours));
        var live = running.Select(span => new WorkUsage(span.Key, HoursOf(span, StartOf(first), now)));
        var sums = ended.Concat(live).AggregateBy(one => one.Key, default(ResourceHours), (sum, one) => sum + one.Hours);
        return sums.Where(sum => sum.Value != default).Select(sum => new WorkUsage(sum.Key, sum.Value));
    }

    private static int DayOf(DateTimeOffset time) => (int)Math.Floor((time - DateTimeOffset.UnixEpoch).TotalDays);

    private static DateTimeOffset StartOf(int day) => DateTimeOffset.UnixEpoch.AddDays(day);

    private static DateTimeOffset Earlier(int day, DateTimeOffset time) => StartOf(day) < time ? StartOf(day) : time;

    private static string NameOf(UsageKey key) => $"{(key.IsJob ? "job" : "service")} {key.Name} {key.Role} {key.User}";

    private static ResourceHours HoursOf(UsageSpan span, DateTimeOffset from, DateTimeOffset until)
    {
        var start = span.Start > from ? span.Start : from;
        var resources = span.Resources;
        var amounts = new ResourceHours(resources.Cpus, resources.Mem / 1024, resources.Milli("gpus") / 1000.0);
        return amounts * Math.Max(0, (until - start).TotalHours);
    }

    private UsageKey Admit(UsageKey key)
    {
        if (_records.ContainsKey(key)) return key;

        var team = Teams.Of(key.Role);
        var names = _namesOfTeam.GetValueOrDefault(team);
        if (names >= MaxNamesPerTeam || _records.Count >= MaxNames) return key with { Role = team, Name = null };

        _namesOfTeam[team] = names + 1;
        return key;
    }

    private void Prune(int today, Turn turn)
    {
        if (_prunedOn == today) return;

        _prunedOn = today;
        foreach (var record in _records.Values.Where(record => record.FirstDay + record.Days.Length <= today - DaysKept).ToList())
        {
            _records.Remove(record.Key);
            turn.Delete(Kind, NameOf(record.Key));
        }

        _namesOfTeam = _records.Keys.CountBy(key => Teams.Of(key.Role)).ToDictionary();
    }
}
