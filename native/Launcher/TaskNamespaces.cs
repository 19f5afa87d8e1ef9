using System.Runtime.InteropServices;

namespace MesosOrleans.Launcher;

/// <summary>Enters the namespaces of a running task, given its inner process. A method returns what failed, or an empty text.</summary>
internal static unsafe partial class TaskNamespaces
{
    private const int OwnFileSystem = 0x200, PollMilliseconds = 5, PollsMax = 400;

    /// <summary>Applies to the next child of this thread.</summary>
    public static string EnterPids(int pid)
    {
        // The inner process has made its mounts once it has a child.
        for (var i = 0; i < PollsMax && ProcessLists.NamesChildren(pid) && ProcessLists.ChildrenOf(pid).Count == 0; i++)
            Native.poll(null, 0, PollMilliseconds);
        return Enter(pid, "pid", Native.NewPidNamespace);
    }

    public static string EnterMounts(int pid)
    {
        // The kernel refuses a thread that shares its root directory with others, and moves it to the new root.
        var sandbox = Environment.CurrentDirectory;
        _ = Native.unshare(OwnFileSystem);

        // The mounts come last, because they may replace /proc.
        var failure = Enter(pid, "net", Native.NewNetworkNamespace) + Enter(pid, "uts", Native.NewUtsNamespace);
        if (failure.Length == 0) failure = Enter(pid, "mnt", Native.NewMountNamespace);
        return failure.Length > 0 || Native.chdir(Command.Strings([sandbox])[0]) == 0 ? failure : "cannot start in " + sandbox;
    }

    private static string Enter(int pid, string name, int type)
    {
        var fd = Native.Open("/proc/" + pid + "/ns/" + name, 0);

        // In a user namespace of its own, a task could prepare mounts that mislead set-user-ID programs.
        var hasEntered = fd >= 0 && UserNamespaceOf("/proc/" + pid) == UserNamespaceOf("/proc/self") && Native.setns(fd, type) == 0;
        if (fd >= 0) Native.close(fd);
        return hasEntered ? "" : "cannot enter the task's " + name + " namespace";
    }

    private static string UserNamespaceOf(string process)
    {
        const int size = 64;
        var target = stackalloc byte[size];
        return Marshal.PtrToStringUTF8((nint)target, Math.Max(0, (int)readlink(process + "/ns/user", target, size)));
    }

    [LibraryImport("libc", StringMarshalling = StringMarshalling.Utf8)]
    private static partial nint readlink(string path, byte* target, nint size);
}
