using MesosOrleans.Http;
using MesosOrleans.Http.Operators;
using MesosOrleans.Quota;
using MesosOrleans.Services;
using MesosOrleans.Silo.Http;

namespace MesosOrleans.Silo.Cluster;

/// <summary>One reading of the cluster.</summary>
/// <param name="View">The agents, frameworks and tasks, with every task that has ended since the reading before.</param>
/// <param name="Weights">The weights by role.</param>
/// <param name="At">When the view was read.</param>
/// <param name="Usage">The roles' quota and use, if the allocator answered.</param>
/// <param name="Services">The services, if the cluster has any and their scheduler has answered once.</param>
internal sealed record ClusterReading(
    ClusterView View, IReadOnlyDictionary<string, double> Weights, DateTimeOffset At, UsageReport? Usage, ServicesView? Services);

/// <summary>Reads the cluster once for all who follow it on this silo: the subscribers of the operator API, and the web UI.</summary>
internal sealed class ClusterFeed(
    ClusterReader cluster, SlaveSummaries slaves, ServiceHealthReader health, TimeProvider time, ILogger<ClusterFeed> log)
    : Feed<ClusterReading>(time, log)
{
    private readonly TimeProvider _time = time;
    private readonly EndMarks _ends = new(Guid.NewGuid());

    protected override async Task<ClusterReading> Read(CancellationToken cancelled)
    {
        await slaves.Invalidate();
        var view = await cluster.Read(cancelled, _ends, slaves.Summarize);
        var weights = await cluster.ReadWeights(cancelled);
        var at = _time.GetUtcNow();
        var usage = await cluster.ReadUsage(cancelled);
        var services = await health.Read(view, cancelled);
        return new(view, weights, at, usage, services);
    }
}
