using System.Collections.Immutable;
using MesosOrleans.Protocol;
using MesosOrleans.Quota;

namespace MesosOrleans.Allocation;

/// <summary>The allocator's calls that only silos make.</summary>
[Alias("mesos.IInternalAllocatorGrain")]
internal interface IInternalAllocatorGrain : IGrainWithStringKey
{
    [Alias("ReadQuotas")]
    Task<ImmutableDictionary<string, RoleQuota>> ReadQuotas();

    /// <summary>See <see cref="MemoryPools"/>.</summary>
    [Alias("ShareMemory")]
    Task<ImmutableArray<TeamShare>> ShareMemory(SlaveId agent, ImmutableArray<TeamUse> uses);

    [Alias("ReadUsage")]
    Task<UsageReport> ReadUsage();

    /// <summary>Returns null once the log has the change.</summary>
    [Alias("UpdateQuota")]
    Task<QuotaRefusal?> UpdateQuota(QuotaUpdate update);

    /// <summary>Calls off the agents' drains and deactivations, and reads the cordons from the registry again.</summary>
    [Alias("RefreshCordons")]
    Task RefreshCordons(ImmutableArray<SlaveId> reactivated);

    /// <summary>Marks the drains as done, except those that were called off or ordered anew meanwhile.</summary>
    [Alias("FinishDrains")]
    Task FinishDrains(ImmutableDictionary<SlaveId, SlaveDrain> drains);

    /// <summary>Keeps sick machines from offers. Nothing is stored: the machines grain tells a new allocator again.</summary>
    /// <param name="machines">All that are withheld from now on, sorted.</param>
    [Alias("Withhold")]
    Task Withhold(ImmutableArray<string> machines);

    /// <summary>Lets the service scheduler run tasks on the volumes of drained agents. The scheduler tells a new allocator again.</summary>
    /// <param name="agents">The IDs of all that are open from now on, sorted.</param>
    [Alias("Open")]
    Task Open(ImmutableArray<string> agents);

    /// <summary>Reads the stored holds. Returns once they are in force, and others' offers of newly held room are rescinded.</summary>
    [Alias("RefreshHolds")]
    Task<AllocationOrders> RefreshHolds();
}
