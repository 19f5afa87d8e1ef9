using MesosOrleans.Failover;
using MesosOrleans.Protocol;

namespace MesosOrleans.Bench.Simulation.Cluster;

/// <summary>What the census grain does, around the same rules.</summary>
internal sealed class CensusActivation(SimulatedCluster cluster, SimulatedProcess silo) : SimulatedActivation(cluster, silo)
{
    private readonly SlaveCensus _census = new(cluster.World.Draw);

    public CensusPage Read(FrameworkId framework, CensusCursor cursor)
    {
        var page = _census.Read(framework, cursor, World.GetUtcNow());
        if (!_census.TryBeginPass(World.GetUtcNow()))
            return page;
        if (_census.NeedsRegistry)
            Ask(Registry, BeginRound, EndPass);
        else
            AskSlaves();
        return page;
    }

    protected override void Closed()
    {
    }

    private Route<RegistryReading>? Registry() =>
        Cluster.Silos.Registrar().Hears((RegistrarActivation registrar, Action<RegistryReading> reply) => registrar.Read(reply));

    private void BeginRound(RegistryReading registry)
    {
        _census.BeginRound(registry.Slaves);
        AskSlaves();
    }

    private void AskSlaves()
    {
        var (slaves, round) = (_census.Pending(), _census.Round);
        var open = slaves.Length;
        if (open == 0)
            EndPass();
        foreach (var slave in slaves)
        {
            Ask(
                () => Cluster.Silos.Slave(slave).Hears((SlaveActivation grain, Action<CensusAnswer> reply) =>
                    grain.ListFrameworks(round, reply)),
                answer => Record(slave, Cluster.Machinery.Census(answer)),
                () => Record(slave, CensusAnswer.Pending));
        }

        void Record(SlaveId slave, CensusAnswer answer)
        {
            _census.Record(slave, answer);
            if (--open == 0)
                EndPass();
        }
    }

    private void EndPass() => _census.EndPass(World.GetUtcNow());
}
