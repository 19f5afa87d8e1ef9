using MesosOrleans.Registrar;

namespace MesosOrleans.Audit;

/// <summary>Keeps the audit trail in the registry. Only silos may call it.</summary>
[Alias("mesos.IAuditGrain")]
internal interface IAuditGrain : IGrainWithStringKey
{
    /// <summary>Returns when the entries are stored. A repeated entry is stored once.</summary>
    [Alias("Append")]
    Task Append(AuditEntry[] entries, int capacity);

    /// <inheritdoc cref="AuditTrail.Read"/>
    [Alias("Read")]
    Task<AuditEntry[]> Read(string? principal, DateTimeOffset? since, int limit);
}

[GrainType("audit")]
internal sealed class AuditGrain(RegistryRecordsClient registry, RecordCodec codec, TimeProvider time) : Grain, IAuditGrain
{
    private readonly FencedRecords<long> _records = new(registry, codec, RecordKinds.AuditWriter, time) { KeepsValues = false };
    private AuditTrail? _trail;

    public async Task Append(AuditEntry[] entries, int capacity)
    {
        var trail = _trail ?? await Load();

        // Until the commit has succeeded, the trail in memory is ahead of the registry.
        _trail = null;
        var (added, dropped) = trail.Append(entries, capacity);
        foreach (var entry in added) _records.Put(RecordKinds.Audit, KeyOf(entry), entry);
        foreach (var entry in dropped) _records.Delete(RecordKinds.Audit, KeyOf(entry));
        if (await _records.Commit(trail.LastNumber) != WriteOutcome.Written)
        {
            throw new TimeoutException("the registry has not confirmed the entries");
        }

        _trail = trail;
    }

    public async Task<AuditEntry[]> Read(string? principal, DateTimeOffset? since, int limit)
    {
        if (_trail is null || !await _records.IsCurrent()) _trail = await Load();

        return _trail.Read(principal, since, limit);
    }

    private static string KeyOf(AuditEntry entry) => entry.Id.ToString("N");

    private async Task<AuditTrail> Load() =>
        new(codec.GetAll(await _records.Load((RecordKinds.Audit.Name, null)), RecordKinds.Audit).Values);
}
