using MesosOrleans.Values;

namespace MesosOrleans.Services;

/// <summary>The resources that one task may take on an agent, after a disk has been set aside for each of its volumes.</summary>
internal sealed class Room(Resources own, Resources free)
{
    private readonly List<Resource> _disks = [];
    private readonly List<Misfit> _missingVolumes = [];
    private readonly List<VolumeAddition> _additions = [];
    private Resources _own = own;

    /// <summary>What the copy already holds. The task takes this first.</summary>
    public Resources Own => _own.Where(entry => entry.Disk is null);

    public Resources Free { get; private set; } = free;

    public Resources All => (_own + Free).Where(entry => entry.Disk is null);

    /// <summary>The existing volume, or the disk for a new one, in the order of the volumes. It is whole if none is missing.</summary>
    public IReadOnlyList<Resource> Disks => _disks;

    public IReadOnlyList<Misfit> MissingVolumes => _missingVolumes;

    /// <summary>The existing volumes that must grow before the task starts.</summary>
    public IReadOnlyList<VolumeAddition> Additions => _additions;

    /// <summary>What new volumes have taken from the disk that the sandbox needs too, in thousandths of a MB.</summary>
    public long NewRootDisk => _disks.Where(disk => disk.Disk is null).Sum(disk => disk.Milli);

    public static Room In(Resources resources, WorkNeeds needs) => Divide(resources, needs, needs.MayUse);

    /// <summary>The room as it would be if nothing were reserved for a role.</summary>
    public static Room InAnyRole(Resources resources, WorkNeeds needs) => Divide(resources, needs, entry => !entry.IsVolume);

    private static Room Divide(Resources resources, WorkNeeds needs, Func<Resource, bool> mayUse)
    {
        var own = Resources.Empty;
        if (needs.Instance is not null)
        {
            own = resources.Where(entry => VolumeMatcher.OwnerOf(entry) == needs.Instance);
        }

        var room = new Room(own, (resources - own).Where(mayUse));
        foreach (var (index, volume) in needs.Volumes.Index())
        {
            room.SetAside(volume, index, needs);
        }

        return room;
    }

    private static Resource? FindDisk(PersistentVolume volume, Resources resources)
    {
        var size = TaskAmounts.Milli(volume.Size);
        var smallest = resources.List
            .Where(entry => entry is { Name: "disk", IsVolume: false } && entry.Milli >= size && IsOfType(entry, volume))
            .MinBy(entry => entry.Milli);
        return smallest is { IsDivisible: true } ? smallest.WithMilli(size) : smallest;
    }

    private static bool IsOfType(Resource disk, PersistentVolume volume) => volume.Type switch
    {
        PersistentVolumeType.Mount => disk.Disk?.Source?.Type == DiskSourceType.Mount && !(disk.Milli > volume.MaxSize * 1000),
        PersistentVolumeType.Path => disk.Disk?.Source?.Type == DiskSourceType.Path,
        _ => disk.Disk?.Source is null,
    };

    private void SetAside(PersistentVolume volume, int index, WorkNeeds needs)
    {
        if (needs.Instance is { } instance)
        {
            var id = VolumeMatcher.VolumeId(instance, index);
            if (_own.List.FirstOrDefault(entry => entry.Disk?.Persistence?.Id == id) is { } existing)
            {
                TakeOwn(existing);
                if (needs.GrowsVolumes) SetAsideGrowth(existing, volume);
                return;
            }

            if (!needs.MayCreateVolumes)
            {
                _missingVolumes.Add(new Misfit.NoVolume(id));
                return;
            }
        }

        if (FindDisk(volume, _own) is { } reserved)
        {
            TakeOwn(reserved);
        }
        else if (FindDisk(volume, Free) is { } disk)
        {
            Free -= Resources.Of(disk);
            _disks.Add(disk);
        }
        else
        {
            _missingVolumes.Add(WhyNoDisk(volume, needs));
        }
    }

    /// <summary>A volume can only take space of its own disk and reservation, or unreserved space that gets that reservation.</summary>
    private void SetAsideGrowth(Resource existing, PersistentVolume volume)
    {
        var lack = TaskAmounts.Milli(volume.Size) - existing.Milli;
        if (lack <= 0) return;

        var wanted = Resources.Of(existing.WithoutVolume().WithMilli(lack));
        var reused = _own.Intersect(wanted);
        var rest = wanted - reused;
        var added = VolumeMatcher.ReservedFor(existing) is null ? rest : rest.Select(entry => entry.Unreserve());
        if (!Free.Contains(added))
        {
            _missingVolumes.Add(new Misfit.CannotGrow(volume, lack));
            return;
        }

        _own -= reused;
        Free -= added;
        _additions.Add(new(existing, reused + added));
    }

    private void TakeOwn(Resource disk)
    {
        _own -= Resources.Of(disk);
        _disks.Add(disk);
    }

    /// <summary>Tells a root disk that is too small from one that is divided among roles.</summary>
    private Misfit WhyNoDisk(PersistentVolume volume, WorkNeeds needs)
    {
        var held = All.Milli("disk");
        if (volume.Type != PersistentVolumeType.Root || held >= TaskAmounts.Milli(volume.Size))
        {
            return new Misfit.NoDisk(volume);
        }

        var forVolumes = needs.Volumes.Where(one => one.Type == PersistentVolumeType.Root).Sum(one => one.Size);
        return new Misfit.TooLittle("disk", TaskAmounts.Milli(needs.Task.Disk + forVolumes), held + NewRootDisk);
    }
}
