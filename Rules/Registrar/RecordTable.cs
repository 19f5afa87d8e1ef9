using System.Collections.Immutable;

namespace MesosOrleans.Registrar;

/// <summary>The registry's records, by kind and key. It is immutable, and keeps kinds that this version does not know.</summary>
public sealed class RecordTable
{
    public static readonly RecordTable Empty = new(ImmutableDictionary<(string, string), RegistryRecord>.Empty);

    private readonly ImmutableDictionary<(string Kind, string Key), RegistryRecord> _records;

    private RecordTable(ImmutableDictionary<(string, string), RegistryRecord> records) => _records = records;

    public int Count => _records.Count;

    public IEnumerable<RegistryRecord> All => _records.Values;

    public RegistryRecord? Find(string kind, string key = "") => _records.GetValueOrDefault((kind, key));

    public IEnumerable<RegistryRecord> OfKind(string kind) => All.Where(record => record.Kind == kind);

    /// <summary>The write that replaces this table's record, or deletes it if the value is null.</summary>
    public RegistryRecord Next(string kind, string key, byte[]? value) => new(kind, key, (Find(kind, key)?.Revision ?? 0) + 1, value);

    /// <summary>False if one of the records has changed since the writer read it.</summary>
    public bool Accepts(IEnumerable<RegistryRecord> writes) =>
        writes.All(write => write.Revision == Next(write.Kind, write.Key, null).Revision);

    public RecordTable With(IEnumerable<RegistryRecord> writes) => new(writes.Aggregate(_records, (records, write) =>
        write.Value is null ? records.Remove((write.Kind, write.Key)) : records.SetItem((write.Kind, write.Key), write)));
}
