using MesosOrleans.Protocol;

namespace MesosOrleans.Services;

/// <summary>
/// All services. A change through this class is written in the current turn, and has its service planned and published again.
/// </summary>
internal sealed class ServiceTable
{
    private readonly VersionStore _versions = new();
    private readonly HashSet<ServiceState> _unpublished = [];
    private readonly List<ServiceEvent> _events = [];
    private readonly PriorityQueue<ServiceState, DateTimeOffset> _timers = new();

    public ServiceTable(IStoredRecords stored, Turn turn)
    {
        Turn = turn;
        Usage = new(stored);
        var versions = _versions.Load(stored, turn);
        foreach (var (id, record) in stored.All(ServiceRecords.Service))
        {
            Touch(Services[id] = new(id) { Record = record, Versions = [.. versions[id]] });
            Ids.Add(id);
            if (versions[id].Any(IsRouted)) Routed.Add(Services[id]);
            if (HasVolumePolicy(Services[id].Definition)) WithVolumePolicy.Add(Services[id]);
            if (Services[id].Definition.IsPreemptible) Preemptible.Add(Services[id]);
            CountPorts(Services[id].Definition, 1);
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

    public Dictionary<string, ServiceState> Services { get; } = [];

    public SortedSet<string> Ids { get; } = new(StringComparer.Ordinal);

    /// <summary>By instance ID.</summary>
    public Dictionary<string, CopyState> Copies { get; } = [];

    /// <summary>The copies about which the scheduler needs evidence from the agents.</summary>
    public HashSet<CopyState> InDoubt { get; } = [];

    public SharedCapacity Capacity { get; } = new();

    /// <summary>The services of which any version uses or publishes something.</summary>
    public HashSet<ServiceState> Routed { get; } = [];

    /// <summary>The services that have, or have just had, backups or <c>moveOnDrain</c>.</summary>
    public HashSet<ServiceState> WithVolumePolicy { get; } = [];

    /// <summary>The services whose newest version is preemptible.</summary>
    public HashSet<ServiceState> Preemptible { get; } = [];

    public UsageLedger Usage { get; }

    /// <summary>Why a copy must not start, by its service and number.</summary>
    public Dictionary<(string Service, int Number), string> Pauses { get; } = [];

    /// <summary>The instance IDs of the volumes that operations are filling.</summary>
    public HashSet<string> Filling { get; } = [];

    /// <summary>The IDs of the services that were removed since the volume operations last looked.</summary>
    public List<string> Removed { get; } = [];

    /// <summary>The running deployments that have jobs.</summary>
    public List<RunningDeployment> WithJobs { get; } = [];

    /// <summary>Null while the services are loaded.</summary>
    public Jobs.JobBook? Jobs { get; set; }

    public RouteExport Routes => field ??= new(this);

    /// <summary>How many services have each service port.</summary>
    public Dictionary<int, int> Ports { get; } = [];

    public HashSet<ServiceState> Unplanned { get; } = [];

    /// <summary>The services whose principal has used its share of the turn. The next turn plans them.</summary>
    public HashSet<ServiceState> Deferred { get; } = [];

    /// <summary>The services with something to launch now.</summary>
    public HashSet<ServiceState> Waiting { get; } = [];

    /// <summary>The next snapshot, whose services and events are filled in by <see cref="Publish"/>.</summary>
    public ServiceSnapshot Draft { get; set; } = new();

    public DateTimeOffset? NextWake => Deferred.Count > 0 ? Now : _timers.TryPeek(out _, out var at) ? at : null;

    public ServiceState? Find(string id) => Services.GetValueOrDefault(id) is { Record.IsDeleted: false } service ? service : null;

    /// <summary>The services of a group, without those of the groups below it.</summary>
    public IEnumerable<ServiceDefinition> ServicesIn(string group)
    {
        var prefix = group.TrimEnd('/') + "/";
        var ids = Ids.GetViewBetween(prefix, prefix + "\uffff").Where(id => id.LastIndexOf('/') < prefix.Length);
        return ids.Select(id => Find(id)?.Definition).OfType<ServiceDefinition>();
    }

    public IEnumerable<Work> WorkIn(string group) =>
        ServicesIn(group).Select(Work.Of).Concat((Jobs?.Definitions ?? []).Select(Work.Of).Where(job => job.Group == group));

    public CopyState? FindTask(string id) => id.LastIndexOf("._app.", StringComparison.Ordinal) is > 0 and var end
        && Copies.GetValueOrDefault(id[..end]) is { } copy
        && (copy.Task.Id == id || copy.Task.Containers.Any(one => one.TaskId == id)) ? copy : null;

    public void Touch(ServiceState service)
    {
        Unplanned.Add(service);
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
        Deferred.Clear();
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
            CountPorts(service.Definition, -1);
        }

        service ??= Services[version.Id] = new(version.Id);
        _versions.Add(service, version, Turn);
        Ids.Add(version.Id);
        if (IsRouted(version)) Routed.Add(service);
        if (HasVolumePolicy(version)) WithVolumePolicy.Add(service);
        _ = version.IsPreemptible ? Preemptible.Add(service) : Preemptible.Remove(service);
        Capacity.Set(version.Id, Holding.Of(service.Versions));
        Turn.Bytes += DefinitionSizes.Of(version);
        CountPorts(version, 1);
        return service;
    }

    public void Put(ServiceState service, ServiceRecord record)
    {
        Turn.Put(ServiceRecords.Service, service.Id, service.Record = record);
        Touch(service);
    }

    public void Remove(ServiceState service)
    {
        CountPorts(service.Definition, -1);
        if (!service.Definition.Volumes.IsEmpty) Removed.Add(service.Id);
        _versions.Forget(service, [.. service.Versions], Turn);
        Turn.Delete(ServiceRecords.Service, service.Id);
        Services.Remove(service.Id);
        Ids.Remove(service.Id);
        Routed.Remove(service);
        WithVolumePolicy.Remove(service);
        Preemptible.Remove(service);
        Capacity.Set(service.Id, []);
        Unplanned.Remove(service);
        Waiting.Remove(service);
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
        Copies.Remove(copy.Task.InstanceId);
        InDoubt.Remove(copy);
        copy.Service.Copies.Remove(copy);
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
        foreach (var service in _unpublished) Routes.Touch(service.Id);
        _unpublished.Clear();
        _events.Clear();
        return Draft;
    }

    public bool IsPaused(CopyState copy) => Pauses.ContainsKey((copy.Service.Id, copy.Number));

    private static bool HasVolumePolicy(ServiceDefinition version) => version.Backup is not null || version.MovesOnDrain;

    private static bool IsRouted(ServiceDefinition version) =>
        version.Publish.Length + version.Task.Uses.Length > 0 || version.Task.GroupNames is true;

    private CopyState Index(CopyRecord record)
    {
        var copy = Copies[record.Task.InstanceId] = new(Services[record.Task.ServiceId], record);
        copy.Service.Copies.Add(copy);
        if (record.OwnDefinition is { } own && IsRouted(own)) Routed.Add(copy.Service);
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

    private void CountPorts(ServiceDefinition definition, int change)
    {
        foreach (var port in definition.Task.Ports)
        {
            Ports[port.Port] = Ports.GetValueOrDefault(port.Port) + change;
        }
    }
}
