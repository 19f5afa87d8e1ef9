using System.Collections.Immutable;

namespace MesosOrleans.Registrar;

/// <summary>Gives a silo's grains the registry's records.</summary>
public sealed class RegistryRecordsClient(IGrainFactory grains)
{
    private volatile bool _isSupported;

    /// <summary>Returns null while a silo of format version 1 hosts the registrar, during a rolling upgrade.</summary>
    public async Task<RecordTable?> Read(params ImmutableArray<(string Kind, string? Key)> selection)
    {
        if (!_isSupported && !(await grains.Registrar().Read(brief: true)).KeepsRecords)
        {
            return null;
        }

        _isSupported = true;
        return RecordTable.Empty.With(await Call(registrar => registrar.ReadRecords(selection)));
    }

    /// <summary>Returns false if another writer came first: read again.</summary>
    public async Task<bool> Write(ImmutableArray<RegistryRecord> writes) =>
        writes.IsEmpty || await Call(registrar => registrar.WriteRecords(writes));

    private async Task<T> Call<T>(Func<IRegistryRecordsGrain, Task<T>> call)
    {
        try
        {
            return await call(grains.Registrar().AsReference<IRegistryRecordsGrain>());
        }
        catch
        {
            // The registrar may have moved to an older silo.
            _isSupported = false;
            throw;
        }
    }
}
