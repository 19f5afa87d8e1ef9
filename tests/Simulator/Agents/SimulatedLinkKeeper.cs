using MesosOrleans.Links;

namespace MesosOrleans.Bench.Simulation.Cluster;

/// <summary>Gives an agent its links. While the cluster is troubled, they also break or move for no reason.</summary>
internal sealed class SimulatedLinkKeeper
{
    private const int BreakPercent = 4;
    private const int MovePercent = 6;

    /// <summary>A link that has been left still carries calls for so long, so the agent has two.</summary>
    private static readonly TimeSpan Linger = TimeSpan.FromSeconds(2);

    private readonly SimulatedCluster _cluster;
    private readonly SimulatedProcess _agent;
    private readonly Action _changed;
    private int _silentTicks;

    public SimulatedLinkKeeper(SimulatedCluster cluster, SimulatedProcess agent, Action changed)
    {
        _cluster = cluster;
        _agent = agent;
        _changed = changed;
        Current = Open(number: 1);
        var agentTimeout = cluster.Settings.SlavePingTimeout * cluster.Settings.MaxSlavePingTimeouts;
        agent.Every(LinkTicks.IntervalFor(agentTimeout), Tick);
    }

    public SimulatedLink Current { get; private set; }

    private bool Tick()
    {
        var isTroubled = _cluster.World.Now < _cluster.Scenario.Troubled;
        var isHeard = Current.Works && !_agent.IsCut && _cluster.World.Now >= Current.Silo.PausedUntil;
        _silentTicks = isHeard ? 0 : _silentTicks + 1;
        if (_silentTicks >= LinkProtocol.SilentTicksMax || (isTroubled && _cluster.Chance(MovePercent)))
        {
            Move();
        }
        else if (isTroubled && _cluster.Chance(BreakPercent))
        {
            _cluster.Trace?.Invoke($"link {Current.Number} of {_agent.Name} breaks");
            Current.IsBroken = true;
        }

        return true;
    }

    private void Move()
    {
        var next = Open(Current.Number + 1);
        if (!next.Works || _agent.IsCut)
        {
            return;
        }

        var former = Current;
        _cluster.World.After(Linger, () => former.IsBroken = true);
        _cluster.Trace?.Invoke($"{_agent.Name} opens link {next.Number} to {next.Silo.Name}");
        Current = next;
        _silentTicks = 0;
        _changed();
    }

    private SimulatedLink Open(long number)
    {
        var silos = _cluster.Silos.Members;
        return new(_cluster.Network, silos[_cluster.World.Random.Next(silos.Count)], number);
    }
}
