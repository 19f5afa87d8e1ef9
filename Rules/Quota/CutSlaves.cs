using MesosOrleans.Allocation;

namespace MesosOrleans.Quota;

/// <summary>
/// The slaves on which quota held something back. A change on any other slave may make room for it, so they are all looked at again.
/// These sweeps are paced by their size, or each task that ends would cost a walk over the idle cluster.
/// </summary>
internal sealed class CutSlaves
{
    private const int UnpacedCount = 100;

    /// <summary>A slave takes about a microsecond, so sweeps use a few percent of the allocator's time.</summary>
    private static readonly TimeSpan PausePerSlave = TimeSpan.FromMicroseconds(20);

    /// <summary>The refusals that a scheduler sends together arrive from their slaves within this time.</summary>
    private static readonly TimeSpan RefusalSpread = TimeSpan.FromMilliseconds(50);

    private readonly Queue<AllocationSlave> _slaves = new();
    private DateTimeOffset _pausedUntil;
    private DateTimeOffset _nextAwait;
    private bool _hasChanged;

    public DateTimeOffset? NextSweep => _hasChanged ? _pausedUntil : null;

    public void Add(AllocationSlave slave)
    {
        if (!slave.IsCut)
        {
            slave.IsCut = true;
            _slaves.Enqueue(slave);
        }
    }

    public void RecordChange() => _hasChanged = _slaves.Count > 0;

    /// <summary>
    /// Delays the next sweep, so that the parts of a quota's room that were declined together are offered as one. Each part would
    /// otherwise go from slave to slave alone, too small for the task. Sweeps are delayed for at most half of the time.
    /// </summary>
    public void AwaitRefusals(DateTimeOffset now)
    {
        if (_hasChanged && now >= _nextAwait && _pausedUntil < now + RefusalSpread)
        {
            (_pausedUntil, _nextAwait) = (now + RefusalSpread, now + (2 * RefusalSpread));
        }
    }

    public void SweepIfDue(DateTimeOffset now, Action<AllocationSlave> mark)
    {
        if (!_hasChanged || now < _pausedUntil)
        {
            return;
        }

        (_hasChanged, _pausedUntil) = (false, now + (PausePerSlave * Math.Max(0, _slaves.Count - UnpacedCount)));
        while (_slaves.TryDequeue(out var slave))
        {
            slave.IsCut = false;
            mark(slave);
        }
    }
}
