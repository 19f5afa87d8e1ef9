using MesosOrleans.Http;
using MesosOrleans.Pages;
using MesosOrleans.Services;
using MesosOrleans.Silo.Services;

namespace MesosOrleans.Silo.Web.Feeds;

/// <summary>Reads the <see cref="ServiceHealth"/> for the cluster's feed, which must go on while the scheduler does not answer.</summary>
internal sealed class ServiceHealthReader(IGrainFactory grains, TimeProvider time)
{
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromMilliseconds(500);

    private Task<ServicesView>? _reading;
    private ServiceHealth? _last;

    public async Task<ServiceHealth?> Read(ClusterView cluster, CancellationToken cancelled)
    {
        if (!cluster.Frameworks.Any(framework => framework.Info.Name == FrameworkSession.FrameworkName))
        {
            return null;
        }

        // A slow answer is used by a later reading.
        var reading = _reading ?? grains.Services().ReadAll();
        await ((Task)reading).WaitAsync(ReadTimeout, time, cancelled).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _reading = reading.IsCompleted ? null : reading;
        return _last = reading.IsCompletedSuccessfully ? new(await reading) : _last;
    }
}
