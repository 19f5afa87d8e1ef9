using System.Runtime.InteropServices;
using MesosOrleans.ExternalContainerizer.Plans;
using MesosOrleans.FileTrees;
using MesosOrleans.Launcher;
using MesosOrleans.Protocol;

namespace MesosOrleans.ExternalContainerizer.Host;

/// <summary>Gives persistent volumes to the user of an image, whom the agent does not know.</summary>
internal static class VolumeOwnership
{
    /// <summary>Gives the volumes to the machine's ID of the container's user.</summary>
    public static void Give(ContainerPlan plan, uint uid)
    {
        // The agent has given the volumes to a task that runs as a user of this machine.
        if (uid == 0 || plan.GainsNoPrivileges) return;
        try
        {
            foreach (var volume in plan.OwnedVolumes)
            {
                if (plan.Ids is { } ids) GiveWithinTeam(volume, uid, ids);
                else Give(volume, uid);
            }
        }
        catch (IOException e)
        {
            throw new ContainerizerException($"a persistent volume cannot be given to the image's user (uid {uid}): {e.Message}");
        }
    }

    /// <summary>
    /// A project's volume goes to the user of the first container that mounts it writable in a user namespace, and never again. All files
    /// of a team had one owner while its images ran outside such a namespace.
    /// </summary>
    public static void GiveShared(ContainerPlan plan, uint uid)
    {
        if (plan.Ids is not { } ids) return;

        try
        {
            foreach (var volume in plan.Volumes.Where(one => one is { IsOfGroup: true, IsStaged: true, IsReadOnly: false }))
            {
                if (NamespaceMark.IsOn(volume.Source!) || OwnerSwap.IsMarked(volume.Source!)) continue;

                var status = FileStatusStore.Behind(volume.Source!);
                var isOpenToAll = status?.Mode.HasFlag(UnixFileMode.OtherWrite) == true;
                if (status?.UserId == ids.UserId && !isOpenToAll) OwnerTransfer.Give(volume.Source!, uid, OwnerTransfer.SameGroup);
                NamespaceMark.Put(volume.Source!);
            }
        }
        catch (IOException e)
        {
            throw new ContainerizerException($"a shared volume cannot be given to the image's user: {e.Message}");
        }
    }

    /// <summary>Shows the volumes that a task without an image had first as those of the container's user.</summary>
    public static void Borrow(ContainerPlan plan, uint uid)
    {
        if (plan.Ids is not { } ids || uid == ids.UserId) return;

        try
        {
            foreach (var source in plan.Volumes.Where(one => one.IsStaged).Select(one => one.Source!).Where(path => IsLent(path, ids)))
            {
                // The user would lose a directory that a container's root has given to it.
                if (OwnerSwap.FindGiven(source, ids.UserId).Exists(one => one.Status.UserId == uid)) continue;

                using var volume = PathHandle.OpenDirectory(source);
                OwnerSwap.Mount(volume, (ids.UserId, uid));
            }
        }
        catch (IOException e)
        {
            throw new ContainerizerException($"a shared volume cannot be shown to the image's user: {e.Message}");
        }
    }

    /// <summary>
    /// An empty volume takes the owner of the image's directory that it covers, as under Docker. A volume's top is closed to other users,
    /// and an entry point may give only a directory below it to the user that it becomes.
    /// </summary>
    /// <param name="plan">Of a container that runs as root in its team's namespace.</param>
    /// <param name="ids">The team's.</param>
    /// <param name="ownerInImage">Returns the ID inside the namespace for a path, or null.</param>
    public static void GiveAsInImage(ContainerPlan plan, Linux.TeamIds ids, Func<string, uint?> ownerInImage)
    {
        foreach (var volume in plan.OwnedVolumes)
        {
            if (FileStatusStore.Behind(volume) is not { } top || top.UserId != ids.UserId) continue;
            if (Directory.EnumerateFileSystemEntries(volume).Any(path => Path.GetFileName(path) != "lost+found")) continue;

            var mounts = plan.Volumes.Where(one => one.Source is { } source && FileStatusStore.Behind(source)?.Location == top.Location);
            var inside = mounts.Select(one => ownerInImage(one.Target)).FirstOrDefault(id => id > 0);
            if (inside is { } id && ids.OutsideUser(id) is { } owner) OwnerTransfer.Give(volume, owner, OwnerTransfer.SameGroup);
        }
    }

    /// <summary>
    /// Lets the image's other users read a volume that is none of theirs, as the workers of a web server must. The top stays closed to
    /// the rest of the machine. The list stays through a later chmod, so it is written only once.
    /// </summary>
    public static void AdmitReaders(ContainerPlan plan, Linux.TeamIds ids, uint[] readers)
    {
        const UnixFileMode OfOthers = UnixFileMode.OtherRead | UnixFileMode.OtherWrite | UnixFileMode.OtherExecute;
        foreach (var volume in readers is [] ? [] : plan.OwnedVolumes)
        {
            if (FileStatusStore.Behind(volume) is not { } top || !ids.Owns(top.UserId) || readers.Contains(top.UserId)) continue;
            if ((top.Mode & (OfOthers | UnixFileMode.GroupWrite)) != 0 || AccessControlList.IsOn(volume)) continue;

            try
            {
                AccessControlList.AdmitAsGroup(volume, readers);
            }
            catch (IOException)
            {
                // An external volume's file system may have no such lists. Its root can still open it.
            }
        }
    }

    private static bool IsLent(string volume, Linux.TeamIds ids) =>
        FileStatusStore.Behind(volume) is { Kind: FileKind.Directory } top && top.UserId == ids.UserId && OwnerSwap.IsMarked(volume);

    /// <summary>Root in the namespace can use the files of all its users, so it takes none.</summary>
    private static void GiveWithinTeam(string volume, uint uid, Linux.TeamIds ids)
    {
        if (uid == ids.UserId || !ids.Owns(FileOwner.Of(volume).Uid) || IsLent(volume, ids)) return;

        if (!volume.EndsWith(VolumeLink.SoleOwnerSuffix, StringComparison.Ordinal)) Give(volume, uid);
        else if (OwnerTransfer.NeedsWalk(volume, uid)) OwnerTransfer.Give(volume, uid, OwnerTransfer.SameGroup);
    }

    private static void Give(string volume, uint uid)
    {
        if (volume.EndsWith(VolumeLink.SoleOwnerSuffix, StringComparison.Ordinal))
        {
            GiveWithFiles(volume, uid);
        }
        else if (FileOwner.Of(volume).Uid != uid && Native.chown(volume, uid, OwnerTransfer.SameGroup) != 0)
        {
            throw new IOException(Marshal.GetLastPInvokeErrorMessage());
        }
    }

    private static void GiveWithFiles(string link, uint uid)
    {
        var mark = FindRootUseMark(link);
        var hadRootBefore = mark is { Exists: true, Length: > 1 };
        if (hadRootBefore || OwnerTransfer.NeedsWalk(link, uid))
        {
            // The task is root's, so it gains nothing by root's files. An external volume's may be older than the cluster's use of it.
            OwnerTransfer.Give(link, uid, OwnerTransfer.SameGroup, takesRoots: mark is not null);
        }

        if (mark is { Exists: true }) File.WriteAllBytes(mark.FullName, []);
    }

    /// <summary>Returns null unless the link leads to a whole volume of the agent's own disks.</summary>
    private static FileInfo? FindRootUseMark(string link)
    {
        var links = link.LastIndexOf(VolumeLink.Root("/") + "/", StringComparison.Ordinal);
        if (links < 0 || new FileInfo(link).LinkTarget is not { } volume) return null;

        return new(VolumeLink.RootUseMark(link[..(links + 1)], volume));
    }
}
