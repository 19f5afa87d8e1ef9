using MesosOrleans.Protocol;

namespace MesosOrleans.Frameworks;

/// <summary>
/// The ends of a framework's tasks, one after the other, for readers that want each of them (the operator API's events). An end is kept until all who follow have read it, however many tasks the framework
/// remembers for people. A reader that stays away is not waited for; nor is one that leaves more unread than a stream of events could hold.
/// </summary>
/// <param name="name">Tells this log from that of another activation.</param>
public sealed class EndLog(Guid name)
{
    /// <summary>So many ends are kept for the slowest reader: some 30 MB.</summary>
    public const int EndsMax = 1 << 15;

    /// <summary>So many ticks a reader may stay away: a minute. For as long everything is kept for one that has not come yet, since a new framework is not known to readers at once.</summary>
    public const int TicksMax = 12;

    private readonly Queue<TaskSummary> _ends = new();
    private readonly Dictionary<Guid, (long Read, int Tick)> _readers = new() { [Guid.Empty] = (0, 0) };
    private long _dropped;
    private int _tick;

    /// <summary>True while somebody follows who has not read everything.</summary>
    public bool IsAwaited => _readers.Any(reader => reader.Key != Guid.Empty && reader.Value.Read < _dropped + _ends.Count);

    /// <summary>A task has ended.</summary>
    public void Add(TaskSummary task)
    {
        if (_readers.Count == 0)
        {
            _dropped++;
            return;
        }

        _ends.Enqueue(task);
        if (_ends.Count > EndsMax)
        {
            Drop();
        }
    }

    /// <summary>What has ended since the mark, which says at the same time that all before has arrived.</summary>
    public EndedTasks Read(EndsMark mark)
    {
        var read = mark.Log == name ? mark.Read : 0;
        _readers[mark.Reader] = (read, _tick);
        Trim();
        return new EndedTasks
        {
            Mark = mark with { Log = name, Read = _dropped + _ends.Count },
            IsWhole = read >= _dropped && (mark.Log == name || mark.Log == Guid.Empty),
            Tasks = [.. _ends.Skip((int)Math.Max(read - _dropped, 0))],
        };
    }

    /// <summary>Called at each <see cref="FrameworkPings.Interval"/>.</summary>
    public void Tick()
    {
        _tick++;
        foreach (var (reader, _) in _readers.Where(reader => _tick - reader.Value.Tick > TicksMax).ToArray())
        {
            _readers.Remove(reader);
        }

        Trim();
    }

    private void Trim()
    {
        var needed = _readers.Count == 0 ? long.MaxValue : _readers.Values.Min(reader => reader.Read);
        while (_ends.Count > 0 && _dropped < needed)
        {
            Drop();
        }
    }

    private void Drop()
    {
        _ends.Dequeue();
        _dropped++;
    }
}
