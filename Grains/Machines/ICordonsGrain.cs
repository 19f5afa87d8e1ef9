using System.Collections.Immutable;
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
