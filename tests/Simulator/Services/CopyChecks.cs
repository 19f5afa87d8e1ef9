using MesosOrleans.Protocol;
using MesosOrleans.Registrar;
using MesosOrleans.Services;
using MesosOrleans.Services.Jobs;
using static MesosOrleans.Bench.Simulation.Cluster.SimulatedTask;

namespace MesosOrleans.Bench.Simulation.Cluster;

/// <summary>Rule 4: a restore adopts what runs. Rule 5: an update never makes things worse.</summary>
internal sealed class CopyChecks(SimulatedCluster cluster, SimulatedServices services)
{
    private readonly HashSet<string> _killedByUser = [];

    /// <summary>The tasks that were wanted when the masters were lost, and that no record has named since.</summary>
    private readonly HashSet<string> _toAdopt = [];

    /// <summary>The machines that have had no admitted agent at some time since the last restore.</summary>
    private readonly HashSet<SimulatedMachine> _outOfSight = [];

    private readonly Dictionary<(string Id, DateTimeOffset? Version), ServiceDefinition> _versions = [];
    private readonly Dictionary<string, Deployment> _deployments = [];
    private TimeSpan? _restoredAt;

    /// <summary>For each service whose configuration cannot start, the old copies that must be running in the end.</summary>
    public Dictionary<string, int> Floors { get; } = [];

    public bool WasOutOfSight(SimulatedMachine machine) => _outOfSight.Contains(machine);

    public void KilledByUser(ServiceTask copy, bool wipe)
    {
        _killedByUser.Add(copy.Id);
        _toAdopt.RemoveWhere(task => wipe && task.StartsWith(copy.InstanceId, StringComparison.Ordinal));
    }

    public void Restoring()
    {
        _toAdopt.UnionWith(WantedTasks(services.Store.Records.Values));
        _outOfSight.Clear();
        Floors.Clear();
        _restoredAt = cluster.World.Now;
    }

    public void Started(SimulatedTask task)
    {
        NoteOutages();
        if (task is { Service: ServiceUsers.Single, WasGivenUp: false }
            && services.Tasks.Running.FirstOrDefault(one => one != task && one.Service == task.Service && !one.WasGivenUp) is { } other)
            cluster.Model.Violate("rule 4", $"a service that allows one copy starts {task.Id} beside {other.Id}");
    }

    public void Storing(Turn turn, ServicesActivation scheduler)
    {
        NoteOutages();
        foreach (var version in turn.Writes.Values.OfType<ServiceDefinition>())
            _versions[(version.Id, version.Version)] = version;
        foreach (var deployment in turn.Writes.Values.OfType<Deployment>().OrderBy(one => one.Version))
        {
            cluster.Trace?.Invoke($"deployment {deployment.Id} is {deployment.State}: {deployment.Message}");
            var isNew = !_deployments.ContainsKey(deployment.Id);
            _deployments[deployment.Id] = deployment;
            foreach (var action in isNew ? deployment.Actions : [])
                Changing(deployment, action, turn);
        }

        foreach (var copy in turn.Writes.Values.OfType<CopyRecord>().Where(copy => copy is { IsStopping: true, HealthySince: not null }))
        {
            if (services.Store.Find(ServiceRecords.Copy, copy.Task.InstanceId) is { IsStopping: false, HealthySince: not null })
                Stopping(copy.Task, turn, scheduler.Facts);
        }

        if (_toAdopt.Count > 0)
            _toAdopt.ExceptWith(KnownTasks(services.Store.Records.Values.Concat(turn.Writes.Values)));
        foreach (var victim in services.Tasks.Running.Where(task => turn.Kills.Contains(task.Launch.Task)))
        {
            cluster.Trace?.Invoke($"the scheduler kills {victim.Id}");
            if (_toAdopt.Contains(victim.Id))
                cluster.Model.Violate("rule 4", $"the scheduler kills {victim.Id} only because the backup does not know it");
        }
    }

    private static IEnumerable<string> WantedTasks(IEnumerable<object?> records) =>
        KnownTasks(records.Where(record => record is not CopyRecord { IsStopping: true }));

    private static IEnumerable<string> KnownTasks(IEnumerable<object?> records) => records.SelectMany(record => record switch
    {
        CopyRecord copy when !copy.Task.State.IsTerminal() => [copy.Task.Id],
        Job job => job.Active.Where(run => run.HasTask).Select(run => run.TaskId!),
        _ => [],
    });

    private void NoteOutages()
    {
        var admitted = cluster.Records.Registry.Slaves;
        // An agent can be given up while it still prepares a task, which then starts when the agent returns.
        foreach (var task in services.Tasks.All)
        {
            task.WasGivenUp |= cluster.Model.IsOut(task.Launch.Slave) || cluster.Model.HasEnded(task.Launch.Framework)
                || !admitted.ContainsKey(task.Launch.Slave);
        }

        if (_restoredAt is not null)
            _outOfSight.UnionWith(services.Machines.ExceptBy(admitted.Values.Select(one => one.Info.Hostname), one => one.Hostname));
    }

    /// <summary>The records of a kind as they are once the turn is stored.</summary>
    private IEnumerable<T> After<T>(RecordKind<T> kind, Turn turn) => services.Store.Records
        .Where(record => record.Key.Kind == kind.Name && !turn.Writes.ContainsKey(record.Key)).Select(record => record.Value)
        .Concat(turn.Writes.Where(write => write.Key.Kind == kind.Name).Select(write => write.Value)).OfType<T>();

    private int Serving(string service, Turn turn) => After(ServiceRecords.Copy, turn)
        .Count(copy => copy is { IsStopping: false, HealthySince: not null } && copy.Task.ServiceId == service);

    private void Changing(Deployment deployment, DeploymentAction action, Turn turn)
    {
        var id = action.ServiceId;
        Floors.Remove(id);
        if (action.Type == DeploymentActionType.Stop)
        {
            _toAdopt.ExceptWith(services.Tasks.All.Where(task => task.Service == id).Select(task => task.Id));
            return;
        }

        if (!_versions.TryGetValue((id, deployment.Version), out var after))
            return;
        var before = _versions.GetValueOrDefault((id, action.From));
        var wasWhole = services.Store.Find(ServiceRecords.Service, id)?.StableVersion == action.From && _restoredAt is null;
        if (wasWhole && KindOf(before?.Task.Cmd) == Serves && KindOf(after.Task.Cmd) != Serves && !after.EveryAgent)
            Floors[id] = Math.Min(Serving(id, turn), RolloutLimits.Of(after.Instances, after.Update, !after.Volumes.IsEmpty).Keep);

        if (_deployments.GetValueOrDefault(deployment.Reverts ?? "") is not { State: DeploymentState.Failed } failed || before is null)
            return;
        var change = failed.Actions.Single(one => one.ServiceId == id);
        var count = change.Type == DeploymentActionType.Restart ? _versions[(id, change.From)].Instances : before.Instances;
        if (!services.Tasks.All.Exists(task => task.Command == after.Task.Cmd && task.HasServed))
            cluster.Model.Violate("rule 5", $"{id} is reverted to '{after.Task.Cmd}', which has never served");
        if (after.Instances != count && after.Instances != before.Instances)
            cluster.Model.Violate("rule 5", $"a revert sets {id} to {after.Instances} copies, and its user set {count}");
    }

    /// <summary>The scheduler stops a copy that it takes to be available.</summary>
    private void Stopping(ServiceTask copy, Turn turn, AgentFacts facts)
    {
        cluster.Trace?.Invoke($"the scheduler stops {copy.Id}");
        var target = After(ServiceRecords.Version, turn).Where(one => one.Id == copy.ServiceId).MaxBy(one => one.Version)!;
        var key = (ServiceRecords.Service.Name, copy.ServiceId);
        var record = (ServiceRecord)(turn.Writes.GetValueOrDefault(key) ?? services.Store.Records[key]);
        if (_versions.TryGetValue((copy.ServiceId, record.CanaryBase), out var canaryBase))
            target = canaryBase with { Instances = target.Instances };

        var isOrdered = _killedByUser.Contains(copy.Id) || record.IsDeleted || facts.Draining.Contains(copy.Host)
            || After(ServiceRecords.Operation, turn).Any(one => one is { PausedAt: not null, EndedAt: null })
            || turn.Writes.Values.OfType<Deployment>().SelectMany(one => one.Actions)
                .Any(action => action.ServiceId == copy.ServiceId && action.Type == DeploymentActionType.Stop);
        var numbers = After(ServiceRecords.Copy, turn).Where(one => one.Task.ServiceId == copy.ServiceId).Select(one => one.Task.Index);
        var (left, inPlace) = (Serving(copy.ServiceId, turn), !target.Volumes.IsEmpty);
        var isSurplus = left >= target.Instances || (inPlace && numbers.Count() > target.Instances)
            || After(ServiceRecords.Copy, turn).Any(one => one is { IsStopping: false, HealthySince: not null, Task.Index: not null }
                && (one.Task.ServiceId, one.Task.Index) == (copy.ServiceId, copy.Index));
        if (isOrdered || isSurplus || copy.State != TaskState.Running)
            return;
        if (KindOf(target.Task.Cmd) == FitsNowhere || (inPlace && facts.Deactivated.Contains(copy.AgentId)))
            cluster.Model.Violate("rule 5", $"the scheduler stops {copy.Id} where nothing could start again");
        if (!target.EveryAgent && left < RolloutLimits.Of(target.Instances, target.Update, inPlace).Keep)
            cluster.Model.Violate("rule 5", $"the scheduler stops {copy.Id}, which leaves {left} of {target.Instances} copies");
    }
}
