using MesosOrleans.Http;
using MesosOrleans.Services;
using MesosOrleans.Silo.Services;

namespace MesosOrleans.Silo.Cluster;

/// <summary>Reads the services and their health for the cluster's feed, which must go on while the scheduler does not answer.</summary>
internal sealed class ServiceHealthReader(IGrainFactory grains, TimeProvider time)
{
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromMilliseconds(500);

    private Task<ServicesView>? _reading;
    private ServicesView? _last;

    public async Task<ServicesView?> Read(ClusterView cluster, CancellationToken cancelled)
    {
        if (!cluster.Frameworks.Any(framework => framework.Info.Name == FrameworkSession.FrameworkName))
        {
            return null;
        }

        // A slow answer is used by a later reading.
        var reading = _reading ?? grains.Services().ReadAll();
        await ((Task)reading).WaitAsync(ReadTimeout, time, cancelled).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _reading = reading.IsCompleted ? null : reading;
        return _last = reading.IsCompletedSuccessfully ? await reading : _last;
    }
}
