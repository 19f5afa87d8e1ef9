using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.AgentHost.Volumes;
using MesosOrleans.FileTrees;
using MesosOrleans.Linux;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Teams;

/// <summary>The side of <see cref="OwnerSwap"/> for a team's task without an image.</summary>
internal static class SharedOwners
{
    /// <summary>Keeps the images' users from taking a volume of a pod or project that none of them has had yet.</summary>
    public static void Claim(string directory, TeamIds ids)
    {
        if (FileStatusStore.Of(directory)?.UserId == ids.UserId && !NamespaceMark.IsOn(directory)) OwnerSwap.Mark(directory);
    }

    /// <summary>Claims the project's volumes that the task mounts, also those that it only reads.</summary>
    public static void ClaimMounts(ContainerSpec spec, VolumeLayout layout, TeamIds ids)
    {
        foreach (var mount in spec.Setup?.Mounts ?? []) Claim(Path.Combine(layout.DirectoryOf(mount), SharedMount.DataDirectory), ids);
    }

    /// <summary>The directories that the images' users have in one of the task's volumes.</summary>
    public static IEnumerable<(uint UserId, uint GroupId, string Path)> FindBorrowed(string volume, bool isOfProject, TeamIds ids)
    {
        var data = Path.Combine(volume, SharedMount.DataDirectory);
        var top = isOfProject && FileStatusStore.Of(data)?.Kind == FileKind.Directory ? data : volume;
        if (FileStatusStore.Behind(top) is not { Kind: FileKind.Directory } status) return [];

        var directories = status.UserId == ids.UserId ? OwnerSwap.FindGiven(top, ids.UserId) : [(top, status)];
        return directories.Where(one => IsOfImage(one.Status.UserId))
            .Select(one => (one.Status.UserId, IsOfImage(one.Status.GroupId) ? one.Status.GroupId : ids.GroupId, one.Path));

        bool IsOfImage(uint id) => TeamIds.IsInRange(id, ids.FirstId);
    }
}
