using MesosOrleans.Services;

namespace MesosOrleans.Bench.Simulation.Cluster;

/// <summary>Rule 1: only a person destroys data. Rule 2: a copy stays with its data.</summary>
internal sealed class VolumeChecks(SimulatedCluster cluster, SimulatedServices services)
{
    private const string Wipe = "a wipe";

    /// <summary>The first task on each volume that has data.</summary>
    private readonly Dictionary<string, SimulatedTask> _used = [];

    /// <summary>The wipe, or the deployment, by which a person has given a volume up.</summary>
    private readonly Dictionary<string, string> _condemned = [];

    private readonly Dictionary<string, string> _serviceOf = [];

    /// <summary>Volumes that no record names since a restore.</summary>
    private readonly HashSet<string> _forgotten = [];

    /// <summary>Volumes that were made while an older one could not be found, and those older ones.</summary>
    private readonly HashSet<string> _rivals = [];

    public SimulatedMachine? MachineOf(string volume) => services.Machines.FirstOrDefault(machine =>
        machine.Disk.Checkpoint.Converted.Volumes.List.Any(entry => entry.Disk!.Persistence!.Id == volume));

    /// <summary>The copy's machine was installed anew, or a person destroyed its volumes before a restore.</summary>
    public bool HasLostItsDisk(ServiceTask copy) => copy.VolumeIds.Any(volume => MachineOf(volume) is null)
        && (copy.VolumeIds.Any(_used.ContainsKey) || !services.Machines.Any(machine => machine.Agent?.Id?.Value == copy.AgentId));

    public void Wiped(ServiceTask copy) => copy.VolumeIds.ToList().ForEach(volume => _condemned[volume] = Wipe);

    public void Deleted(string service, string deployment)
    {
        foreach (var (volume, _) in _serviceOf.Where(pair => pair.Value == service && _condemned.GetValueOrDefault(pair.Key) != Wipe))
            _condemned[volume] = _condemned.ContainsKey(volume) ? Wipe : deployment;
    }

    public void Restored() =>
        _forgotten.UnionWith(_serviceOf.Keys.Except(services.Store.All(ServiceRecords.Copy).Values.SelectMany(one => one.Task.VolumeIds)));

    public void Storing(Turn turn)
    {
        foreach (var undoing in turn.Writes.Values.OfType<Deployment>().Where(one => one.Reverts is not null))
        {
            var back = undoing.Actions.Where(action => action.Type == DeploymentActionType.Start).Select(action => action.ServiceId);
            foreach (var (volume, _) in _condemned.Where(pair => pair.Value == undoing.Reverts).ToList())
            {
                if (back.Contains(_serviceOf[volume]))
                    _condemned.Remove(volume);
            }
        }

        var copies = turn.Writes.Values.OfType<CopyRecord>().Select(record => record.Task).ToList();
        _forgotten.ExceptWith(copies.SelectMany(copy => copy.VolumeIds));
        foreach (var copy in copies.Where(copy => !copy.VolumeIds.All(_serviceOf.ContainsKey)))
            Creating(copy, turn);
    }

    public void Started(SimulatedTask task)
    {
        foreach (var volume in task.Volumes)
        {
            if (!_used.TryAdd(volume, task) && _used[volume].Number != task.Number)
                cluster.Model.Violate("rule 2", $"copy {task.Number} starts on {volume}, the volume of copy {_used[volume].Number}");
        }
    }

    public void Erased(string volume)
    {
        cluster.Trace?.Invoke($"{volume} is erased");
        if (IsPrecious(volume))
            cluster.Model.Violate("rule 1", $"the scheduler destroys {volume}, and no deletion or wipe stands");
    }

    public void Reimaged(SimulatedMachine machine)
    {
        if (_used.Keys.FirstOrDefault(volume => IsPrecious(volume) && MachineOf(volume) == machine) is { } lost)
            cluster.Model.Violate("rule 1", $"repair reimages {machine.Name}, which has {lost}");
    }

    private bool IsPrecious(string volume) => _used.ContainsKey(volume) && !_condemned.ContainsKey(volume);

    private void Creating(ServiceTask copy, Turn turn)
    {
        var service = turn.Writes.GetValueOrDefault((ServiceRecords.Service.Name, copy.ServiceId))
            ?? services.Store.Find(ServiceRecords.Service, copy.ServiceId);
        foreach (var volume in copy.VolumeIds)
        {
            _serviceOf[volume] = copy.ServiceId;

            // A deletion that waits for an earlier step also covers the volumes that are made meanwhile.
            if (service is ServiceRecord { IsDeleted: true })
                _condemned[volume] = Wipe;
        }

        // Rule 11 covers the volumes that take the place of others.
        if (cluster.Scenario.Services!.MovesVolumes) return;

        foreach (var (old, first) in _used.Where(pair => pair.Value.Service == copy.ServiceId && pair.Value.Number == $"{copy.Index}"))
        {
            if (!IsPrecious(old) || _rivals.Contains(old) || MachineOf(old) is not { } machine)
                continue;
            if (_forgotten.Contains(old) && services.Copies.WasOutOfSight(machine))
                _rivals.UnionWith([old, .. copy.VolumeIds]);
            else
                cluster.Model.Violate("rule 2", $"copy {first.Number} gets an empty volume, and {machine.Name} has its old one, {old}");
        }
    }
}
