using System.Collections.Immutable;

namespace MesosOrleans.Registrar;

/// <summary>A part of the records that one read has selected.</summary>
/// <param name="Records">The records of this page.</param>
/// <param name="Reading">Names the read in the request for the next page. Null on the last page.</param>
[GenerateSerializer, Immutable, Alias("mesos.RecordPage")]
internal sealed record RecordPage([property: Id(0)] ImmutableArray<RegistryRecord> Records, [property: Id(1)] Guid? Reading);
