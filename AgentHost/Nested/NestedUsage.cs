using System.Collections.Immutable;
using System.Numerics;
using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Nested;

/// <summary>Adds the usage of nested containers to their parents', so that each executor has one entry, as in Mesos.</summary>
internal static class NestedUsage
{
    public static ImmutableArray<ContainerUsage> Fold(IReadOnlyCollection<ContainerUsage> all)
    {
        var byParent = all.ToLookup(usage => usage.Spec.Parent);
        return [.. byParent[null].Select(top => top with { Statistics = byParent[top.Spec.Id].Aggregate(top.Statistics, Add) })];
    }

    private static ResourceStatistics Add(ResourceStatistics sum, ContainerUsage child)
    {
        var own = child.Statistics;
        sum = sum with
        {
            CpusUserTimeSecs = Plus(sum.CpusUserTimeSecs, own.CpusUserTimeSecs),
            CpusSystemTimeSecs = Plus(sum.CpusSystemTimeSecs, own.CpusSystemTimeSecs),
            CpusNrPeriods = Plus(sum.CpusNrPeriods, own.CpusNrPeriods),
            CpusNrThrottled = Plus(sum.CpusNrThrottled, own.CpusNrThrottled),
            CpusThrottledTimeSecs = Plus(sum.CpusThrottledTimeSecs, own.CpusThrottledTimeSecs),
            MemRssBytes = Plus(sum.MemRssBytes, own.MemRssBytes),
            MemFileBytes = Plus(sum.MemFileBytes, own.MemFileBytes),
            MemAnonBytes = Plus(sum.MemAnonBytes, own.MemAnonBytes),
            MemMappedFileBytes = Plus(sum.MemMappedFileBytes, own.MemMappedFileBytes),
            MemTotalBytes = Plus(sum.MemTotalBytes, own.MemTotalBytes),
            MemCacheBytes = Plus(sum.MemCacheBytes, own.MemCacheBytes),
            MemSwapBytes = Plus(sum.MemSwapBytes, own.MemSwapBytes),
            MemUnevictableBytes = Plus(sum.MemUnevictableBytes, own.MemUnevictableBytes),
            DiskUsedBytes = Plus(sum.DiskUsedBytes, own.DiskUsedBytes),
        };
        return child.Spec.SharesCgroups ? sum : sum with
        {
            CpusLimit = Plus(sum.CpusLimit, own.CpusLimit),
            CpusSoftLimit = Plus(sum.CpusSoftLimit, own.CpusSoftLimit),
            MemLimitBytes = Plus(sum.MemLimitBytes, own.MemLimitBytes),
            MemSoftLimitBytes = Plus(sum.MemSoftLimitBytes, own.MemSoftLimitBytes),
        };
    }

    private static T? Plus<T>(T? one, T? other)
        where T : struct, INumber<T> => one + other ?? one ?? other;
}
