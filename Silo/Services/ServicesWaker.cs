using MesosOrleans.Registrar;
using MesosOrleans.Services;
using MesosOrleans.Silo.Http;

namespace MesosOrleans.Silo.Services;

/// <summary>Starts the scheduler after its silo was lost. A cluster without services pays one read whenever its silos change.</summary>
internal sealed class ServicesWaker(IGrainFactory grains, RegistryRecordsClient registry, ISiloGateways silos)
{
    private string? _checkedSilos;
    private bool _isUsed;

    /// <summary>Whether there has ever been a service or job. Asking the scheduler itself would start it.</summary>
    public async Task<bool> IsUsed() =>
        _isUsed || (_isUsed = await registry.Read((ServiceRecords.Writer.Name, ""), (ServiceRecords.Restored.Name, "")) is { Count: > 0 });

    public async Task Wake()
    {
        if (!_isUsed && silos.Version is var version && version != _checkedSilos)
        {
            await IsUsed();
            _checkedSilos = version;
        }

        if (_isUsed)
        {
            await grains.Services().Events(after: null);
        }
    }
}
