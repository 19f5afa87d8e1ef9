using System.Collections.Immutable;

namespace MesosOrleans.Machines;

/// <summary>Keeps sick machines from the allocator's offers. Nothing is stored: the machines grain tells a new allocator again.</summary>
[Alias("mesos.IWithholdingGrain")]
internal interface IWithholdingGrain : IGrainWithStringKey
{
    /// <param name="machines">All that are withheld from now on, sorted.</param>
    [Alias("Withhold")]
    Task Withhold(ImmutableArray<string> machines);
}
