namespace MesosOrleans.VolumeSteps;

/// <summary>Decides how restic runs.</summary>
internal static class ResticRules
{
    /// <summary>A live restic renews its lock every 5 minutes, and <c>restic unlock</c> removes those of this age.</summary>
    public static readonly TimeSpan LockLifetime = TimeSpan.FromMinutes(30);

    /// <summary>restic starts workers for each processor, and each has about this many MB of buffers.</summary>
    private const double MegabytesPerProcessor = 128;

    /// <summary>The rest of the task's memory is for the helper and for what Go does not count.</summary>
    private const double HeapShare = 0.6;

    public static int Processors(double megabytes, int cores) => Math.Clamp((int)(megabytes / MegabytesPerProcessor), 1, cores);

    /// <summary>Go lets its heap grow to twice its live data, unless it knows a limit.</summary>
    public static int HeapMegabytes(double megabytes) => (int)(megabytes * HeapShare);

    /// <summary>
    /// Whether <c>restic unlock</c> would remove a lock, and only expired ones. It also removes each lock with its own host name whose
    /// process it cannot signal, which is true of a live restic of another user or PID namespace.
    /// </summary>
    public static bool MayUnlock(IReadOnlyCollection<ResticLock> locks, string hostname, DateTimeOffset now)
    {
        bool IsExpired(ResticLock one) => now - one.Time > LockLifetime;
        return locks.Any(IsExpired) && locks.All(one => IsExpired(one) || one.Hostname != hostname);
    }

    /// <summary>Makes a path a pattern for <c>--include</c> and <c>--exclude</c> that matches only itself.</summary>
    public static string PatternOf(string path) =>
        string.Concat(path.Select(c => c is '[' or ']' or '*' or '?' or '\\' ? $"\\{c}" : $"{c}"));
}
