using System.Runtime.InteropServices;
using MesosOrleans.Launcher;

namespace MesosOrleans.FileTrees;

/// <summary>Mounts and unmounts. A failure is an <see cref="IOException"/> whose <c>HResult</c> is the error number.</summary>
internal static unsafe partial class MountCalls
{
    /// <summary>Attributes for <see cref="TryRestrict"/>.</summary>
    public const ulong ReadOnly = 1, NoLinks = 0x200000;

    private const int OpenTreeNumber = 428, MoveMountNumber = 429, SetAttributesNumber = 442;
    private const int CloneTree = 1, EmptyPath = 0x1000, WholeTree = 0x8000, FromDescriptor = 4, ToDescriptor = 0x40;
    private const int AttributeWords = 4, Detach = 2, NoFollow = 8;
    private const ulong MapsIds = 0x100000;
    private const nuint Remount = 32;

    /// <summary>Calls mount(2). If that fails, the reason is in <see cref="Native.Errno"/>.</summary>
    public static bool TryMount(string? source, string target, nuint flags, string? type = null, string? options = null) =>
        mount(source, target, type, flags, options) == 0;

    /// <summary>Takes a mount away although it is in use. If that fails, the reason is in <see cref="Native.Errno"/>.</summary>
    public static bool TryDetach(string path, bool followsLink = false) => umount2(path, followsLink ? Detach : Detach | NoFollow) == 0;

    /// <summary>Shows the source, with the mounts below it, at the target.</summary>
    public static void Bind(PathHandle source, PathHandle target) =>
        Check(mount(source.ProcPath, target.ProcPath, null, Native.Bind | Native.Recursive, null), "cannot mount");

    /// <summary>As <see cref="Bind"/>, and the mounts below the source are read-only too. It needs Linux 5.12.</summary>
    public static void BindReadOnly(PathHandle source, PathHandle target) =>
        BindWith(source, target, ReadOnly, userNamespace: 0, "a read-only volume needs Linux 5.12");

    /// <summary>Shows the source with the owners that its files have inside a user namespace.</summary>
    public static void BindMapped(PathHandle source, PathHandle target, int userNamespace) =>
        BindWith(source, target, MapsIds, userNamespace, "cannot map the owners of the image's files");

    /// <summary>Whether the directory's own file system can do that. It mounts nothing.</summary>
    public static bool CanMap(PathHandle directory, int userNamespace)
    {
        byte empty = 0;
        var tree = (int)syscall(OpenTreeNumber, directory.Descriptor, (nint)(&empty), CloneTree | EmptyPath | Native.CloseOnExec, 0, 0);
        if (tree < 0) return false;

        var isMapped = SetAttributes(tree, MapsIds, userNamespace) == 0;
        Native.close(tree);
        return isMapped;
    }

    /// <summary>Returns a copy of a directory's mounts that belongs to no namespace yet, or -1.</summary>
    public static int CopyTree(int directory)
    {
        byte empty = 0;
        return (int)syscall(OpenTreeNumber, directory, (nint)(&empty), CloneTree | EmptyPath | WholeTree | Native.CloseOnExec, 0, 0);
    }

    /// <summary>Puts what <see cref="CopyTree"/> has returned at the target.</summary>
    public static void Attach(int tree, PathHandle target)
    {
        byte empty = 0;
        var moved = syscall(MoveMountNumber, tree, (nint)(&empty), target.Descriptor, (nint)(&empty), FromDescriptor | ToDescriptor);
        Check((int)moved, "cannot mount");
    }

    /// <summary>Leaves the mounts below the path writable. It does nothing if the path is no mount point.</summary>
    public static void MakeTopReadOnly(string path) => _ = mount(null, path, null, Remount | Native.Bind | (nuint)ReadOnly, null);

    /// <summary>Sets attributes on a mount and on those below it. Returns false if the kernel is too old for that.</summary>
    public static bool TryRestrict(PathHandle mounted, ulong attributes) => SetAttributes(mounted.Descriptor, attributes) == 0;

    /// <summary>Keeps what happens to this mount, and to those below it, from reaching the mounts that they were copied from.</summary>
    public static void StopPropagation(string path) =>
        Check(mount(null, path, null, Native.Slave | Native.Recursive, null), "cannot keep the mounts at " + path + " apart");

    public static void MountTmpfs(string path, string options) =>
        Check(mount("tmpfs", path, "tmpfs", Native.NoSetId | Native.NoDevices, options), "cannot mount a tmpfs at " + path);

    /// <summary>Takes away a mount and those below it, if there is one. The mounts that they were copied from stay.</summary>
    public static void Unmount(string path)
    {
        if (mount(null, path, null, Native.Slave | Native.Recursive, null) == 0) _ = TryDetach(path);
    }

    /// <summary>Takes away a mount, if there is one. It fails while a process has a file or its working directory there.</summary>
    public static void UnmountUnused(string path)
    {
        const int NotMounted = 22;
        var result = umount2(path, NoFollow);
        if (result < 0 && Native.Errno != NotMounted) Check(result, "cannot unmount " + path);
    }

    private static void BindWith(PathHandle source, PathHandle target, ulong attributes, int userNamespace, string failure)
    {
        var tree = CopyTree(source.Descriptor);
        Check(tree, failure);
        try
        {
            Check(SetAttributes(tree, attributes, userNamespace), failure);
            Attach(tree, target);
        }
        finally
        {
            Native.close(tree);
        }
    }

    private static int SetAttributes(int descriptor, ulong attributes, int userNamespace = 0)
    {
        byte empty = 0;
        var request = stackalloc ulong[AttributeWords] { attributes, 0, 0, (ulong)userNamespace };
        var size = AttributeWords * sizeof(ulong);
        return (int)syscall(SetAttributesNumber, descriptor, (nint)(&empty), EmptyPath | WholeTree, (nint)request, size);
    }

    private static void Check(int result, string failure)
    {
        if (result < 0) throw new IOException(failure + ": " + Marshal.GetLastPInvokeErrorMessage(), Native.Errno);
    }

    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int mount(string? source, string target, string? type, nuint flags, string? data);

    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int umount2(string target, int flags);

    [LibraryImport("libc", SetLastError = true)]
    private static partial nint syscall(nint number, nint a, nint b, nint c, nint d, nint e);
}
