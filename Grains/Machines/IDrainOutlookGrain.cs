using System.Collections.Immutable;

namespace MesosOrleans.Machines;

/// <summary>The part of the machines grain that a drain's preview asks. Silos of earlier releases lack it.</summary>
[Alias("mesos.IDrainOutlookGrain")]
internal interface IDrainOutlookGrain : IGrainWithStringKey
{
    /// <param name="targets">Host names and agent IDs.</param>
    [Alias("PreviewDrain")]
    Task<DrainOutlook> PreviewDrain(ImmutableArray<string> targets);
}
