using MesosOrleans.Protocol;
using MesosOrleans.Values;

namespace MesosOrleans.Services;

/// <summary>
/// Reserves the new volumes of an operation under a new instance ID. It reserves the copy's room with them, so that the copy can start
/// after the switch, and the helper runs in that room.
/// </summary>
internal sealed class TargetVolumes(
    SchedulerState state, OperationTable operations, VolumeMarks marks, VolumeSwitch switches, string principal)
{
    private readonly GroupVolumes _groups = state.Setups.Volumes;

    public static bool AreIn(OfferPool pool, CopyRecord target) =>
        pool.Left.Volumes.List.Any(volume => VolumeMatcher.OwnerOf(volume) == target.Task.InstanceId);

    /// <summary>Returns what is in the way, or the volumes' record and the helper's resources.</summary>
    public (Misfit? Misfit, CopyRecord? Target, Placement? Placement) Reserve(
        VolumeOperation operation, ServiceState service, OfferPool pool)
    {
        var old = service.HolderOf(operation.Request.Number);
        var definition = service.Definition with { Volumes = VolumeGrowth.SizesToHold(old, service.Definition) };
        var sized = SizeOf(operation, definition, isBesideOld: old?.Task.AgentId == pool.AgentId);
        var former = operation.Request.FormerInstance is { } instance ? FormerCopy(instance, service) : null;
        var existing = operation.Target?.Task ?? former;
        var needs = NeedsOf(existing, service, sized, old);
        var markDisk = operation.Target is null ? VolumeMarks.FindDisk(pool, sized.Task.Role) : null;
        var room = Room.In(markDisk is null ? pool.Left : pool.Left - Resources.Of(markDisk), needs);
        var misfit = FindObjection(operation, sized, needs, pool) ?? FitRule.CheckRoom(sized.Task, room).FirstOrDefault();
        if (operation.Target is null && markDisk is null) misfit ??= new Misfit.TooLittle("disk", Wanted: 1000, Held: 0);
        if (misfit is not null) return (misfit, null, null);

        var task = existing ?? NewCopy(service.Definition, operation.Request.Number);
        var firstOperation = pool.Operations.Count;
        if (markDisk is not null) marks.Create(pool, markDisk, task, VolumeMarks.Filling);

        var isTaken = state.Services.PortsTakenOn(pool.Offer.Hostname);
        var placement = VolumeMatcher.Reserve(sized, task.InstanceId, pool, room, principal, isTaken);
        JoinCreations(pool.Operations, firstOperation);
        if (former is not null) VolumeMarks.Unmark(pool, former.InstanceId);

        var target = new CopyRecord
        {
            Task = task with { AgentId = pool.AgentId, Host = pool.Offer.Hostname, Attributes = pool.Place.Attributes },
            AgentIp = pool.Offer.Ip,
            AgentPort = pool.Offer.Port,
            AgentSession = pool.Offer.SlaveEpoch.Number,
            Resources = placement.Resources,
            HasReachedAgent = operation.Target is not null,
        };
        return (null, target, placement with { Resources = ForHelper(placement.Resources, task, pool) });
    }

    /// <summary>Each operation can fail alone, and an empty volume without its mark would pass for a good one.</summary>
    private static void JoinCreations(List<OfferOperation> all, int first)
    {
        var own = all[first..].ToLookup(operation => operation.Type == OperationType.Create);
        if (!own[true].Any()) return;

        all.RemoveRange(first, all.Count - first);
        all.AddRange(own[false]);
        all.Add(OfferOperation.Create(Resources.Of([.. own[true].SelectMany(operation => operation.Resources.List)])));
    }

    /// <summary>Beside the old volumes, the copy will run in the room that those give up.</summary>
    private static ServiceDefinition SizeOf(VolumeOperation operation, ServiceDefinition service, bool isBesideOld)
    {
        var helper = HelperTasks.TemplateOf(operation.Owner, operation.Request.Policy);
        var task = isBesideOld ? service.Task with { Cpus = 0, Mem = 0, Disk = 0, Gpus = 0, Ports = [] } : service.Task;
        return service with { Task = task with { Cpus = Math.Max(task.Cpus, helper.Cpus), Mem = Math.Max(task.Mem, helper.Mem) } };
    }

    private static WorkNeeds NeedsOf(ServiceTask? existing, ServiceState service, ServiceDefinition sized, CopyState? old)
    {
        if (existing is not null) return WorkNeeds.OfReturningCopy(sized, existing.InstanceId, mayCreateVolumes: false);

        var others = service.Copies.Where(copy => copy != old && !copy.Record.IsWiped).Select(copy => copy.Place);
        return WorkNeeds.OfNewCopy(sized, new Peers(others)) with { IsAgentChosen = sized.EveryAgent };
    }

    /// <summary>The helper holds the mark too, so that the mark is offered together with the volumes when the helper ends.</summary>
    private static Resources ForHelper(Resources reserved, ServiceTask task, OfferPool pool)
    {
        var markId = VolumeMarks.IdOf(task.InstanceId, VolumeMarks.Filling);
        var mark = pool.Left.Where(entry => entry.Disk?.Persistence?.Id == markId).Select(entry => entry.MountedAt(VolumeMarks.Filling));
        return mark + reserved.Select(entry =>
            entry.IsVolume ? entry.MountedAt(HelperTasks.PlaceOf(task.VolumeIds.IndexOf(entry.Disk!.Persistence!.Id))) : entry);
    }

    private Misfit? FindObjection(VolumeOperation operation, ServiceDefinition service, WorkNeeds needs, OfferPool pool)
    {
        var agent = pool.Profile with { IsLeaving = state.Agents.IsDrained(pool.AgentId, pool.Offer.Hostname) };
        if (OfferMatcher.FindObjection(needs, pool, agent) is { } misfit) return misfit;

        return operation is { Target: null, Request.AgentId: null } ? FitRule.CheckHome(HomeOf(operation, service), pool.AgentId) : null;
    }

    /// <summary>A shared volume follows one that it is mounted with. Only a move leaves that behind on an agent in service.</summary>
    private VolumeHome? HomeOf(VolumeOperation operation, ServiceDefinition service)
    {
        if (!GroupVolumes.IsHolder(service)) return _groups.HomeOf(service);

        foreach (var id in _groups.Companions(service))
        {
            var next = operations.ActiveOn(id, 0).Select(one => one.Target?.Task).FirstOrDefault(task => task is not null);
            var place = next ?? state.Services.Find(id)?.HolderOf(0)?.Task;
            if (place is not null && (place.AgentId != operation.Source?.AgentId || Binds(place)))
            {
                return new(place.AgentId, $"not the volume {id}, which is mounted together with this one");
            }
        }

        return null;

        bool Binds(ServiceTask other) => operation.Request.Kind != VolumeOperationKind.Move && other.State != TaskState.Unreachable
            && !state.Agents.IsDrained(other.AgentId, other.Host);
    }

    private ServiceTask FormerCopy(string instance, ServiceState service) =>
        switches.FindFormer(instance)!.Task with { ServiceId = service.Id };

    private ServiceTask NewCopy(ServiceDefinition service, int number)
    {
        var instance = state.Services.Turn.NewInstanceId(service.Id, number);
        return new()
        {
            InstanceId = instance,
            Incarnation = 0,
            Index = number,
            ServiceId = service.Id,
            AgentId = "",
            Host = "",
            Role = service.Task.Role,
            VolumeIds = VolumeMatcher.VolumeIds(service, instance),
        };
    }
}
