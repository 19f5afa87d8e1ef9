using MesosOrleans.Silo.Cluster;
using Microsoft.AspNetCore.Components;

namespace MesosOrleans.Silo.Web;

/// <summary>A page of the service scheduler, which is drawn again after each reading of its feed.</summary>
public abstract class SchedulerPage : ComponentBase, IDisposable
{
    private static readonly TimeSpan FirstReadTimeout = TimeSpan.FromSeconds(1.5);

    private readonly List<IDisposable> _watches = [];

    [Inject]
    internal VisibleModels Visible { get; set; } = null!;

    public void Dispose()
    {
        _watches.ForEach(watch => watch.Dispose());
        GC.SuppressFinalize(this);
    }

    private protected Task Watch<T>(Feed<T> feed)
        where T : class
    {
        _watches.Add(feed.Watch(() => _ = InvokeAsync(StateHasChanged)));
        return feed.Fresh(FirstReadTimeout);
    }
}
