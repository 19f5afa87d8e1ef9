using System.Collections.Immutable;

namespace MesosOrleans.Flags;

/// <summary>
/// The flags of the agent host that say what comes into sandboxes and how long they stay, as Mesos 0.19.0 names them (src/slave/flags.hpp), and
/// <c>gc_disk_headroom</c> and <c>fetcher_stall_timeout</c> of later versions.
/// </summary>
public static class SandboxFlags
{
    /// <summary>Where relative URIs of a command begin; empty if there is no such place.</summary>
    public static readonly Flag<string> FrameworksHome = Flag.Of("frameworks_home", FlagKinds.Text, "",
        "Base directory for relative URIs. Any task can fetch its contents.");

    /// <summary>Where Hadoop is installed; empty to look for <c>hadoop</c> in the PATH.</summary>
    public static readonly Flag<string> HadoopHome = Flag.Of("hadoop_home", FlagKinds.Text, "",
        "Hadoop installation that fetches hdfs and s3 URIs. By default, hadoop is found on the PATH.");

    /// <summary>How long a server may be silent while something is fetched from it.</summary>
    public static readonly Flag<TimeSpan> FetcherStallTimeout = Flag.Duration("fetcher_stall_timeout", "1mins",
        "Fails a fetch that receives no data for this long.", min: TimeSpan.FromMilliseconds(1), max: TimeSpan.FromDays(28));

    /// <summary>How much the URIs of one command may bring.</summary>
    public static readonly Flag<long> FetcherSizeLimit = Flag.Of("fetcher_size_limit", FlagKinds.Bytes(0, long.MaxValue, 100L << 30), "1TB",
        "Maximum size of one command's fetched and extracted files. Also capped at 90% of the free disk space.");

    /// <summary>The capacity of the fetcher cache.</summary>
    public static readonly Flag<long> FetcherCacheSize = Flag.Of("fetcher_cache_size", FlagKinds.Bytes(0, long.MaxValue, 2L << 30), "2GB",
        "Capacity of the cache for URIs that set cache. 0B switches the cache off.");

    /// <summary>The parent directory of the fetcher cache; null for the work directory.</summary>
    public static readonly Flag<string?> FetcherCacheDir = Flag.Optional("fetcher_cache_dir", FlagKinds.Path,
        "Parent directory of the fetcher cache, which is emptied at each start. Defaults to --work_dir.");

    /// <summary>How long what nobody uses stays.</summary>
    public static readonly Flag<TimeSpan> GcDelay = Flag.Duration("gc_delay", "1weeks",
        "Maximum time to keep unused sandboxes. They are deleted sooner as the disk fills.");

    /// <summary>The part of the disk that shall stay free.</summary>
    public static readonly Flag<decimal> GcDiskHeadroom = Flag.Of("gc_disk_headroom", FlagKinds.Number(0, 1, 0.1m), "0.1",
        "Fraction of the disk to keep free. Sandboxes are kept for --gc_delay * max(0, 1 - headroom - disk usage).");

    /// <summary>How often the disk is looked at.</summary>
    public static readonly Flag<TimeSpan> DiskWatchInterval = Flag.Duration("disk_watch_interval", "1mins",
        "Time between disk usage checks of --work_dir.", min: TimeSpan.FromMilliseconds(1), max: TimeSpan.FromDays(28));

    /// <summary>All of them.</summary>
    public static ImmutableArray<Flag> All { get; } =
    [
        FrameworksHome, HadoopHome, FetcherStallTimeout, FetcherSizeLimit, FetcherCacheSize, FetcherCacheDir,
        GcDelay, GcDiskHeadroom, DiskWatchInterval,
    ];
}
