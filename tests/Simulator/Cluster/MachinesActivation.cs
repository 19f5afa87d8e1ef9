using MesosOrleans.Allocation;
using MesosOrleans.Machines;

namespace MesosOrleans.Bench.Simulation.Cluster;

/// <summary>What the machines grain does, around the same planner. All actions run on the silo.</summary>
internal sealed class MachinesActivation(SimulatedCluster cluster, SimulatedProcess silo, MaintenanceModel model)
    : SimulatedActivation(cluster, silo)
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    private readonly HashSet<Guid> _started = [];
    private MachinePlanner? _planner;
    private StoredMachines _stored = StoredMachines.Empty;

    public void Round() => Ask(
        () => Cluster.Silos.Allocator().Answers(allocator => allocator.ReadOrders()),
        orders => Ask(
            () => Cluster.Silos.Registrar().Hears((RegistrarActivation registrar, Action<(RegistryReading, StoredMachines)> reply) =>
                registrar.Read(registry => reply((registry, model.Stored)))),
            read => Survey(orders, read.Item1, read.Item2),
            Fail),
        Fail);

    protected override void Closed()
    {
    }

    private void Survey(AllocationOrders orders, RegistryReading registry, StoredMachines stored)
    {
        if (_planner is null || !ReferenceEquals(stored, _stored))
            _planner = new(Cluster.Machinery.MachineSettings(model.Plan.Settings), stored, World.Draw);
        _stored = stored;
        var agents = new List<InspectedAgent>();
        foreach (var slave in registry.Slaves)
        {
            var silent = new InspectedAgent { Info = registry.Registry.Slaves[slave].Info, Presence = AgentPresence.Awaited };
            var isWatched = _planner.WatchOf(silent.Info, orders) is not null;
            if (registry.Unreachable.Contains(slave))
                Add(silent with { Presence = AgentPresence.Unreachable });
            else
                Ask(() => Cluster.Silos.Slave(slave).Answers(grain => grain.Machine?.Inspect(isWatched) ?? silent), Add, () => Add(silent));
        }

        if (registry.Slaves.IsEmpty)
            Plan(agents, orders);

        void Add(InspectedAgent agent)
        {
            agents.Add(agent);
            if (agents.Count == registry.Slaves.Length)
                Plan(agents, orders);
        }
    }

    private void Plan(List<InspectedAgent> agents, AllocationOrders orders)
    {
        var runs = _planner!.SiloOrders.Select(order =>
            new ActionStatus(order.Id, _started.Contains(order.Id) ? ActionOutcome.Succeeded : ActionOutcome.Unknown, "ended"));
        var survey = new ClusterSurvey([.. agents.Select(Cluster.Machinery.Inspected)], orders)
        {
            SiloActions = [MaintenancePlan.Restart, MaintenancePlan.Reboot, MaintenancePlan.Reimage],
            SiloRuns = [.. runs],
        };
        _planner.See(survey, World.GetUtcNow());
        model.Plan.Request(_planner, Cluster);
        var (effects, read) = (Cluster.Machinery.PlannerStep(_planner), _stored);
        if (effects.Store is not { } next)
        {
            CarryOut(effects, survey);
            return;
        }

        Ask(
            () => Cluster.Silos.Registrar().Hears((RegistrarActivation registrar, Action<bool> reply) =>
                registrar.Read(_ => reply(model.TryStore(read, next, agents)))),
            isStored =>
            {
                _stored = next;
                if (isStored)
                    CarryOut(effects, survey);
                else
                    Fail();
            },
            Fail);
    }

    private void CarryOut(MachineEffects effects, ClusterSurvey survey)
    {
        foreach (var order in effects.SiloActions)
        {
            _started.Add(order.Id);
            model.Run(order);
        }

        foreach (var eviction in effects.Evictions)
            Ask(() => Cluster.Silos.Slave(eviction.Agent).Runs(grain => grain.Evict(eviction)), _ => { });
        var cordons = _stored.Cordons();
        if (!cordons.SetEquals(survey.Orders.Cordons))
            Ask(() => Cluster.Silos.Allocator().Runs(allocator => allocator.RefreshOrders()), _ => { });
        foreach (var agent in survey.Agents.Where(agent => agent.HasOffers && cordons.Contains(agent.Machine())))
            Ask(() => Cluster.Silos.Slave(agent.Id()).Runs(grain => grain.RescindOffers()), _ => { });
        After(Pause, Round);
    }

    private void Fail()
    {
        _planner = null;
        After(Pause, Round);
    }
}
