using System.Collections.Immutable;

namespace MesosOrleans.Machines;

/// <summary>Lets the service scheduler run tasks on the volumes of drained agents. The scheduler tells a new allocator again.</summary>
[Alias("mesos.IOpeningGrain")]
internal interface IOpeningGrain : IGrainWithStringKey
{
    /// <param name="agents">The IDs of all that are open from now on, sorted.</param>
    [Alias("Open")]
    Task Open(ImmutableArray<string> agents);
}
