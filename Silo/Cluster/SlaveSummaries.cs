using System.Collections.Concurrent;
using MesosOrleans.Protocol;
using MesosOrleans.Slaves;

namespace MesosOrleans.Silo.Cluster;

/// <summary>
/// The summaries of the slaves, for one reader that follows the cluster. It asks only the slaves that have changed. A ping does not
/// count as a change, so a summary's time of contact may be old.
/// </summary>
internal sealed class SlaveSummaries(SlaveChangeFollower changes)
{
    private readonly ConcurrentDictionary<SlaveId, SlaveView> _views = new();

    /// <summary>Begins a reading.</summary>
    public Task Invalidate() => changes.Invalidate(_views);

    public async Task<SlaveView> Summarize(ISlaveGrain slave)
    {
        var id = new SlaveId(slave.GetPrimaryKeyString());
        if (!_views.TryGetValue(id, out var view))
        {
            view = await slave.Summarize();
            _views[id] = view;
        }

        return view;
    }
}
