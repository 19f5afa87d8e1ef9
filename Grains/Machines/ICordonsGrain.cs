using System.Collections.Immutable;
using MesosOrleans.Allocation;
using MesosOrleans.Protocol;

namespace MesosOrleans.Machines;

/// <summary>What the machines grain needs from the allocator.</summary>
[Alias("mesos.ICordonsGrain")]
internal interface ICordonsGrain : IGrainWithStringKey
{
    /// <summary>Calls off the agents' drains and deactivations, and reads the cordons from the registry again.</summary>
    [Alias("Refresh")]
    Task Refresh(ImmutableArray<SlaveId> reactivated);
}

/// <summary>Lets the machines grain update the <c>drain</c> records. Silos without this interface finish drains in the allocator.</summary>
[Alias("mesos.IDrainRecordsGrain")]
internal interface IDrainRecordsGrain : IGrainWithStringKey
{
    /// <summary>Marks the drains as done, except those that were called off or ordered anew meanwhile.</summary>
    [Alias("Finish")]
    Task Finish(ImmutableDictionary<SlaveId, SlaveDrain> drains);
}
