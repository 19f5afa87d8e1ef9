using System.Collections.Immutable;

namespace MesosOrleans.Security;

/// <summary>What a restore has brought back.</summary>
/// <param name="Id">Tells one restore from the next.</param>
/// <param name="BackupTime">The earliest time if the backup does not say.</param>
/// <param name="Grants">As in <see cref="KnownRights.Grants"/>.</param>
[GenerateSerializer, Immutable, Alias("mesos.RestoredRights")]
internal sealed record RestoredRights(
    [property: Id(0)] Guid Id, [property: Id(1)] DateTimeOffset BackupTime, [property: Id(2)] ImmutableDictionary<string, string> Grants);
