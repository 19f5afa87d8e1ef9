using System.Collections.Immutable;

namespace MesosOrleans.Registrar;

/// <summary>Reads more records than fit into one message. Only a registrar with <see cref="RegistryView.PagesRecords"/> has it.</summary>
[Alias("mesos.IRegistryPagesGrain")]
internal interface IRegistryPagesGrain : IGrainWithStringKey
{
    /// <summary>Page 0 of <see cref="IRegistryRecordsGrain.ReadRecords"/>.</summary>
    [Alias("ReadFirstPage")]
    Task<RecordPage> ReadFirstPage(ImmutableArray<(string Kind, string? Key)> selection);

    /// <inheritdoc cref="RecordReadings.Continue"/>
    [Alias("ReadPage")]
    Task<RecordPage?> ReadPage(Guid reading, int page);
}
