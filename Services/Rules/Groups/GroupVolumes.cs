using MesosOrleans.Protocol;
using MesosOrleans.Services.Definitions;

namespace MesosOrleans.Services;

/// <summary>
/// The volumes that the services and jobs of a group share. Each is the persistent volume of a small service of its own, its holder, so it
/// is reserved, restored, kept and destroyed like any other. The work that mounts it runs on the holder's agent.
/// </summary>
internal sealed class GroupVolumes(ServiceTable table, string defaultUser)
{
    public const string Suffix = ".volume";

    private HashSet<string> _closedToJobs = [];

    public static string HolderId(string group, string volume) => ServiceIds.Resolve(volume + Suffix, group);

    public static IEnumerable<string> HoldersOf(Work work) => work.Task.Mounts.Select(mount => HolderId(work.Group, mount.Volume));

    public static bool IsHolder(ServiceDefinition service) => service is { IsPod: false, Volumes: [{ Type: PersistentVolumeType.Root }] }
        && service.Id.EndsWith(Suffix, StringComparison.Ordinal);

    public string? Validate(Work work) => Validate(work, id => table.Find(id)?.Definition);

    /// <summary>Returns why the work cannot mount its volumes, or null. Another owner's volume counts as unknown.</summary>
    public string? Validate(Work work, Func<string, ServiceDefinition?> find)
    {
        var mount = work.Task.Mounts.FirstOrDefault(one => !MayMount(work, find(HolderId(work.Group, one.Volume))));
        return mount is null
            ? null
            : $"{work.Id} mounts '{mount.Volume}', but its group has no such volume with the same role and user. List it under 'volumes'.";
    }

    public ServiceResult? Refusal(ChangePlan plan)
    {
        var given = plan.Edits.Select(edit => edit.After).OfType<ServiceDefinition>().ToList();
        var jobs = plan.Change.Jobs.Select(job => Work.Of(job.Definition!));
        var errors = given.Select(Work.Of).Concat(jobs).Select(work => Validate(work, plan.After))
            .Concat(plan.Edits.Select(edit => ValidateHolder(edit, plan)));
        return errors.FirstOrDefault(error => error is not null) is { } first ? Refusals.Invalid("/mounts", first) : null;
    }

    /// <summary>Lets no further run start on the volumes of these holders. Returns whether any other has become open.</summary>
    public bool CloseToJobs(IEnumerable<string> holders)
    {
        var former = _closedToJobs;
        _closedToJobs = [.. holders];
        return !former.IsSubsetOf(_closedToJobs);
    }

    /// <summary>What the service writes to besides its own persistent volumes. A shared volume with its own backups is not named.</summary>
    public IEnumerable<string> LeftOutOfBackups(string id)
    {
        if (table.Find(id)?.Definition is not { } service) return [];

        var task = service.Task;
        var external = ExternalVolumeFields.In(task).Select(one => $"the external volume {one.Volume.StaticProvisioning?.VolumeId}");
        var written = (task.Container?.Volumes ?? []).Where(volume => volume.Mode == VolumeMode.Rw).Select(volume => volume.HostPath);
        var paths = written.Concat((task.Pod?.Volumes ?? []).Select(volume => volume.HostPath)).Where(path => path is ['/', ..]);
        var shared = task.Mounts.Where(mount => table.Find(HolderId(Work.Of(service).Group, mount.Volume))?.Definition.Backup is null);
        return external.Concat(paths.Select(path => $"the host path {path}"))
            .Concat(shared.Select(mount => $"the shared volume {mount.Volume}")).Distinct();
    }

    /// <summary>Null if the work may run on any agent.</summary>
    public VolumeHome? HomeOf(Work work)
    {
        if (work.Task.Mounts.IsEmpty) return null;

        List<(string Volume, CopyState Copy)> found = [];
        foreach (var mount in work.Task.Mounts)
        {
            if (CopyOf(work, mount) is not { HasNeverRun: false } copy) return new(null, $"no volume '{mount.Volume}' yet");
            var isClosed = table.IsPaused(copy) || (work.IsJob && _closedToJobs.Contains(copy.Service.Id));
            if (isClosed) return new(null, $"no use of volume '{mount.Volume}' while it is copied");

            found.Add((mount.Volume, copy));
        }

        var agents = found.Select(one => one.Copy.Task.AgentId).Distinct().ToList();
        var places = string.Join(" and ", found.Select(one => $"'{one.Volume}' is on {one.Copy.Task.Host}").Distinct());
        return new(agents is [var only] ? only : null, $"not the group's volumes ({places})");
    }

    /// <summary>A new volume joins those that are mounted together with it, directly or through others.</summary>
    public VolumeHome? HomeOf(ServiceDefinition service)
    {
        if (!IsHolder(service)) return HomeOf(Work.Of(service));

        var copy = Companions(service).Select(CopyOf).FirstOrDefault(one => one is not null);
        return copy is null ? null : new(copy.Task.AgentId, $"not the volume {copy.Service.Id}, which is mounted together with this one");
    }

    /// <summary>The work must have a <see cref="HomeOf(Work)"/>.</summary>
    public IEnumerable<SharedMount> MountsOf(Work work) =>
        from mount in work.Task.Mounts
        let task = CopyOf(work, mount)!.Task
        select new SharedMount
        {
            Role = task.Role,
            VolumeId = task.VolumeIds[0],
            Path = mount.Path,
            IsReadOnly = mount.IsReadOnly,
            IsFilledFromImage = mount.IsFilledFromImage,
        };

    /// <summary>Whether a drain moves all the volumes that keep the service on its machine.</summary>
    public bool MoveOnDrain(ServiceDefinition service) => service.MovesOnDrain || (service is { HasData: true, Volumes.IsEmpty: true }
        && HoldersOf(Work.Of(service)).All(id => table.Find(id)?.Definition.MovesOnDrain == true));

    /// <summary>The holders whose volumes are mounted together with this one, directly or through others.</summary>
    public IEnumerable<string> Companions(ServiceDefinition holder)
    {
        var users = table.WorkIn(ServiceIds.Parent(holder.Id)).Where(work => MayMount(work, holder));
        var sets = users.Select(work => HoldersOf(work).ToHashSet()).ToList();
        HashSet<string> found = [holder.Id];
        while (sets.Find(set => set.Overlaps(found)) is { } next)
        {
            found.UnionWith(next);
            sets.Remove(next);
        }

        return found.Where(id => id != holder.Id).Order(StringComparer.Ordinal);
    }

    private bool MayMount(Work work, ServiceDefinition? holder) =>
        holder is not null && IsHolder(holder) && work.HasSameRole(Work.Of(holder)) && work.HasSameUser(Work.Of(holder), defaultUser);

    private CopyState? CopyOf(Work work, GroupMount mount)
    {
        var id = HolderId(work.Group, mount.Volume);
        return MayMount(work, table.Find(id)?.Definition) ? CopyOf(id) : null;
    }

    private CopyState? CopyOf(string holder) =>
        table.Find(holder)?.Copies.Where(copy => copy is { HasVolumes: true, Record.IsWiped: false })
            .Where(copy => !copy.Record.IsSuperseded).MaxBy(copy => (-copy.Number, copy.IsLive, copy.Task.StagedAt));

    private string? ValidateHolder(PlannedEdit edit, ChangePlan plan)
    {
        if ((edit.After ?? edit.Before) is not { } holder || !IsHolder(holder)) return null;

        var users = plan.WorkAfterIn(ServiceIds.Parent(edit.Id)).Where(work => HoldersOf(work).Contains(edit.Id));
        if (users.FirstOrDefault(work => MayMount(work, edit.Before ?? holder)) is not { } user) return null;

        if (edit.After is null || !MayMount(user, edit.After))
        {
            return $"{edit.Id} is mounted by {user.Id}. Change or remove that first.";
        }

        return edit.After is { Instances: > 1 } or { EveryAgent: true } ? $"{edit.Id} holds a shared volume, so it has one copy." : null;
    }
}
