using System.Numerics;

namespace MesosOrleans.Silo;

/// <summary>
/// A time whose timers share one timer of .NET where they are due at nearly the same moment. .NET walks through all its timers three times a second, under a lock, and a silo has one
/// for each slave. A timer rings late by up to an eighth of its wait, and 16 ms at most.
/// <para>One with a period keeps its beat, and leaves out what it has missed. Orleans takes a tick that is behind the beat for a stall of its own silo, and does not count the probes that failed meanwhile.</para>
/// </summary>
/// <param name="exact">Tells the time, and has a timer for each slot.</param>
/// <param name="run">Runs what has become due.</param>
internal sealed class SlottedTime(TimeProvider exact, Action<IThreadPoolWorkItem> run) : TimeProvider
{
    private const long WidthMaxMs = 16;

    /// <summary>That of .NET's timers.</summary>
    private const long WaitMaxMs = uint.MaxValue - 1;

    private readonly long _begin = exact.GetTimestamp();
    private readonly Lock _gate = new();
    private readonly Dictionary<long, Slot> _slots = [];

    /// <summary>Over the system's time, with callbacks on the thread pool.</summary>
    public static TimeProvider Shared { get; } = new SlottedTime(System, static timer => ThreadPool.UnsafeQueueUserWorkItem(timer, preferLocal: false));

    public override long TimestampFrequency => exact.TimestampFrequency;

    private long NowMs => (long)exact.GetElapsedTime(_begin).TotalMilliseconds;

    public override long GetTimestamp() => exact.GetTimestamp();

    public override DateTimeOffset GetUtcNow() => exact.GetUtcNow();

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new SlottedTimer(this, callback, state);
        timer.Change(dueTime, period);
        return timer;
    }

    private void Enter(SlottedTimer timer, long now, long waitMs)
    {
        timer.DueMs = now + waitMs;
        var width = 1L << BitOperations.Log2((ulong)Math.Min(waitMs / 8, WidthMaxMs));
        var due = (timer.DueMs + width - 1) / width * width;
        if (_slots.TryGetValue(due, out var slot))
        {
            slot.AddLast(timer.Node);
            return;
        }

        _slots.Add(due, slot = new Slot(due));
        slot.AddLast(timer.Node);
        // The slot is not to keep the context of whoever came first.
        using var flow = ExecutionContext.SuppressFlow();
        slot.Timer = exact.CreateTimer(Ring, slot, TimeSpan.FromMilliseconds(Math.Min(due - now, WaitMaxMs)), Timeout.InfiniteTimeSpan);
    }

    private void Leave(SlottedTimer timer)
    {
        if (timer.Node.List is not Slot slot)
        {
            return;
        }

        slot.Remove(timer.Node);
        if (slot.Count == 0)
        {
            _slots.Remove(slot.Due);
            slot.Timer?.Dispose();
        }
    }

    private void Ring(object? slot)
    {
        SlottedTimer[] due;
        lock (_gate)
        {
            due = [.. (Slot)slot!];
            // All leave before any comes again: a slot that has rung takes nobody.
            Array.ForEach(due, Leave);
            var now = NowMs;
            foreach (var timer in due)
            {
                if (timer.PeriodMs > 0)
                {
                    // A timer of .NET may ring a little early.
                    var late = now - timer.DueMs;
                    Enter(timer, now, timer.PeriodMs - (late > 0 ? late % timer.PeriodMs : late));
                }
            }
        }

        Array.ForEach<IThreadPoolWorkItem>(due, run);
    }

    private sealed class Slot(long due) : LinkedList<SlottedTimer>
    {
        /// <summary>Milliseconds since this time was made.</summary>
        public long Due => due;

        public ITimer? Timer { get; set; }
    }

    private sealed class SlottedTimer(SlottedTime time, TimerCallback callback, object? state) : ITimer, IThreadPoolWorkItem
    {
        private readonly ExecutionContext? _context = ExecutionContext.Capture();
        private TaskCompletionSource? _quiet;
        private int _running;
        private bool _isDisposed;

        public LinkedListNode<SlottedTimer> Node => field ??= new(this);

        public long PeriodMs { get; private set; }

        /// <summary>When it would ring if it had a slot of its own.</summary>
        public long DueMs { get; set; }

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            var (waitMs, periodMs) = (Milliseconds(dueTime), Milliseconds(period));
            lock (time._gate)
            {
                time.Leave(this);
                PeriodMs = periodMs;
                if (waitMs != Timeout.Infinite && !_isDisposed)
                {
                    time.Enter(this, time.NowMs, waitMs);
                }

                return !_isDisposed;
            }
        }

        public void Execute()
        {
            lock (time._gate)
            {
                if (_isDisposed)
                {
                    return;
                }

                _running++;
            }

            if (_context is null)
            {
                callback(state);
            }
            else
            {
                ExecutionContext.Run(_context, callback.Invoke, state);
            }

            lock (time._gate)
            {
                if (--_running == 0)
                {
                    _quiet?.SetResult();
                }
            }
        }

        public void Dispose()
        {
            lock (time._gate)
            {
                _isDisposed = true;
                time.Leave(this);
            }
        }

        /// <summary>Ends when no callback runs any more.</summary>
        public ValueTask DisposeAsync()
        {
            Dispose();
            lock (time._gate)
            {
                return _running == 0 ? default : new((_quiet ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task);
            }
        }

        private static long Milliseconds(TimeSpan span) => (long)span.TotalMilliseconds is >= Timeout.Infinite and <= WaitMaxMs and var milliseconds
            ? milliseconds
            : throw new ArgumentOutOfRangeException(nameof(span), span, "a timer waits for ever, or for 0 ms to 49 days");
    }
}
