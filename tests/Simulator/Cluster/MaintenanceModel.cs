using MesosOrleans.Machines;
using MesosOrleans.Protocol;
using MesosOrleans.Registrar;

namespace MesosOrleans.Bench.Simulation.Cluster;

/// <summary>Stores the planner's state, runs its actions, and checks both budgets against what really runs.</summary>
internal sealed class MaintenanceModel(SimulatedCluster cluster, MaintenancePlan plan, IReadOnlyList<SimulatedMachine> machines)
{
    /// <summary>The masters can miss a failure for this long: the longest pause of a silo, and then its pings.</summary>
    private static readonly TimeSpan DetectionTime = TimeSpan.FromSeconds(50);

    private readonly HashSet<LaunchModel> _evicted = [];
    private readonly HashSet<Guid> _actions = [];
    private MachinesActivation? _activation;

    public MaintenancePlan Plan => plan;

    public StoredMachines Stored { get; private set; } = StoredMachines.Empty;

    /// <summary>Activates the planner anew whenever its silo is declared dead. The old one plans on for as long as it lives.</summary>
    public void KeepPlannerActive()
    {
        var silos = cluster.Silos.Members;
        if (_activation is null || !silos.Contains(_activation.Silo))
        {
            _activation = new MachinesActivation(cluster, silos[cluster.World.Random.Next(silos.Count)], this);
            _activation.Round();
        }

        cluster.World.After(TimeSpan.FromSeconds(2), KeepPlannerActive);
    }

    public string? Unsettled() => Stored.Machines.Values.FirstOrDefault(machine => machine.Outage is not null) is { } stuck
        ? $"invariant 7: {stuck.Name} is still {stuck.Outage!.State}: {stuck.Outage.Detail}"
        : null;

    /// <summary>A compare-and-set. The survey only says which of the evicted tasks counted as healthy.</summary>
    public bool TryStore(StoredMachines read, StoredMachines next, List<InspectedAgent> survey)
    {
        if (!ReferenceEquals(read, Stored))
            return false;
        Stored = next;
        var cordons = next.Cordons().Order(StringComparer.Ordinal).ToList();
        cluster.Trace?.Invoke($"machines: {string.Join(", ", next.Machines.Values.Select(one => $"{one.Name} {one.Outage?.State}"))}");
        cluster.Records.Table = RecordTable.Empty.With(cordons.Select(name => new RegistryRecord(RecordKinds.Cordon.Name, name, 1, [])));
        if (cordons.Count > plan.Settings.MaxOut.Value)
            cluster.Model.Violate("machine budget", $"{string.Join(", ", cordons)} are out, and {plan.Settings.MaxOut.Value} may be");

        // An outage drops the kills that were under way, so a task that survives it counts again.
        _evicted.RemoveWhere(launch => survey.Exists(agent => agent.Id() == launch.Slave && agent.Presence == AgentPresence.Unreachable));
        foreach (var (agent, task) in cluster.Services is null ? EvictedIn(next).Except(EvictedIn(read)) : [])
            CheckEviction(survey.Single(one => one.Id() == agent).Tasks.Single(one => one.Id == task && !one.Labels.IsEmpty));
        return true;
    }

    /// <summary>Takes a backup, and returns what restores it.</summary>
    public Action Backup()
    {
        var (saved, table) = (Stored, cluster.Records.Table);
        var stopped = saved.Machines.Select(pair => KeyValuePair.Create(pair.Key, RestoredMachines.Stop(pair.Value)));
        return () => (Stored, cluster.Records.Table) =
            (saved with { Machines = saved.Machines.SetItems(stopped), Rolls = [.. saved.Rolls.Select(RestoredMachines.Stop)] }, table);
    }

    public void Run(ActionOrder order)
    {
        cluster.Trace?.Invoke($"action {order.Action} runs on {order.Machine}");
        if (!_actions.Add(order.Id))
            cluster.Model.Violate("repair", $"action {order.Action} runs on {order.Machine} a second time");
        var (machine, lasts) = (machines.Single(one => one.Hostname == order.Machine), cluster.World.Between(500, 12_000));
        if (order.Action == MaintenancePlan.Reimage)
            cluster.Services?.Volumes.Reimaged(machine);
        if (order.Action != MaintenancePlan.Restart)
            machine.Reboot(lasts, keepsDisk: order.Action == MaintenancePlan.Reboot);
        else
            machine.CrashAgent(lasts);
    }

    private static IEnumerable<(SlaveId Agent, TaskId Task)> EvictedIn(StoredMachines stored) =>
        stored.Ledger.Groups.SelectMany(group => group.Evicted);

    private void CheckEviction(InspectedTask task)
    {
        var copies = cluster.Model.Launches.Where(launch => launch.Framework == task.Framework).ToList();
        var victim = copies.Last(launch => launch.Task == task.Id);
        cluster.Trace?.Invoke($"{victim} is evicted");
        _evicted.Add(victim);
        var left = copies.Count(copy =>
            copy.WasRunning && !_evicted.Contains(copy) && (copy.Runs || cluster.World.Now - copy.StoppedAt < DetectionTime));
        if (task.IsHealthy && left < MaintenancePlan.Copies - 1)
            cluster.Model.Violate("task budget", $"the eviction of {victim} leaves {left} of {MaintenancePlan.Copies} copies");
    }
}
