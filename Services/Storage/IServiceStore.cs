namespace MesosOrleans.Services;

/// <summary>A kind of record, whose values Orleans can serialize. The name is stored, so it never changes.</summary>
internal sealed record StoredKind<T>(string Name);

/// <summary>The records as they were when the scheduler started.</summary>
internal interface IStoredRecords
{
    IReadOnlyDictionary<string, T> All<T>(StoredKind<T> kind);
}

internal interface IServiceStore
{
    Task<IStoredRecords> Load(CancellationToken cancel);

    /// <summary>False if another scheduler has taken over.</summary>
    Task<bool> IsCurrent();

    /// <summary>Writes all or nothing. Throws if another scheduler has written since <see cref="Load"/>.</summary>
    Task Write(IReadOnlyDictionary<(string Kind, string Key), object?> writes, CancellationToken cancel);
}
