using System.Collections.Immutable;

namespace MesosOrleans.Registrar;

/// <summary>Gives a silo's grains the registry's records.</summary>
public sealed class RegistryRecordsClient(IGrainFactory grains)
{
    private volatile bool _isSupported;
    private volatile bool _hasPages;

    /// <summary>Returns null while a silo of format version 1 hosts the registrar, during a rolling upgrade.</summary>
    public async Task<RecordTable?> Read(params ImmutableArray<(string Kind, string? Key)> selection)
    {
        var (mayBeLarge, hasPages) = (selection.Any(wanted => wanted.Key is null), _hasPages);
        if (!_isSupported || (mayBeLarge && !hasPages))
        {
            var view = await grains.Registrar().Read(brief: true);
            if (!view.KeepsRecords)
            {
                return null;
            }

            _hasPages = hasPages = view.PagesRecords;
            _isSupported = true;
        }

        return mayBeLarge && hasPages
            ? await Call(registrar => ReadPages(registrar.AsReference<IRegistryPagesGrain>(), selection))
            : RecordTable.Empty.With(await Call(registrar => registrar.ReadRecords(selection)));
    }

    /// <summary>Returns false if another writer came first: read again.</summary>
    public async Task<bool> Write(ImmutableArray<RegistryRecord> writes) =>
        writes.IsEmpty || await Call(registrar => registrar.WriteRecords(writes));

    private static async Task<RecordTable> ReadPages(IRegistryPagesGrain registrar, ImmutableArray<(string Kind, string? Key)> selection)
    {
        var page = await registrar.ReadFirstPage(selection);
        var table = RecordTable.Empty.With(page.Records);
        for (var number = 1; page.Reading is { } reading; number++)
        {
            page = await registrar.ReadPage(reading, number)
                ?? throw new InvalidOperationException("the registrar restarted while its records were being read; ask again");
            table = table.With(page.Records);
        }

        return table;
    }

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
