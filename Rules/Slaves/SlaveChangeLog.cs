using MesosOrleans.Protocol;

namespace MesosOrleans.Slaves;

/// <summary>
/// The slaves of one silo whose descriptions have changed, in order. Readers keep their own positions, and ask only those slaves again.
/// Safe for several threads.
/// </summary>
internal sealed class SlaveChangeLog(int capacity = 1 << 16)
{
    private readonly Lock _gate = new();
    private readonly List<SlaveId> _entries = [];
    private long _first;

    public void Add(SlaveId slave)
    {
        lock (_gate)
        {
            if (_entries.Count == capacity)
            {
                _entries.RemoveRange(0, capacity / 2);
                _first += capacity / 2;
            }

            _entries.Add(slave);
        }
    }

    /// <summary>Returns the next position, and the slaves since this one. Those are null if the log has dropped some.</summary>
    /// <param name="position">Null for a reader that begins.</param>
    public (long Next, SlaveId[]? Slaves) Read(long? position)
    {
        lock (_gate)
        {
            var next = _first + _entries.Count;
            if (position is not { } known || known < _first || known > next)
            {
                return (next, null);
            }

            return (next, [.. _entries[(int)(known - _first)..].Distinct()]);
        }
    }
}
