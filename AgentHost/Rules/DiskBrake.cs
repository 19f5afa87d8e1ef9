namespace MesosOrleans.AgentHost.Teams;

/// <param name="Written">The bytes of the pages that processes have made dirty, also by overwriting.</param>
/// <param name="SystemTicks">Their time in the kernel.</param>
internal readonly record struct DiskWork(long Written, long SystemTicks)
{
    public static DiskWork Sum(IEnumerable<DiskWork> parts) =>
        parts.Aggregate(default(DiskWork), (sum, one) => new(sum.Written + one.Written, sum.SystemTicks + one.SystemTicks));

    /// <summary>The counts fall when a process ends whose parent lies outside its container.</summary>
    public DiskWork Since(DiskWork former) => new(Math.Max(0, Written - former.Written), Math.Max(0, SystemTicks - former.SystemTicks));
}

/// <summary>
/// Says when a team must pause, because it would fill the disk before the agent has measured who takes it. The brake acts at the level
/// where <see cref="DiskJudge"/> stops a team, and again each time that the rest has halved. Not safe for several threads.
/// </summary>
internal sealed class DiskBrake
{
    /// <summary>No writer is assumed to be faster.</summary>
    private const double MaxBytesPerSecond = 4e9;

    private static readonly TimeSpan MinWait = TimeSpan.FromMilliseconds(2), MaxWait = TimeSpan.FromSeconds(1);

    /// <summary>Measuring many files can take this long.</summary>
    private static readonly TimeSpan Measuring = TimeSpan.FromSeconds(30);

    private long _level;

    /// <summary>Returns the teams that must pause. That is none if the rest would outlast the measuring.</summary>
    /// <param name="teams">What each has done since the last count.</param>
    /// <param name="taken">The bytes by which the free room has fallen since then.</param>
    /// <param name="within">The time since then.</param>
    /// <param name="free">The bytes that are left.</param>
    /// <param name="keepsFalling">Whether the last count was at the level before.</param>
    public static List<string> Choose(Dictionary<string, DiskWork> teams, long taken, TimeSpan within, long free, bool keepsFalling)
    {
        if (taken <= 0 || taken * (Measuring / within) < free) return [];

        var writers = teams.Where(team => team.Value.Written >= taken / 4).ToList();
        if (writers.Sum(team => team.Value.Written) >= taken / 2) return writers.ConvertAll(team => team.Key);

        // One step, such as a large fallocate, says nothing against a busy team.
        if (!keepsFalling) return [];

        // New inodes and small allocations dirty few pages, but they keep the kernel busy. A wrong guess is mended at the next level.
        var busy = teams.Where(team => team.Value.SystemTicks > 0).OrderByDescending(team => team.Value.SystemTicks);
        return [.. busy.Take(1).Select(team => team.Key)];
    }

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
