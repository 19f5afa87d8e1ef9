using System.Globalization;

namespace MesosOrleans.AgentHost.Containerizers.Cgroups;

/// <summary>The arithmetic of <c>cgroups/mem</c> (rule 16.12; Mesos 0.19 <c>src/slave/containerizer/isolators/cgroups/mem.cpp</c>).</summary>
internal sealed record CgroupMemory(CgroupVersion Version)
{
    /// <summary>The kernel takes this limit as none, in both versions.</summary>
    public const ulong Unlimited = long.MaxValue - 4095;

    private const ulong Megabyte = 1024 * 1024, LimitMin = 32 * Megabyte;

    /// <summary>What the kernel reclaims first beyond; in version 2 it is put the other way: what it reclaims last up to.</summary>
    public string SoftLimitFile => Version == CgroupVersion.V1 ? "memory.soft_limit_in_bytes" : "memory.low";

    public string HardLimitFile => Version == CgroupVersion.V1 ? "memory.limit_in_bytes" : "memory.max";

    /// <summary>Limits memory and swap together in version 1, and swap alone in version 2.</summary>
    public string SwapLimitFile => Version == CgroupVersion.V1 ? "memory.memsw.limit_in_bytes" : "memory.swap.max";

    public string UsageFile => Version == CgroupVersion.V1 ? "memory.usage_in_bytes" : "memory.current";

    public string PeakFile => Version == CgroupVersion.V1 ? "memory.max_usage_in_bytes" : "memory.peak";

    /// <summary>Has <c>oom_kill</c>, how often the kernel had to kill.</summary>
    public string EventsFile => Version == CgroupVersion.V1 ? "memory.oom_control" : "memory.events";

    /// <summary>Bytes for thousandths of megabytes, not below 32 MB.</summary>
    public static ulong Limit(long milliMegabytes) => Math.Max(LimitMin, (ulong)Math.Max(0, milliMegabytes) * Megabyte / 1000);

    /// <summary>The bytes of a task's memory limit, which may be infinite.</summary>
    public static ulong BurstLimit(double megabytes) => (ulong)Math.Clamp(megabytes * Megabyte, LimitMin, Unlimited);

    /// <summary>The <c>oom_score_adj</c> of a container that may burst: the less it requested, the sooner it is killed.</summary>
    public static int OomScore(long requestBytes, long ceilingBytes) => (int)Math.Max(0, 1000 - (1000.0 * requestBytes / ceilingBytes));

    /// <summary>
    /// The hard limit to set: the first one, and a higher one, at once; a lower one only if it is above what is used, since
    /// else the kernel would kill (Mesos never lowers it).
    /// </summary>
    /// <param name="current">The one in force; null if there is none yet.</param>
    /// <param name="wanted">The one that was asked for.</param>
    /// <param name="used">Bytes in use.</param>
    /// <returns>Null to leave it.</returns>
    public static ulong? HardLimit(ulong? current, ulong wanted, ulong used) =>
        current == wanted || (wanted < current && used > wanted) ? null : wanted;

    /// <param name="used">Of <see cref="UsageFile"/>.</param>
    /// <param name="stat">The text of <c>memory.stat</c>; null if it cannot be read.</param>
    public MemoryUsage Usage(ulong? used, string? stat) => new()
    {
        MemRssBytes = used,
        MemFileBytes = ControlText.Of(stat, Version == CgroupVersion.V1 ? "total_cache" : "file"),
        MemAnonBytes = ControlText.Of(stat, Version == CgroupVersion.V1 ? "total_rss" : "anon"),
        MemMappedFileBytes = ControlText.Of(stat, Version == CgroupVersion.V1 ? "total_mapped_file" : "file_mapped"),
        MemSwapBytes = ControlText.Of(stat, "total_swap"),
        MemUnevictableBytes = ControlText.Of(stat, Version == CgroupVersion.V1 ? "total_unevictable" : "unevictable"),
    };

    /// <summary>The words of Mesos.</summary>
    public static string LimitExceeded(ulong limit, ulong? peak, string? stat) =>
        $"Memory limit exceeded: Requested: {Text(limit)} Maximum Used: {(peak is { } bytes ? Text(bytes) : "unknown")}\n\nMEMORY STATISTICS: \n{stat}";

    private static string Text(ulong bytes) => bytes % Megabyte == 0
        ? string.Create(CultureInfo.InvariantCulture, $"{bytes / Megabyte}MB")
        : string.Create(CultureInfo.InvariantCulture, $"{bytes}B");
}

/// <summary>A value is null if its file could not be read.</summary>
internal readonly record struct MemoryUsage(
    ulong? MemRssBytes, ulong? MemFileBytes, ulong? MemAnonBytes, ulong? MemMappedFileBytes,
    ulong? MemSwapBytes, ulong? MemUnevictableBytes);
