using MesosOrleans.AgentHost.Containerizers.Cgroups;
using MesosOrleans.Protocol;
using MesosOrleans.Values;

namespace MesosOrleans.ExternalContainerizer.Plans;

/// <summary>
/// Resources as limits (rules 16.12 and 16.13, which hold for the agent's own containers too): 1024 shares a CPU, at least 10; a quota of whole periods of 100 ms if that is asked
/// for; memory in bytes, at least 32 MB. Null: not limited.
/// </summary>
internal sealed record ContainerLimits(long? CpuShares, long? CpuQuotaMicroseconds, long? MemoryBytes)
{
    public const long PeriodMicroseconds = 100_000;
    private const long SharesPerCpu = 1024, SharesMin = 10, QuotaMin = 1_000, Megabyte = 1024 * 1024, MemoryMin = 32 * Megabyte;

    /// <summary>The memory request of a container that may use more; null for other containers.</summary>
    public long? MemoryReservation { get; init; }

    public ContainerLimits WithBurst(ResourceLimits limits)
    {
        var memory = limits.Mem is { } megabytes ? (long)CgroupMemory.BurstLimit(megabytes) : MemoryBytes;
        var quota = limits.Cpus is { } cpus ? CgroupCpu.QuotaMicroseconds(cpus) : CpuQuotaMicroseconds;
        return this with
        {
            CpuQuotaMicroseconds = quota == CgroupCpu.NoQuota ? null : quota,
            MemoryBytes = memory,
            MemoryReservation = memory > MemoryBytes ? MemoryBytes : null,
        };
    }

    /// <summary>An update keeps what it does not name, so it must replace the reservation of a burst that has ended.</summary>
    public ContainerLimits ForUpdate() => this with { MemoryReservation = MemoryReservation ?? MemoryBytes };

    public static ContainerLimits Of(Resources resources, bool cpuQuota)
    {
        var (cpus, mem) = (resources.Milli("cpus"), resources.Milli("mem"));
        return new ContainerLimits(
            cpus > 0 ? Math.Max(SharesMin, cpus * SharesPerCpu / 1000) : null,
            cpus > 0 && cpuQuota ? Math.Max(QuotaMin, cpus * PeriodMicroseconds / 1000) : null,
            mem > 0 ? Math.Max(MemoryMin, checked(mem * Megabyte) / 1000) : null);
    }
}
