using MesosOrleans.Protocol;
using MesosOrleans.Services.Jobs;

namespace MesosOrleans.Services;

/// <summary>
/// All services. A change through this class is written in the current turn, and has its service planned and published again.
/// Only this class changes its indexes.
/// </summary>
internal sealed class ServiceTable
{
    private readonly VersionStore _versions = new();
    private readonly Dictionary<string, ServiceState> _services = [];
    private readonly SortedSet<string> _ids = new(StringComparer.Ordinal);
    private readonly Dictionary<string, CopyState> _copies = [];
    private readonly HashSet<CopyState> _inDoubt = [];
    private readonly HashSet<ServiceState> _routed = [], _withVolumePolicy = [];
    private readonly HashSet<ServiceState> _unplanned = [], _deferred = [], _waiting = [], _unpublished = [];
    private readonly Dictionary<(string Service, int Number), string> _pauses = [];
    private readonly HashSet<string> _filling = [];
    private readonly List<RunningDeployment> _withJobs = [];
    private readonly Tally<int> _ports = new(), _preemptiblePriorities = new();
    private readonly Tally<string> _copiesOfPrincipal = new();
    private readonly Tally<(string Host, int Port)> _hostPorts = new();
    private readonly ChangedKeys _changed = new(), _removed = new();
    private readonly List<ServiceEvent> _events = [];
    private readonly PriorityQueue<ServiceState, DateTimeOffset> _timers = new();

    public ServiceTable(IStoredRecords stored, SharedCapacity capacity, JobTable jobs, Turn turn)
    {
        Turn = turn;
        Capacity = capacity;
        Jobs = jobs;
        var versions = _versions.Load(stored, turn);
        foreach (var (id, record) in stored.All(ServiceRecords.Service))
        {
            var service = new ServiceState(id) { Record = record, Versions = [.. versions[id]] };
            _services[id] = service;
            _ids.Add(id);
            Touch(service);
            if (service.Versions.Any(IsRouted)) _routed.Add(service);
            if (HasVolumePolicy(service.Definition)) _withVolumePolicy.Add(service);
            Count(service.Definition, 1);
            Capacity.Set(id, Holding.Of(versions[id]));
        }

        foreach (var record in stored.All(ServiceRecords.Copy).Values)
        {
            var version = Services[record.Task.ServiceId].Find(record.ScaledVersion)?.Version ?? record.Task.Version;
            Index(record with { Task = record.Task with { Version = version }, ScaledVersion = null });
        }

        var deployments = stored.All(ServiceRecords.Deployment);
        Draft = Draft with
        {
            Cursor = turn.Random.NextInt64(1L << 62),
            Groups = Draft.Groups.AddRange(stored.All(ServiceRecords.Group)),
            Deployments = Draft.Deployments.AddRange(deployments),
            Version = deployments.Values.Select(one => one.Version).Concat(Services.Values.Select(one => one.Definition.Version))
                .Append(Draft.Version).Max(),
        };
        foreach (var group in Draft.Groups.Values)
        {
            Capacity.Set(Holding.KeyOfGroup(group.Id), Holding.Of(group));
        }

        foreach (var service in Services.Values)
        {
            FormatMigration.Apply(this, service);
        }
    }

    public Turn Turn { get; set; }

    public DateTimeOffset Now => Turn.Now;

    public SharedCapacity Capacity { get; }

    /// <summary>A group has services and jobs, and a change of services can bring jobs.</summary>
    public JobTable Jobs { get; }

    public IReadOnlyDictionary<string, ServiceState> Services => _services;

    /// <summary>Sorted.</summary>
    public IReadOnlyCollection<string> Ids => _ids;

    /// <summary>By instance ID.</summary>
    public IReadOnlyDictionary<string, CopyState> Copies => _copies;

    /// <summary>The copies about which the scheduler needs evidence from the agents.</summary>
    public IReadOnlySet<CopyState> InDoubt => _inDoubt;

    /// <summary>The services of which any version uses or publishes something.</summary>
    public IReadOnlySet<ServiceState> Routed => _routed;

    /// <summary>The services that have, or have just had, backups or <c>moveOnDrain</c>.</summary>
    public IReadOnlySet<ServiceState> WithVolumePolicy => _withVolumePolicy;

    /// <summary>The lowest priority of any service whose newest version is preemptible.</summary>
    public int? LowestPreemptible => _preemptiblePriorities.Keys.Min(priority => (int?)priority);

    /// <summary>Why a copy must not start, by its service and number.</summary>
    public IReadOnlyDictionary<(string Service, int Number), string> Pauses => _pauses;

    /// <summary>The instance IDs of the volumes that operations are filling.</summary>
    public IReadOnlySet<string> Filling => _filling;

    /// <summary>The running deployments that have jobs.</summary>
    public IReadOnlyList<RunningDeployment> WithJobs => _withJobs;

    public IReadOnlySet<ServiceState> Unplanned => _unplanned;

    /// <summary>The services whose principal has used its share of the turn. The next turn plans them.</summary>
    public IReadOnlySet<ServiceState> Deferred => _deferred;

    /// <summary>The services with something to launch now.</summary>
    public IReadOnlySet<ServiceState> Waiting => _waiting;

    /// <summary>The services that the next <see cref="Publish"/> shows anew.</summary>
    public IReadOnlySet<ServiceState> Unpublished => _unpublished;

    /// <summary>The next snapshot, whose services and events are filled in by <see cref="Publish"/>.</summary>
    public ServiceSnapshot Draft { get; set; } = new();

    public DateTimeOffset? NextWake => Deferred.Count > 0 ? Now : _timers.TryPeek(out _, out var at) ? at : null;

    public ServiceState? Find(string id) => Services.GetValueOrDefault(id) is { Record.IsDeleted: false } service ? service : null;

    public bool HasServicePort(int port) => _ports[port] > 0;

    /// <summary>Tells whether a copy has a host port on any agent of this machine.</summary>
    public Func<int, bool> PortsTakenOn(string host) => port => _hostPorts[(host, port)] > 0;

    /// <summary>How many copies have a version that the principal has made.</summary>
    public int CopiesOf(string? principal) => _copiesOfPrincipal[principal ?? ""];

    /// <summary>The IDs of the services whose demands may have changed since the last call.</summary>
    public IEnumerable<string> TakeChanged() => _changed.Take();

    /// <summary>The IDs of the services with volumes that were removed since the last call.</summary>
    public IEnumerable<string> TakeRemoved() => _removed.Take();

    /// <summary>The IDs in a group and in the groups below it.</summary>
    public IEnumerable<string> IdsBelow(string group) => _ids.GetViewBetween(group.TrimEnd('/') + "/", group.TrimEnd('/') + "/\uffff");

    /// <summary>The services of a group, without those of the groups below it.</summary>
    public IEnumerable<ServiceDefinition> ServicesIn(string group)
    {
        var prefix = group.TrimEnd('/') + "/";
        var ids = IdsBelow(group).Where(id => id.LastIndexOf('/') < prefix.Length);
        return ids.Select(id => Find(id)?.Definition).OfType<ServiceDefinition>();
    }

    public IEnumerable<Work> WorkIn(string group) =>
        ServicesIn(group).Select(Work.Of).Concat(Jobs.Definitions.Select(Work.Of).Where(job => job.Group == group));

    public CopyState? FindTask(string id) => MesosOrleans.Tasks.TaskIds.ParseCopy(id) is { } parsed
        && Copies.GetValueOrDefault(parsed.Instance) is { } copy
        && (copy.Task.Id == id || copy.Task.Containers.Any(one => one.TaskId == id)) ? copy : null;

    public void Touch(ServiceState service)
    {
        _unplanned.Add(service);
        _changed.Add(service.Id);
        Show(service);
    }

    public void BeginPlan(ServiceState service) => _unplanned.Remove(service);

    public void DeferPlan(ServiceState service) => _deferred.Add(service);

    public void SetDemands(ServiceState service, List<LaunchDemand> demands)
    {
        service.Demands = demands;
        _changed.Add(service.Id);
        if (demands.Count > 0)
        {
            _waiting.Add(service);
            return;
        }

        _waiting.Remove(service);
        service.SkippedSince = null;
    }

    /// <summary>Notes whether the service has missed this turn's offers, because its principal had used its share of the turn.</summary>
    public void SetSkipped(ServiceState service, bool isSkipped)
    {
        if (isSkipped == service.SkippedSince.HasValue) return;

        service.SkippedSince = isSkipped ? Now : null;
        _changed.Add(service.Id);
    }

    public void SetInDoubt(CopyState copy, bool isInDoubt) => _ = isInDoubt ? _inDoubt.Add(copy) : _inDoubt.Remove(copy);

    public void SetFilling(string instance, bool isFilling) => _ = isFilling ? _filling.Add(instance) : _filling.Remove(instance);

    public void Pause(string service, int number, string reason) => _pauses[(service, number)] = reason;

    public void Resume(string service, int number) => _pauses.Remove((service, number));

    /// <summary>Call this when the volume operations have seen the service's newest version.</summary>
    public void ForgetEndedVolumePolicy(ServiceState service)
    {
        if (!HasVolumePolicy(service.Definition)) _withVolumePolicy.Remove(service);
    }

    public void Began(RunningDeployment deployment)
    {
        if (!deployment.Record.Jobs.IsEmpty) _withJobs.Add(deployment);
    }

    public void Ended(RunningDeployment deployment) => _withJobs.Remove(deployment);

    /// <inheritdoc cref="VersionStore.Replace"/>
    public void ReplaceVersion(ServiceState service, ServiceDefinition version)
    {
        Count(service.Definition, -1);
        _versions.Replace(service, version, Turn);
        Count(service.Definition, 1);
        Touch(service);
    }

    /// <summary>Drops all versions of a configuration that nothing uses.</summary>
    public void ForgetConfig(ServiceState service, DateTimeOffset config)
    {
        _versions.Forget(service, [.. service.Versions.Where(version => version.ConfigVersion == config)], Turn);
        Capacity.Set(service.Id, Holding.Of(service.Versions));
        Show(service);
    }

    public void Show(ServiceState service) => _unpublished.Add(service);

    /// <summary>If the time has not come, has the service planned again then.</summary>
    public bool IsDue(ServiceState service, DateTimeOffset at)
    {
        Wake(service, at);
        return at <= Now;
    }

    public void Wake(ServiceState service, DateTimeOffset? time)
    {
        if (time is { } at && at > Now && !(service.WakeAt <= at))
        {
            service.WakeAt = at;
            _timers.Enqueue(service, at);
        }
    }

    public void FireTimers()
    {
        Deferred.ToList().ForEach(Touch);
        _deferred.Clear();
        while (NextWake <= Now && _timers.TryDequeue(out var service, out var at))
        {
            if (service.WakeAt == at)
            {
                service.WakeAt = null;
                Touch(service);
            }
        }
    }

    public ServiceState Add(ServiceDefinition version)
    {
        if (Services.TryGetValue(version.Id, out var service))
        {
            Count(service.Definition, -1);
        }

        service ??= _services[version.Id] = new(version.Id);
        _versions.Add(service, version, Turn);
        _ids.Add(version.Id);
        if (IsRouted(version)) _routed.Add(service);
        if (HasVolumePolicy(version)) _withVolumePolicy.Add(service);
        Capacity.Set(version.Id, Holding.Of(service.Versions));
        Turn.Bytes += DefinitionSizes.Of(version);
        Count(version, 1);
        return service;
    }

    public void Put(ServiceState service, ServiceRecord record)
    {
        Turn.Put(ServiceRecords.Service, service.Id, service.Record = record);
        Touch(service);
    }

    public void Remove(ServiceState service)
    {
        Count(service.Definition, -1);
        if (!service.Definition.Volumes.IsEmpty) _removed.Add(service.Id);
        _versions.Forget(service, [.. service.Versions], Turn);
        Turn.Delete(ServiceRecords.Service, service.Id);
        _services.Remove(service.Id);
        _ids.Remove(service.Id);
        _routed.Remove(service);
        _withVolumePolicy.Remove(service);
        _changed.Add(service.Id);
        Capacity.Set(service.Id, []);
        _unplanned.Remove(service);
        _waiting.Remove(service);
        service.WakeAt = null;
    }

    public CopyState Add(CopyRecord record)
    {
        var copy = Index(record);
        Write(copy);
        return copy;
    }

    public void Put(CopyState copy, CopyRecord record)
    {
        var isHealthy = record.Task is { State: TaskState.Running, Ready: not false }
            && (record.Task.Healthy ?? copy.Definition.HealthChecks.IsEmpty);
        record = record with { HealthySince = isHealthy ? record.HealthySince ?? Now : null };
        if (record != copy.Record)
        {
            copy.Record = record;
            Write(copy);
        }
    }

    public void Remove(CopyState copy)
    {
        Turn.Delete(ServiceRecords.Copy, copy.Task.InstanceId);
        _copies.Remove(copy.Task.InstanceId);
        _inDoubt.Remove(copy);
        if (copy.Service.Copies.Remove(copy)) Count(copy, -1);
        Touch(copy.Service);
    }

    public void Raise(ServiceEvent happening) => _events.Add(happening with { At = Now });

    public void Raise(ServiceEventType type, CopyState copy) => Raise(new()
    {
        Type = type,
        Service = copy.Definition,
        Task = copy.Record.IsStopping ? copy.Task with { State = TaskState.Killing } : copy.Task,
    });

    public ServiceSnapshot Publish()
    {
        var services = _unpublished.Aggregate(Draft.Services, (all, changed) =>
            Find(changed.Id) is { } service ? all.SetItem(service.Id, (service.Status(), service.Versions)) : all.Remove(changed.Id));
        Draft = Draft.With(_events) with { Services = services };
        _unpublished.Clear();
        _events.Clear();
        return Draft;
    }

    public bool IsPaused(CopyState copy) =>
        Pauses.ContainsKey((copy.Service.Id, copy.Number)) || copy.Service.Disputed.Contains(copy.Number);

    private static bool HasVolumePolicy(ServiceDefinition version) => version.Backup is not null || version.MovesOnDrain;

    private static bool IsRouted(ServiceDefinition version) =>
        version.Publish.Length + version.Task.Uses.Length > 0 || version.Task.GroupNames is true;

    private CopyState Index(CopyRecord record)
    {
        var copy = _copies[record.Task.InstanceId] = new(Services[record.Task.ServiceId], record);
        copy.Service.Copies.Add(copy);
        Count(copy, 1);
        if (record.OwnDefinition is { } own && IsRouted(own)) _routed.Add(copy.Service);
        return copy;
    }

    private void Write(CopyState copy)
    {
        var whole = VersionStore.BaseOf(copy.Service, copy.Service.Find(copy.Task.Version)!).Version;
        var record = copy.Record with { Task = copy.Task with { Version = whole }, ScaledVersion = copy.Task.Version };
        Turn.Put(ServiceRecords.Copy, copy.Task.InstanceId, record);
        Turn.Bytes += DefinitionSizes.PerTask;
        Touch(copy.Service);
    }

    private void Count(CopyState copy, int change)
    {
        _copiesOfPrincipal.Add(copy.Definition.Principal ?? "", change);
        foreach (var port in copy.HostPorts)
        {
            _hostPorts.Add((copy.Place.Host, port), change);
        }
    }

    private void Count(ServiceDefinition definition, int change)
    {
        if (definition.IsPreemptible) _preemptiblePriorities.Add(definition.Priority, change);
        foreach (var port in definition.Task.Ports)
        {
            _ports.Add(port.Port, change);
        }
    }
}
