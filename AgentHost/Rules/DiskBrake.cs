namespace MesosOrleans.AgentHost.Teams;

/// <summary>
/// Says when a team must pause, because it would fill the disk before the agent has measured who takes it. The brake acts at the level
/// where <see cref="DiskBlame"/> stops a team, and again each time that the rest has halved. Not safe for several threads.
/// </summary>
internal sealed class DiskBrake
{
    /// <summary>No writer is assumed to be faster.</summary>
    private const double MaxBytesPerSecond = 4e9;

    private static readonly TimeSpan MinWait = TimeSpan.FromMilliseconds(2), MaxWait = TimeSpan.FromSeconds(1);

    /// <summary>Measuring many files can take this long.</summary>
    private static readonly TimeSpan Measuring = TimeSpan.FromSeconds(30);

    private long _level;

    /// <summary>Whether a team that has written so much in this time would take the rest while the agent measures.</summary>
    public static bool IsTooFast(long written, TimeSpan within, long free) => written > 0 && written * (Measuring / within) >= free;

    /// <summary>Returns true if the free bytes have fallen to the next level.</summary>
    public bool Note(long free, long headroom)
    {
        var isReached = free < _level;
        var next = free >= headroom / 2 ? headroom / 2 : free / 2;

        // A disk that stays full must not be watched closely for ever.
        if (next < headroom / 200) next = 0;
        _level = isReached ? next : Math.Max(_level, next);
        return isReached;
    }

    /// <summary>The time in which no writer can pass the next level.</summary>
    public TimeSpan WaitAt(long free) => _level == 0
        ? MaxWait
        : TimeSpan.FromSeconds(Math.Clamp((free - _level) / MaxBytesPerSecond, MinWait.TotalSeconds, MaxWait.TotalSeconds));
}
