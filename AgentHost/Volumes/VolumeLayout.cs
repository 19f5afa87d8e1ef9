using System.Collections.Immutable;
using MesosOrleans.AgentHost.Tasks;
using MesosOrleans.Protocol;
using MesosOrleans.Values;

namespace MesosOrleans.AgentHost.Volumes;

/// <summary>Where volumes keep their data (Mesos 1.11 <c>src/slave/paths.cpp</c>), and where they appear in a sandbox.</summary>
internal readonly record struct VolumeLayout(string WorkDirectory)
{
    public string DefaultDisk => Path.Combine(RootOf(null), "volumes", "roles");

    /// <summary>A relative root lies in the work directory.</summary>
    public string RootOf(DiskSource? disk) => Path.TrimEndingDirectorySeparator(Path.GetFullPath(disk?.Root ?? ".", WorkDirectory));

    /// <summary>A slash in the role becomes a space, so that no volume lies inside another.</summary>
    /// <exception cref="IOException">The role or the ID is not a file name. The masters refuse such a volume too.</exception>
    public string DirectoryOf(Resource volume) => DirectoryOf(volume.Disk!.Source, volume.Role, volume.Disk.Persistence!.Id);

    /// <summary>The volumes of the executor itself.</summary>
    public ImmutableArray<VolumeUse> UsesOf(ExecutorInfo executor) => UsesOf(executor.Resources, null, "");

    /// <summary>The volumes of a task. The default executor gives each task a directory of its own.</summary>
    public ImmutableArray<VolumeUse> UsesOf(TaskInfo task)
    {
        var uses = !task.Resources.HasDetails || task.Isolation == GroupIsolation.Container
            ? []
            : UsesOf(task.Resources, task.TaskId, task.Executor?.Type is ExecutorType.Default ? GroupPlace.Of(task.TaskId) : "");
        if (task.Setup is { IsHolder: true }) uses = [.. uses.Select(use => use with { IsOfHolder = true })];
        if (task.Setup is not { Mounts.IsEmpty: false } setup) return uses;

        // A containerizer may have to create the data's directory, so only its mounts are read-only.
        var hasImage = task.Container is { Docker: not null } or { Mesos.Image: not null };
        foreach (var (index, mount) in setup.Mounts.Index())
        {
            uses = uses.Add(new VolumeUse(mount.VolumeId, DirectoryOf(mount), PlaceOfShared(index))
            {
                Task = task.TaskId,
                IsReadOnly = mount.IsReadOnly && !hasImage,
                IsReadOnlyInImage = mount.IsReadOnly,
                IsShared = true,
                IsBorrowed = true,
                IsOfGroup = setup.Helper is null,
            });
        }

        return uses;
    }

    public string DirectoryOf(SharedMount mount) => DirectoryOf(mount.Disk, mount.Role, mount.VolumeId);

    /// <summary>Where the volume of a task's mount appears in the sandbox.</summary>
    public static string PlaceOfShared(int index) => $".volumes/{index}";

    /// <summary>The volumes of a task with a nested container, which appear in that container's sandbox.</summary>
    public ImmutableArray<VolumeUse> NestedUsesOf(TaskInfo task) => UsesOf(task.Resources, task.TaskId, "");

    private string DirectoryOf(DiskSource? disk, string role, string id) => disk is { Type: DiskSourceType.Mount }
        ? RootOf(disk)
        : Path.Combine(RootOf(disk), "volumes", "roles", Checked(role.Replace('/', ' ')), Checked(id));

    private ImmutableArray<VolumeUse> UsesOf(Resources resources, TaskId? task, string below)
    {
        ImmutableArray<VolumeUse> uses = [];
        foreach (var volume in resources.Volumes.Others)
        {
            var path = Path.Combine(below, volume.Disk!.Volume?.ContainerPath ?? "");
            var place = Path.IsPathRooted(path) ? path : string.Join('/', path.Split('/').Where(name => name is not ("" or ".")));
            uses = uses.Add(new VolumeUse(volume.Disk.Persistence!.Id, DirectoryOf(volume), place)
            {
                Task = task,
                IsReadOnly = volume.Disk.Volume?.Mode == VolumeMode.Ro,
                IsShared = volume.IsShared,
            });
        }

        return uses;
    }

    private static string Checked(string name) => name is "" or "." or ".." || name.AsSpan().ContainsAny('/', '\0')
        ? throw new IOException($"'{name}' cannot be the name of a volume's directory")
        : name;
}
