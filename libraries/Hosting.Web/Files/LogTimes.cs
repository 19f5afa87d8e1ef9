namespace MesosOrleans.AgentHost.Http;

/// <summary>Remembers how long each log file was at which time, because the files hold only what their tasks wrote.</summary>
internal sealed class LogTimes
{
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    private const int MaxMarks = 256;

    /// <summary>The files that were rotated away, or whose tasks have ended.</summary>
    private const int MaxClosedFiles = 512;

    private readonly Lock _gate = new();
    private readonly Dictionary<string, FileMarks> _files = [];

    /// <summary>Takes the sizes of all files that are being written, by their identities.</summary>
    public void Record(IReadOnlyDictionary<string, long> sizes, DateTimeOffset now)
    {
        lock (_gate)
        {
            foreach (var (identity, size) in sizes)
            {
                if (!_files.TryGetValue(identity, out var file)) _files[identity] = file = new();
                file.Add(size, now);
            }

            var excess = _files.Count - sizes.Count - MaxClosedFiles;
            if (excess <= 0) return;

            foreach (var (identity, _) in _files.OrderBy(one => one.Value.SeenAt).Take(excess).ToList()) _files.Remove(identity);
        }
    }

    /// <summary>A size that the file had reached by that time, or null if none is known.</summary>
    public long? SizeAt(string identity, DateTimeOffset time)
    {
        lock (_gate) return _files.GetValueOrDefault(identity)?.SizeAt(time);
    }

    private sealed class FileMarks
    {
        private readonly List<(DateTimeOffset At, long Size)> _marks = [];

        public DateTimeOffset SeenAt { get; private set; }

        public void Add(long size, DateTimeOffset now)
        {
            SeenAt = now;
            if (_marks is [.., var last] && size == last.Size) return;

            // A task has emptied its log, so the former sizes mean nothing.
            if (_marks is [.., var longer] && size < longer.Size) _marks.Clear();

            _marks.Add((now, size));
            if (_marks.Count > MaxMarks) RemoveDensest(now);
        }

        public long? SizeAt(DateTimeOffset time)
        {
            var index = _marks.FindLastIndex(mark => mark.At <= time);
            return index < 0 ? null : _marks[index].Size;
        }

        /// <summary>The gaps between marks grow with their age, so the error stays a small share of the time that is asked for.</summary>
        private void RemoveDensest(DateTimeOffset now)
        {
            var densest = Enumerable.Range(1, _marks.Count - 2)
                .MinBy(index => (_marks[index + 1].At - _marks[index - 1].At) / (now - _marks[index].At));
            _marks.RemoveAt(densest);
        }
    }
}
