using MesosOrleans.Authentication;
using MesosOrleans.Connection;

namespace MesosOrleans.Cli.Cluster;

/// <summary>What is shown to agents, so that the user's secret never reaches one: passes of the silos, which are asked for when they are needed and kept for half of their life. Safe for several threads.</summary>
internal sealed class SlavePasses(MasterHttp master) : IDisposable
{
    private readonly SemaphoreSlim _asking = new(1);
    private PassesDocument? _known;
    private long _since;
    private bool _hasAsked;

    /// <summary>For the agent of a slave, by its ID; null: the silos vouch for nobody there.</summary>
    public async Task<string?> Of(string slave, CancellationToken cancel) =>
        master.Credential is not null ? (await Current(cancel))?.Passes.GetValueOrDefault(slave) : null;

    public void Dispose() => _asking.Dispose();

    private async Task<PassesDocument?> Current(CancellationToken cancel)
    {
        await _asking.WaitAsync(cancel);
        try
        {
            if (!_hasAsked || (_known is { } old && TimeProvider.System.GetElapsedTime(_since).TotalSeconds > old.LifetimeSecs / 2))
            {
                (_known, _since, _hasAsked) = (await master.Passes(cancel), TimeProvider.System.GetTimestamp(), true);
            }

            return _known;
        }
        catch (MasterUnreachableException) when (_known is not null)
        {
            // The passes have half of their life left, which outlasts a silo's restart.
            return _known;
        }
        finally
        {
            _asking.Release();
        }
    }
}
