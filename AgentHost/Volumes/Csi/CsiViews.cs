using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.AgentHost.Nested;
using MesosOrleans.FileTrees;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Volumes.Csi;

/// <summary>
/// Shows published volumes at <c>volumes/external/CONTAINER/N</c>, which only root and the container's user can reach. The containerizers
/// mount them from there like any path of the machine. No sandbox holds the mount, so deleting one never reaches the data (invariant 9).
/// </summary>
internal sealed class CsiViews(string workDirectory)
{
    private readonly string _root = VolumeLink.ExternalRoot(workDirectory);
    private readonly Lock _gate = new();

    /// <summary>Returns the path of the view.</summary>
    public string Add(string container, UserAccount? user, string name, string target, bool isReadOnly)
    {
        var folder = Path.Combine(_root, container);
        var view = Path.Combine(folder, name);
        lock (_gate)
        {
            if (!Mounts.IsMountPoint(folder)) ParentVolumes.CreateFolder(folder, user);
            Mounts.BindAt(target, view, isReadOnly);
        }

        return view;
    }

    /// <exception cref="IOException">A process still uses one of the container's volumes.</exception>
    public void RemoveAll(string container)
    {
        var folder = Path.Combine(_root, container);
        lock (_gate)
        {
            if (!Directory.Exists(folder)) return;

            foreach (var view in Directory.GetFileSystemEntries(folder)) MountCalls.UnmountUnused(view);
            MountCalls.Unmount(folder);
            Directory.Delete(folder);
        }
    }
}
