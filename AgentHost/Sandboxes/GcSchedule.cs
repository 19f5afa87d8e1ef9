namespace MesosOrleans.AgentHost.Sandboxes;

/// <summary>
/// Which directories are deleted when (rule 13.14; Mesos 0.19 <c>src/slave/gc.cpp</c>, <c>slave.cpp:2850</c>): each at the time that it was modified
/// plus <c>--gc_delay</c>, and at each look at the disk all that are older than what the disk allows. Not safe for several threads.
/// It holds only the oldest: a week of sandboxes may be millions. The others are on the disk with their times, where a survey finds them when their turn has come.
/// </summary>
/// <param name="delay"><c>--gc_delay</c>.</param>
/// <param name="headroom"><c>--gc_disk_headroom</c>.</param>
/// <param name="capacity">How many paths it holds.</param>
internal sealed class GcSchedule(TimeSpan delay, decimal headroom, int capacity)
{
    // The same paths in both, and the times of the first are those of the second.
    private readonly Dictionary<string, DateTimeOffset> _modified = [];
    private readonly SortedSet<(DateTimeOffset Modified, string Path)> _oldestFirst = [];
    private readonly HashSet<string> _inUse = [];

    /// <summary>What was scheduled since a survey began, which may have read its former time; null if none goes on.</summary>
    private HashSet<string>? _sinceSurvey;

    /// <summary>No directory that is neither held nor in use is older; null if there is none.</summary>
    private DateTimeOffset? _oldestForgotten;

    /// <summary>How many are held.</summary>
    public int Count => _modified.Count;

    public int InUse => _inUse.Count;

    /// <summary>When the oldest that is held is to be deleted however empty the disk is; null if nothing is scheduled.</summary>
    public DateTimeOffset? NextDue => _oldestFirst.Count == 0 ? null : After(_oldestFirst.Min.Modified, delay);

    /// <summary>How old may become what nobody uses: <c>delay * max(0, 1 - headroom - used)</c>.</summary>
    /// <param name="used">The part of the disk that is used, 0 to 1.</param>
    public TimeSpan AllowedAge(decimal used) => delay * (double)Math.Max(0, 1 - headroom - used);

    /// <summary>Nobody uses it any more. A path that is scheduled already gets the new time.</summary>
    public void Schedule(string path, DateTimeOffset modified)
    {
        _inUse.Remove(path);
        _sinceSurvey?.Add(path);
        Hold(path, modified);
    }

    /// <summary>It is in use until it is scheduled, whatever a survey finds. False if it was not held.</summary>
    public bool Unschedule(string path)
    {
        _inUse.Add(path);
        return Remove(path);
    }

    /// <summary>There may be directories of any age that it was never told of.</summary>
    public void Inherit() => _oldestForgotten = DateTimeOffset.MinValue;

    /// <summary>Begins a survey, if a directory that is not held may be so old; false if none can.</summary>
    public bool BeginSurvey(TimeSpan age, DateTimeOffset now)
    {
        if (_oldestForgotten is not { } oldest || After(oldest, age) > now)
        {
            return false;
        }

        (_oldestForgotten, _sinceSurvey) = (null, []);
        return true;
    }

    /// <summary>A survey tells of each directory, with a time that it has read since it began. Of one that is held the time is known better.</summary>
    public void Found(string path, DateTimeOffset modified)
    {
        if (!_inUse.Contains(path) && !_sinceSurvey!.Contains(path) && !_modified.ContainsKey(path))
        {
            Hold(path, modified);
        }
    }

    public void EndSurvey() => _sinceSurvey = null;

    /// <summary>Takes out what is at least so old, oldest first, and at most so many.</summary>
    public IReadOnlyList<string> TakeOlderThan(TimeSpan age, DateTimeOffset now, int most = int.MaxValue)
    {
        var taken = new List<string>();
        while (taken.Count < most && _oldestFirst.Count > 0 && After(_oldestFirst.Min.Modified, age) <= now)
        {
            var (_, path) = _oldestFirst.Min;
            Remove(path);
            taken.Add(path);
        }

        return taken;
    }

    private void Hold(string path, DateTimeOffset modified)
    {
        Remove(path);
        _modified.Add(path, modified);
        _oldestFirst.Add((modified, path));
        if (_modified.Count > capacity)
        {
            var newest = _oldestFirst.Max;
            Remove(newest.Path);
            _oldestForgotten = _oldestForgotten < newest.Modified ? _oldestForgotten : newest.Modified;
        }
    }

    private bool Remove(string path) => _modified.Remove(path, out var modified) && _oldestFirst.Remove((modified, path));

    // A delay may be as long as a TimeSpan can be.
    private static DateTimeOffset After(DateTimeOffset time, TimeSpan span) =>
        span >= DateTimeOffset.MaxValue - time ? DateTimeOffset.MaxValue : time + span;
}
