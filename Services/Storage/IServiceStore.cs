using MesosOrleans.Registrar;

namespace MesosOrleans.Services;

/// <summary>The records as they were when the scheduler started.</summary>
internal interface IStoredRecords
{
    IReadOnlyDictionary<string, T> All<T>(RecordKind<T> kind);
}

internal interface IServiceStore
{
    Task<IStoredRecords> Load(CancellationToken cancel);

    /// <summary>False if another scheduler has taken over.</summary>
    Task<bool> IsCurrent();

    /// <summary>Writes all or nothing. Throws if another scheduler has written since <see cref="Load"/>.</summary>
    Task Write(IReadOnlyDictionary<(string Kind, string Key), object?> writes, CancellationToken cancel);
}
