using MesosOrleans.Protocol;
using MesosOrleans.Slaves;
using MesosOrleans.Tasks;
using MesosOrleans.Values;

namespace MesosOrleans.Services;

/// <summary>
/// Keeps each copy with its volumes. It follows them to a new agent ID, remembers those that belong to no service, and gives them to the
/// next service of their name. It forgets a volume only when its agent shows that there is none (invariant 11).
/// </summary>
internal sealed class OrphanVolumes(
    ServiceTable table, IStoredRecords stored, CopyRules copies, VolumeReleases releases, IServiceAccess access, string principal)
{
    private readonly Dictionary<string, CopyRecord> _orphans = new(stored.All(ServiceRecords.Orphan));

    public IEnumerable<CopyRecord> All => _orphans.Values;

    /// <summary>The volumes that may or may not exist. A person can destroy an orphan at any time.</summary>
    public IEnumerable<CopyRecord> Unverified =>
        table.InDoubt.Where(copy => copy.HasEnded).Select(copy => copy.Record).Concat(All);

    /// <summary>Takes volumes that no task uses. Returns the copies that own them.</summary>
    public List<CopyState> Found(SlaveInfo agent, long session, Resources resources)
    {
        List<CopyState> owners = [];
        foreach (var volumes in resources.Volumes.List.Where(one => one.Disk!.Persistence!.Principal == principal)
            .GroupBy(VolumeMatcher.OwnerOf).Where(IsSettled))
        {
            if (!table.Copies.TryGetValue(volumes.Key!, out var copy))
            {
                FoundOrphan(agent, session, volumes);
            }
            else if (volumes.Any(volume => VolumeMarks.Is(volume, VolumeMarks.Replaced)))
            {
                table.Put(copy, copy.Record with { IsSuperseded = true });
            }

            if (copy is not null && copy.Task.AgentId != agent.Id!.Value.Value && (copy.HasEnded || session > copy.Record.AgentSession
                || copy.Task.State == TaskState.Unreachable))
            {
                Move(copy, agent, session);
            }

            owners.AddRange(table.Copies.TryGetValue(volumes.Key!, out var owner) ? [owner] : []);
        }

        return owners;

        bool IsSettled(IGrouping<string?, Resource> volumes) =>
            !releases.Destroys(volumes.Key!) && !table.Filling.Contains(volumes.Key!) && !volumes.All(VolumeMarks.IsMark);
    }

    public void WithholdRoom(OfferPool pool) => pool.Left.Volumes.List.Select(VolumeMatcher.OwnerOf).Distinct()
        .Select(instance => _orphans.GetValueOrDefault(instance!)).OfType<CopyRecord>().ToList()
        .ForEach(orphan => VolumeMatcher.WithholdRoom(orphan, pool));

    /// <summary>Takes the view of a connected agent, which shows all of its volumes.</summary>
    public void Verify(SlaveView agent, DateTimeOffset askedAt)
    {
        var present = agent.Total.Volumes.List.Select(volume => volume.Disk!.Persistence!.Id).ToHashSet();
        var isSettled = agent.Operations.All(operation => operation.HasOutcome);
        foreach (var record in Unverified.Where(one => isSettled && one.EndedAt < askedAt && agent.Session >= one.AgentSession).ToList())
        {
            var (task, copy) = (record.Task, table.Copies.GetValueOrDefault(record.Task.InstanceId));
            var hasSameId = task.AgentId == agent.Info.Id!.Value.Value;
            var hasSameAddress = (task.Host, record.AgentPort) == (agent.Info.Hostname, agent.Info.Port);

            // Another agent at that address may have another disk, so its word counts only for volumes that nobody has seen in use.
            var isSameMachine = hasSameId || (hasSameAddress && !MayHaveData(record));
            if (copy is not null && task.VolumeIds.All(present.Contains))
            {
                // A person can destroy the mark, to use the volumes after all.
                var isReplaced = present.Contains(VolumeMarks.IdOf(task.InstanceId, VolumeMarks.Replaced));
                table.Put(copy, copy.Record with { HasReachedAgent = true, IsSuperseded = isReplaced });
            }
            else if (!task.VolumeIds.Any(present.Contains) && isSameMachine)
            {
                releases.Add(task, keepsVolumes: true);
                Forget(task.InstanceId);
            }
            else if (copy is null && !hasSameId && hasSameAddress && task.VolumeIds.Any(present.Contains))
            {
                // Only under their agent's present ID do replaced volumes get their mark, and destroyed ones count as gone.
                Put(On(agent.Info, agent.Session, record));
                table.Turn.Revive = true;
            }
        }
    }

    /// <summary>Gives a service the orphans of its name. <see cref="RivalVolumes"/> decides between two with one number.</summary>
    public void Claim(ServiceState service)
    {
        var named = _orphans.Values.Where(one => IsFor(one, service.Id) && Suits(one, service.Definition));
        foreach (var orphan in named.Where(one => WasMadeBy(one, service) || MayTake(one, service.Definition)).ToList())
        {
            Forget(orphan.Task.InstanceId);
            var task = orphan.Task with
            {
                ServiceId = service.Id,
                Version = service.Definition.Version,
                Index = orphan.Task.Index ?? CopyNumbers.LowestFree(service.Copies),
                VolumeIds = VolumeMatcher.VolumeIds(service.Definition, orphan.Task.InstanceId),
            };
            table.Add(orphan with { Task = task, OwnDefinition = null, HasReachedAgent = false });
        }
    }

    /// <summary>The volumes that the service's copies have left. Those of another team's earlier service of that name stay out.</summary>
    public List<ServiceTask> ReplacedOf(ServiceState service) =>
    [
        .. from orphan in _orphans.Values
        where orphan.IsSuperseded && TaskIds.IsInstanceOf(orphan.Task.InstanceId, service.Id)
        where orphan.Task.Role == service.Definition.Task.Role && MayTake(orphan, service.Definition)
        orderby orphan.Task.StagedAt
        select orphan.Task with { ServiceId = service.Id },
    ];

    /// <summary>Call this only when a person has asked to destroy the service's volumes.</summary>
    public void DestroyReplaced(ServiceState service)
    {
        foreach (var task in ReplacedOf(service))
        {
            releases.Add(task);
            Forget(task.InstanceId);
        }
    }

    /// <summary>Takes a copy from its service, and keeps its data.</summary>
    public void Abandon(CopyState copy, bool isSuperseded = false)
    {
        var owner = new TaskTemplate { User = copy.Definition.Task.User ?? access.DefaultUser, Role = copy.Task.Role };
        table.Remove(copy);
        Put(copy.Record with
        {
            Task = copy.Task with { State = TaskState.Lost },
            OwnDefinition = new() { Id = "", Task = owner, Volumes = copy.Definition.Volumes, IsRecovered = true },
            IsSuperseded = isSuperseded || copy.Record.IsSuperseded,
            HasOldMarks = false,
            IsStopping = false,
            UnreachableSince = null,
            EndedAt = table.Now,
        });
    }

    /// <summary>Takes a copy from its service, because other volumes have got its data. It keeps no room to run in.</summary>
    public void Replace(CopyState copy)
    {
        Abandon(copy, isSuperseded: true);
        var orphan = _orphans[copy.Task.InstanceId];
        Put(orphan with { HasOldMarks = true, Resources = orphan.Resources.Volumes });
    }

    /// <summary>Refuses a new service that could not use the volumes under its name, and so would start on empty ones.</summary>
    public ServiceResult? Conflict(PlannedEdit edit) => edit is { Before: null, After: { Volumes.IsEmpty: false } after }
        && _orphans.Values.FirstOrDefault(one => IsFor(one, edit.Id) && !Suits(one, after)) is { Task: var task } orphan
            ? Refusals.Invalid("/container/volumes", $"Volume {task.VolumeIds[0]} on {task.Host} has the data of an earlier {edit.Id}. "
                + $"Use the role '{task.Role}' and the paths {string.Join(", ", PathsOf(orphan.OwnDefinition!))} to get it back, "
                + "or have an operator remove it with 'mesos volumes destroy'.")
            : null;

    /// <summary>Refuses a new service that would get another team's data by taking its name.</summary>
    public ServiceResult? Denial(PlannedEdit edit) => edit is { Before: null, After: { Volumes.IsEmpty: false } after }
        && _orphans.Values.Any(one => IsFor(one, edit.Id) && !MayTake(one, after))
            ? Refusals.Of(ServiceRefusal.Forbidden, $"Not authorized: an earlier {edit.Id} has left a volume, and --acls does not allow "
                + "run_tasks and register_frameworks for its owner. Choose another name, or ask an operator to apply this definition.")
            : null;

    public void Put(CopyRecord orphan)
    {
        _orphans[orphan.Task.InstanceId] = orphan;
        table.Turn.Put(ServiceRecords.Orphan, orphan.Task.InstanceId, orphan);
        TouchServiceOf(orphan);
    }

    public void Forget(string instance)
    {
        if (_orphans.Remove(instance, out var orphan))
        {
            table.Turn.Delete(ServiceRecords.Orphan, instance);
            TouchServiceOf(orphan);
        }

        if (table.Copies.TryGetValue(instance, out var copy))
        {
            table.Remove(copy);
        }
    }

    /// <summary>A restore can lose the record of a volume's user. Its role then decides, unless that is the role of all teams.</summary>
    private bool MayTake(CopyRecord orphan, ServiceDefinition service) => orphan.OwnDefinition!.Task is { User: not null } owner
        ? (owner.User, owner.Role) == (service.Task.User ?? access.DefaultUser, service.Task.Role) || access.Owns(service.Principal, owner)
        : access.Owns(service.Principal, orphan.Task.Role == ChangePlan.VolumeRole ? null : service.Task with { Role = orphan.Task.Role });

    private static bool MayHaveData(CopyRecord record) => record.HasReachedAgent || record.IsRestored || record.Task.StartedAt is not null;

    private static bool WasMadeBy(CopyRecord orphan, ServiceState service) =>
        service.Versions[^1] is var first && (first.IsRecovered || first.Version <= orphan.Task.StagedAt);

    private static bool IsFor(CopyRecord orphan, string service) =>
        !orphan.IsSuperseded && TaskIds.IsInstanceOf(orphan.Task.InstanceId, service);

    private static bool Suits(CopyRecord orphan, ServiceDefinition service) => orphan.Task.Role == service.Task.Role
        && !orphan.Task.VolumeIds.Zip(PathsOf(orphan.OwnDefinition!))
            .Except(VolumeMatcher.VolumeIds(service, orphan.Task.InstanceId).Zip(PathsOf(service))).Any();

    private static IEnumerable<string> PathsOf(ServiceDefinition service) => service.Volumes.Select(volume => volume.ContainerPath);

    private static CopyRecord On(SlaveInfo agent, long session, CopyRecord record) => record with
    {
        Task = record.Task with { AgentId = agent.Id!.Value.Value, Host = agent.Hostname, Attributes = AgentPlace.Of(agent).Attributes },
        AgentPort = agent.Port,
        AgentSession = session,
    };

    private void FoundOrphan(SlaveInfo agent, long session, IGrouping<string?, Resource> volumes)
    {
        var data = Resources.Of([.. volumes.Where(volume => !VolumeMarks.IsMark(volume))]);
        var known = _orphans.GetValueOrDefault(volumes.Key!) ?? Describe(volumes.Key!, data);
        var record = known with { IsSuperseded = known.IsSuperseded || volumes.Any(VolumeMarks.IsMark) };
        if (record.Task.AgentId != agent.Id!.Value.Value || record.IsSuperseded != known.IsSuperseded)
        {
            Put(On(agent, session, record));
        }
    }

    /// <summary>The service of an orphan's name claims it, or lists it as replaced.</summary>
    private void TouchServiceOf(CopyRecord orphan)
    {
        var candidates = table.Services.Values.Where(service => !service.Definition.Volumes.IsEmpty);
        candidates.Where(service => TaskIds.IsInstanceOf(orphan.Task.InstanceId, service.Id)).ToList().ForEach(table.Touch);
    }

    /// <summary>A work directory has one agent, and that agent takes a new ID only when its tasks have ended.</summary>
    private void Move(CopyState copy, SlaveInfo agent, long session)
    {
        if (!copy.HasEnded)
        {
            table.Turn.Kill(copy.Task, reason: null);
            copy.Task.UnfinishedIds().ToList().ForEach(id => copies.Update(copy, AgentReports.Replaced(new(id), new(copy.Task.AgentId))));
        }

        if (table.Copies.ContainsKey(copy.Task.InstanceId))
        {
            table.Put(copy, On(agent, session, copy.Record));
        }
    }

    private CopyRecord Describe(string instance, Resources volumes) => new()
    {
        Task = new()
        {
            InstanceId = instance,
            Index = TaskIds.NumberOf(instance),
            ServiceId = "",
            AgentId = "",
            Host = "",
            State = TaskState.Lost,
            Role = volumes.List[0].Role,
            StagedAt = TaskIds.CreatedAt(instance),
            VolumeIds = [.. RecoveredDefinitions.VolumesOf(volumes).Select(volume => volume.Disk!.Persistence!.Id)],
        },
        OwnDefinition = RecoveredDefinitions.ServiceOf("", new(), volumes),
        IsRestored = true,
        EndedAt = table.Now,
    };
}
