using System.Collections.Immutable;
using MesosOrleans.Registrar;

namespace MesosOrleans.Services.Jobs;

/// <summary>
/// The lines of batches. They arrive in several requests, and are kept apart from the job, whose record is rewritten often.
/// </summary>
internal sealed class JobLines
{
    /// <summary>By job ID and the number of the first line.</summary>
    public static readonly RecordKind<JobLinePage> Kind = new("job-lines");

    private const int OverheadPerLine = 64;

    private readonly SharedCapacity _capacity;
    private readonly Dictionary<string, LineSet> _byJob = [];

    public JobLines(IStoredRecords stored, SharedCapacity capacity, Func<string, string?> principalOf)
    {
        _capacity = capacity;
        foreach (var (key, page) in stored.All(Kind).OrderBy(record => record.Value.Lines[0].Number))
        {
            var jobId = key[..key.IndexOf('@', StringComparison.Ordinal)];
            Index(jobId, principalOf(jobId), key, page.Lines);
        }
    }

    public int CountOf(string jobId) => _byJob.GetValueOrDefault(jobId)?.Texts.Count ?? 0;

    public string? Find(string jobId, int number) => _byJob.GetValueOrDefault(jobId)?.Texts.GetValueOrDefault(number);

    public IEnumerable<int> NumbersOf(string jobId) => _byJob.GetValueOrDefault(jobId)?.Texts.Keys ?? [];

    /// <summary>Returns why the lines were refused, or null. A request that is repeated changes nothing.</summary>
    public string? Add(JobDefinition job, ImmutableArray<JobLine> lines, Turn turn)
    {
        if (lines.All(line => Find(job.Id, line.Number) == line.Text)) return null;

        var set = _byJob.GetValueOrDefault(job.Id) ?? new();
        if (set.Texts.Count + lines.Length > job.Lines)
        {
            return $"Job '{job.Id}' takes {job.Lines} lines, as its field 'lines' says, and already has {set.Texts.Count}";
        }

        var last = set.Texts.Count == 0 ? -1 : set.Texts.Keys[^1];
        foreach (var line in lines)
        {
            if (line.Number <= last) return $"Line {line.Number} comes after line {last}: the numbers must rise";

            last = line.Number;
        }

        var bytes = BytesOf(lines);
        Holding[] holdings = [new(job.Principal, SharedPool.ArrayBytes, set.Bytes + bytes)];
        if (_capacity.Refusal(job.Principal, [(KeyOf(job.Id), holdings)]) is { } full) return full;

        var key = $"{job.Id}@{lines[0].Number}";
        Index(job.Id, job.Principal, key, lines);
        turn.Put(Kind, key, new JobLinePage(lines));
        turn.Bytes += bytes;
        return null;
    }

    public void Remove(string jobId, Turn turn)
    {
        if (!_byJob.Remove(jobId, out var set)) return;

        set.RecordKeys.ForEach(key => turn.Delete(Kind, key));
        _capacity.Set(KeyOf(jobId), []);
    }

    private static string KeyOf(string jobId) => "lines " + jobId;

    private static long BytesOf(ImmutableArray<JobLine> lines) => lines.Sum(line => (2L * line.Text.Length) + OverheadPerLine);

    private void Index(string jobId, string? principal, string key, ImmutableArray<JobLine> lines)
    {
        _byJob.TryAdd(jobId, new());
        var set = _byJob[jobId];
        set.RecordKeys.Add(key);
        set.Bytes += BytesOf(lines);
        foreach (var line in lines)
        {
            set.Texts.Add(line.Number, line.Text);
        }

        _capacity.Set(KeyOf(jobId), [new(principal, SharedPool.ArrayBytes, set.Bytes)]);
    }

    private sealed class LineSet
    {
        public SortedList<int, string> Texts { get; } = [];

        public List<string> RecordKeys { get; } = [];

        public long Bytes { get; set; }
    }
}
