using System.Runtime.InteropServices;
using MesosOrleans.ExternalContainerizer.Calls;
using MesosOrleans.FileTrees;
using MesosOrleans.Launcher;
using MesosOrleans.Linux;
using MesosOrleans.Protocol;

namespace MesosOrleans.ExternalContainerizer.Oci;

/// <summary>The mounts that a container in a team's user namespace cannot make itself. They are needed only until it has started.</summary>
/// <param name="Image">The image with the team's owners, of which no file is copied.</param>
/// <param name="Sysfs">A sysfs that shows the container's network. Only the owner of that network may mount one.</param>
internal sealed record NamespaceMounts(string Image, string Sysfs)
{
    public const string Needs = "that takes Linux 5.19, user namespaces, and images on ext4, XFS or Btrfs";

    private const nuint ReadOnly = 1, Inert = Native.NoSetId | Native.NoDevices | Native.NoExecute;

    /// <exception cref="ContainerizerException">The kernel or the image's file system cannot do it.</exception>
    public static NamespaceMounts Make(MountStaging staging, string root, TeamIds ids, string? networkDirectory)
    {
        try
        {
            var mounts = new NamespaceMounts(staging.AddDirectory(), staging.AddDirectory());
            MapImage(root, mounts.Image, ids);
            MountSysfs(mounts.Sysfs, networkDirectory);

            // A namespace may mount a proc only if it has a whole one already, and the agent's own container may hide parts of that.
            Check(MountCalls.TryMount("proc", staging.AddDirectory(), Inert, "proc"), "cannot mount a proc");
            return mounts;
        }
        catch (IOException e)
        {
            throw new ContainerizerException($"this agent cannot run a team's image: {e.Message}; {Needs}", e);
        }
    }

    private static void MapImage(string root, string target, TeamIds ids)
    {
        using var source = PathHandle.OpenDirectory(root);
        using var place = PathHandle.OpenDirectory(target);
        var space = UserNamespace.Create(ids);
        try
        {
            MountCalls.BindMapped(source, place, space);
        }
        finally
        {
            Native.close(space);
        }
    }

    private static void MountSysfs(string target, string? networkDirectory)
    {
        using var visit = NetworkVisit.Enter(networkDirectory is null ? null : $"{networkDirectory}/{ContainerNetworks.NamespaceFile}");
        Check(MountCalls.TryMount("sysfs", target, Inert | ReadOnly, "sysfs"), "cannot mount a sysfs");
    }

    private static void Check(bool isDone, string failure)
    {
        if (!isDone) throw new IOException($"{failure}: {Marshal.GetLastPInvokeErrorMessage()}");
    }
}
