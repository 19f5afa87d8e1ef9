using MesosOrleans.Routing;

namespace MesosOrleans.Bench.Simulation.Cluster;

/// <summary>Pulls the route table for one agent process, as <c>RouteFollower</c> does. The table belongs to the machine.</summary>
internal sealed class SimulatedRouter
{
    private static readonly TimeSpan PullInterval = TimeSpan.FromSeconds(5);

    private readonly SimulatedCluster _cluster;
    private readonly AgentProcess _agent;
    private readonly Dictionary<string, string> _table;
    private RouteCursor _cursor;
    private bool _isPulling;
    private bool _isDue;

    public SimulatedRouter(SimulatedCluster cluster, AgentProcess agent, Dictionary<string, string> table)
    {
        _cluster = cluster;
        _agent = agent;
        _table = table;
        Process.Every(PullInterval, () =>
        {
            Pull();
            return true;
        });
    }

    public SimulatedProcess Process => _agent.Process;

    public void Pull()
    {
        _isDue = _isPulling;
        if (_isPulling || !_agent.IsRegistered)
            return;
        _isPulling = true;
        var cursor = _cursor;
        _cluster.Network.Call(
            Process,
            () => _cluster.Services!.Scheduler?.Answers(scheduler => scheduler.Endpoints.Pull(_agent.Info, cursor, this)),
            Pulled,
            () => _isPulling = false);
    }

    private void Pulled(RouteUpdate? update)
    {
        _isPulling = false;
        if (update is not null)
            Apply(_cluster.Machinery.RouteUpdate(update));
        // The next pull confirms the update.
        if (update is not null || _isDue)
            Pull();
    }

    private void Apply(RouteUpdate update)
    {
        _cursor = update.Cursor;
        if (update.Retained is { } retained)
        {
            foreach (var key in _table.Keys.Except(retained).ToList())
                _table.Remove(key);
        }

        foreach (var (key, row) in update.Rows)
        {
            if (row is null)
            {
                _table.Remove(key);
                continue;
            }

            _table[key] = row;
            _cluster.Services!.Routes.Check(row);
        }
    }
}
