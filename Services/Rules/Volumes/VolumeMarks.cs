using MesosOrleans.Protocol;
using MesosOrleans.Slaves;
using MesosOrleans.Values;

namespace MesosOrleans.Services;

/// <summary>
/// A mark is an empty volume of 1 MB beside a copy's volumes. It says on their own agent that no copy may start on them, so it holds
/// when the cluster is restored from a backup that knows nothing of the operation.
/// </summary>
internal sealed class VolumeMarks(SchedulerState state, string principal)
{
    /// <summary>Made before the new volumes, and destroyed after the switch.</summary>
    public const string Filling = "filling";

    /// <summary>Made for the old volumes once the new ones have lost their mark, so that one of the two can always be used.</summary>
    public const string Replaced = "replaced";

    private const long SizeMilli = 1000;

    private readonly HashSet<string> _switched =
        [.. state.Services.Copies.Values.Where(copy => copy.Record.HasOldMarks).Select(copy => copy.Task.InstanceId)];

    /// <summary>The volumes that wait for an offer from their agent. Old ones on an agent that is away do not.</summary>
    public IEnumerable<ServiceTask> Pending => Switched().Select(copy => copy.Task)
        .Concat(OldOnes().Select(orphan => orphan.Task).Where(task => state.Agents.IsListed(task.AgentId)));

    public IEnumerable<string> AgentsToInspect => Switched().Select(copy => copy.Task.AgentId);

    public static string IdOf(string instance, string mark) => $"{instance}#{mark}";

    public static bool Is(Resource volume, string mark) =>
        volume.Disk?.Persistence?.Id.EndsWith($"#{mark}", StringComparison.Ordinal) == true;

    public static bool IsMark(Resource volume) => Is(volume, Filling) || Is(volume, Replaced);

    /// <summary>The disk for a mark, or null if the offer has none.</summary>
    public static Resource? FindDisk(OfferPool pool, string role) => pool.UsableBy(new()).List
        .FirstOrDefault(entry => entry is { Name: "disk", Disk: null, Milli: >= SizeMilli } && IsOpenTo(entry, role))?.WithMilli(SizeMilli);

    public void Create(OfferPool pool, Resource disk, ServiceTask owner, string mark)
    {
        var reserved = disk;
        if (disk.Role == Resource.AnyRole)
        {
            reserved = disk.Reserve(VolumeMatcher.ReservationOf(owner.InstanceId, owner.Role, principal));
            pool.Apply(OfferOperation.Reserve(Resources.Of(reserved)), Resources.Of(disk), Resources.Of(reserved));
        }

        var volume = reserved.AsVolume(IdOf(owner.InstanceId, mark), mark, principal);
        pool.Apply(OfferOperation.Create(volume), Resources.Of(reserved), Resources.Of(volume));
    }

    /// <summary>The marks of former volumes that a copy is about to return to become those of new ones.</summary>
    public static void Unmark(OfferPool pool, string instance) =>
        VolumeReleases.GiveUp(pool.Left.Volumes.Where(volume => volume.Disk!.Persistence!.Id == IdOf(instance, Replaced)), instance, pool);

    public static bool Has(OfferPool pool, string volumeId) =>
        pool.Left.Volumes.List.Any(volume => volume.Disk!.Persistence!.Id == volumeId);

    public void Watch(CopyState switched) => _switched.Add(switched.Task.InstanceId);

    /// <summary>Only the agent's whole view shows that a mark is gone. The order to destroy it can be lost, or fail.</summary>
    public void Verify(SlaveView agent)
    {
        if (_switched.Count == 0 || !agent.Operations.All(operation => operation.HasOutcome)) return;

        var present = agent.Total.Volumes.List.Select(volume => volume.Disk!.Persistence!.Id).ToHashSet();
        foreach (var copy in Switched().Where(copy => present.Contains(copy.Task.VolumeIds[0])))
        {
            state.Services.Put(copy, copy.Record with { HasOldMarks = present.Contains(IdOf(copy.Task.InstanceId, Filling)) });
            state.Services.Turn.Revive |= !copy.Record.HasOldMarks;
        }
    }

    /// <summary>Call this before copies are launched, so that a mark goes before its volumes are written to.</summary>
    public void Offer(OfferPool pool)
    {
        if (pool.Left.Volumes.IsEmpty) return;

        foreach (var mark in pool.Left.Volumes.List.Where(volume => Is(volume, Filling) && IsOfCopy(volume)))
        {
            VolumeReleases.GiveUp(Resources.Of(mark), VolumeMatcher.OwnerOf(mark)!, pool);
        }

        OldOnes().Where(orphan => Has(pool, orphan.Task.VolumeIds[0])).ToList().ForEach(orphan => Retire(orphan, pool));
    }

    private static bool IsOpenTo(Resource entry, string role) => entry.Role == Resource.AnyRole || entry.Role == role;

    private bool IsOfCopy(Resource volume) =>
        volume.Disk!.Persistence!.Principal == principal && state.Services.Copies.ContainsKey(VolumeMatcher.OwnerOf(volume)!);

    private List<CopyState> Switched()
    {
        _switched.RemoveWhere(instance => state.Services.Copies.GetValueOrDefault(instance)?.Record.HasOldMarks != true);
        return [.. _switched.Select(instance => state.Services.Copies[instance])];
    }

    private IEnumerable<CopyRecord> OldOnes() =>
        state.Orphans.All.Where(orphan => orphan.HasOldMarks && !state.Services.Filling.Contains(orphan.Task.InstanceId));

    /// <summary>Frees the room of replaced volumes, which the new ones may need if they are on the same agent, and marks them.</summary>
    private void Retire(CopyRecord orphan, OfferPool pool)
    {
        var task = orphan.Task;
        var room = pool.Left.Where(entry => !entry.IsVolume && VolumeMatcher.ReservedFor(entry) == task.InstanceId);
        VolumeReleases.GiveUp(room, task.InstanceId, pool);
        if (Has(pool, IdOf(task.InstanceId, Replaced)))
        {
            // A second switch can replace volumes before their agent has offered the mark of the first.
            var filling = pool.Left.Volumes.Where(volume => volume.Disk!.Persistence!.Id == IdOf(task.InstanceId, Filling));
            VolumeReleases.GiveUp(filling, task.InstanceId, pool);
            state.Orphans.Put(orphan with { HasOldMarks = !room.IsEmpty || !filling.IsEmpty });
        }
        else if (!Switched().Any(copy => copy.Service.Id == task.ServiceId) && FindDisk(pool, task.Role) is { } disk)
        {
            Create(pool, disk, task, Replaced);
        }
    }
}
