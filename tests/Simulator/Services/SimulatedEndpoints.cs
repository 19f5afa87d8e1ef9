using MesosOrleans.Protocol;
using MesosOrleans.Routing;
using MesosOrleans.Services;

namespace MesosOrleans.Bench.Simulation.Cluster;

/// <summary>
/// Does what the endpoints grain does, around the product's <see cref="RouteDirectory"/>. It lives and dies with one service scheduler,
/// and reads that scheduler without delay.
/// </summary>
internal sealed class SimulatedEndpoints(SimulatedCluster cluster, SimulatedProcess silo)
{
    private readonly RouteDirectory _directory = new((_, _) => throw new NotSupportedException("no simulated route has a certificate"));

    /// <summary>The routers that have not been notified since their last pull, by agent ID.</summary>
    private readonly Dictionary<string, SimulatedRouter> _observers = [];

    private RouteCursor _cursor;

    private DateTimeOffset Now => cluster.World.GetUtcNow();

    public void Follow(RouteExport export)
    {
        _directory.Expire(Now);
        while (export.Next(_cursor, _directory.Lagging(Now)) is { } update)
        {
            _directory.ApplyServices(update, Now);
            _cursor = update.Cursor;
        }

        foreach (var agent in _directory.Behind)
        {
            if (_observers.Remove(agent, out var router))
                cluster.Network.Call<bool>(silo, () => new Route<bool>(router.Process, _ => router.Pull()), _ => { });
        }
    }

    public RouteUpdate? Pull(SlaveInfo info, RouteCursor cursor, SimulatedRouter router)
    {
        var id = info.Id!.Value.Value;
        if (!_directory.Subscribers.TryGetValue(id, out var subscriber) || subscriber.Stream.Id != cursor.Stream)
        {
            subscriber = new RouteSubscriber(info, cluster.World.Draw());
            _directory.Subscribers[id] = subscriber;
        }

        _observers[id] = router;
        return Pull(subscriber, cursor);
    }

    /// <summary>The rows that the agent would get if it subscribed now.</summary>
    public Dictionary<string, string?> TableFor(SlaveInfo info) => Pull(new RouteSubscriber(info, Guid.Empty), default)?.Rows ?? [];

    private RouteUpdate? Pull(RouteSubscriber subscriber, RouteCursor cursor) =>
        _directory.Pull(subscriber, new RoutePull(cursor, [], ServesDns: false, []), Now);
}
