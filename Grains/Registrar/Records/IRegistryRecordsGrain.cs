using System.Collections.Immutable;

namespace MesosOrleans.Registrar;

/// <summary>The registrar's records. Grains call it through <see cref="RegistryRecordsClient"/>.</summary>
[Alias("mesos.IRegistryRecordsGrain")]
public interface IRegistryRecordsGrain : IGrainWithStringKey
{
    /// <summary>The selected records, confirmed by a quorum. A null key selects the whole kind.</summary>
    [Alias("ReadRecords")]
    Task<ImmutableArray<RegistryRecord>> ReadRecords(ImmutableArray<(string Kind, string? Key)> selection);

    /// <summary>Stores all of the writes, or none and returns false if one has the wrong revision.</summary>
    [Alias("WriteRecords")]
    Task<bool> WriteRecords(ImmutableArray<RegistryRecord> writes);
}
