using System.Diagnostics;
using MesosOrleans.Protocol;

namespace MesosOrleans.Bench.Scale;

/// <summary>
/// How long tasks run so that they end, and are followed by the next, at the same rate at all times. Each slave has its own moment in every period, and a task that starts late is
/// shorter by that: else the rate would fall when the masters are slow, and all that one stall has held up would end together again in each period after it.
/// </summary>
internal sealed class TaskRhythm(TimeSpan taskTime)
{
    private readonly long _begin = Stopwatch.GetTimestamp();

    /// <summary>Until each slave runs its second task, and some their third.</summary>
    public TimeSpan Settled => taskTime * 3;

    /// <summary>Of the next task of a slave.</summary>
    public TimeSpan Next(SlaveId slave)
    {
        var (now, moment) = (Stopwatch.GetElapsedTime(_begin) / taskTime, (uint)slave.GetHashCode() / (double)uint.MaxValue);
        // At first every slave wants a task at once; none of those ends before all have begun.
        var earliest = Math.Max(now + 0.5, 1.5);
        return taskTime * (Math.Ceiling(earliest - moment) + moment - now);
    }
}
