using System.Runtime.InteropServices;
using MesosOrleans.FileTrees;

namespace MesosOrleans.AgentHost.Volumes;

/// <summary>The system calls for mount points and read-only views.</summary>
internal static class Mounts
{
    private const nuint ReadOnly = 1, NoSetId = 2, NoDevices = 4, Remount = 32, Bind = 4096;

    /// <summary>Resolves the links in the part of a full path that exists.</summary>
    public static string RealPath(string path)
    {
        using var handle = FileNative.Open(path, FileNative.Directory | FileNative.CloseOnExec, 0);
        return handle.IsInvalid
            ? Path.Combine(RealPath(Path.GetDirectoryName(path)!), Path.GetFileName(path))
            : new FileInfo(FileNative.PathOf(handle)).LinkTarget!;
    }

    /// <param name="path">A full path.</param>
    /// <param name="pid">The process whose mount namespace counts, or null for the agent.</param>
    public static bool IsMountPoint(string path, int? pid = null)
    {
        var real = RealPath(path);
        return MountTable.Read(pid).Exists(mount => mount.Point == real);
    }

    /// <summary>Shows a directory at a new path.</summary>
    public static void BindAt(string source, string target, bool isReadOnly)
    {
        if (isReadOnly)
        {
            BindReadOnly(source, target);
        }
        else if (!MountCalls.TryMount(source, Directory.CreateDirectory(target).FullName, Bind))
        {
            throw new IOException($"this volume needs an agent that may mount ({Marshal.GetLastPInvokeErrorMessage()}); run it as root");
        }
    }

    /// <summary>Shows a directory read-only at a new path.</summary>
    public static void BindReadOnly(string source, string target)
    {
        // A remount does not propagate to other mount namespaces, but a bind of a read-only mount arrives read-only.
        var staging = target + ".staging";
        try
        {
            Mount(source, Directory.CreateDirectory(staging).FullName, Bind);
            Mount(source, staging, Remount | Bind | ReadOnly | NoSetId | NoDevices);
            Mount(staging, Directory.CreateDirectory(target).FullName, Bind);
        }
        finally
        {
            Remove(staging);
        }
    }

    /// <summary>Removes a symbolic link or a mount point, and nothing that it leads to.</summary>
    public static void Remove(string path)
    {
        if (FileStatusStore.Of(path)?.Kind == FileKind.Directory)
        {
            _ = MountCalls.TryDetach(path);
            Directory.Delete(path);
        }
        else
        {
            File.Delete(path);
        }
    }

    private static void Mount(string source, string target, nuint flags)
    {
        if (!MountCalls.TryMount(source, target, flags))
        {
            throw new IOException($"mode RO needs an agent that may mount ({Marshal.GetLastPInvokeErrorMessage()}); run it as root");
        }
    }
}
