using System.Runtime.InteropServices;
using MesosOrleans.FileTrees;
using MesosOrleans.Linux;

namespace MesosOrleans.Launcher;

/// <summary>Enters the namespaces of a running task, given its inner process. A method returns what failed, or an empty text.</summary>
internal static unsafe class TaskNamespaces
{
    private const int OwnFileSystem = 0x200, PollMilliseconds = 5, PollsMax = 400;

    /// <summary>Applies to the next child of this thread.</summary>
    public static string EnterPids(int pid, long startTime)
    {
        // The inner process has made its mounts once it has a child.
        for (var i = 0; ProcessLists.NamesChildren(pid) && ProcessLists.ChildrenOf(pid).Count == 0; i++)
        {
            if (i == PollsMax) return "cannot enter a task whose command is not running";
            Native.poll(null, 0, PollMilliseconds);
        }

        return Enter(pid, startTime, "pid", Native.NewPidNamespace);
    }

    public static string EnterMounts(int pid, long startTime)
    {
        // The kernel refuses a thread that shares its root directory with others, and moves it to the new root.
        var sandbox = Environment.CurrentDirectory;
        var outside = Native.Open(".", Descriptors.PathOnly);
        if (!MayGainPrivileges(pid) && !Native.ForbidNewPrivileges()) return "cannot forbid new privileges";

        _ = Native.unshare(OwnFileSystem);

        // The mounts come last, because they may replace /proc.
        var failure = Enter(pid, startTime, "net", Native.NewNetworkNamespace) + Enter(pid, startTime, "uts", Native.NewUtsNamespace);
        if (failure.Length == 0) failure = Enter(pid, startTime, "ipc", Native.NewIpcNamespace);
        if (failure.Length == 0) failure = Enter(pid, startTime, "mnt", Native.NewMountNamespace);
        return failure.Length > 0 || ReturnTo(sandbox, outside) ? failure : "cannot start in " + sandbox;
    }

    /// <summary>Joins a task's IPC namespace, and adds a copy of each of its temporary directories' mounts to the table.</summary>
    public static string ShareWith(int pid, long startTime, FileCredentials user, Dictionary<string, int> mounts)
    {
        var own = Native.Open("/proc/self/ns/mnt", 0);
        var sandbox = Native.Open(".", Descriptors.PathOnly);
        _ = Native.unshare(OwnFileSystem);
        var failure = Enter(pid, startTime, "ipc", Native.NewIpcNamespace);
        if (failure.Length == 0) failure = Enter(pid, startTime, "mnt", Native.NewMountNamespace);
        if (failure.Length > 0) return failure;

        foreach (var path in TaskWalls.TemporaryPaths)
        {
            var directory = user.Run(() => Native.Open(path, Descriptors.PathOnly));
            if (directory < 0) continue;

            mounts[path] = MountCalls.CopyTree(directory);
            Native.close(directory);
        }

        var hasReturned = Native.setns(own, Native.NewMountNamespace) == 0 && Native.fchdir(sandbox) == 0;
        Native.close(own);
        Native.close(sandbox);
        return hasReturned ? "" : "cannot leave the parent's mount namespace";
    }

    /// <summary>A volume may cover the sandbox's path with links, which root must not follow to another place.</summary>
    private static bool ReturnTo(string sandbox, int outside)
    {
        var inside = Native.Open(sandbox, Descriptors.PathOnly);
        var isSame = inside >= 0 && FileStatusStore.LocationOf(inside) is { } location && location == FileStatusStore.LocationOf(outside);
        return Native.fchdir(isSame ? inside : outside) == 0;
    }

    private static bool MayGainPrivileges(int pid)
    {
        const int size = 1 << 16;
        var status = stackalloc byte[size];
        var fd = Native.Open("/proc/" + pid + "/status", 0);
        var length = Math.Max(0, (int)Native.read(fd, status, size));
        Native.close(fd);
        return new ReadOnlySpan<byte>(status, length).IndexOf("\nNoNewPrivs:\t0"u8) >= 0;
    }

    private static string Enter(int pid, long startTime, string name, int type)
    {
        var fd = Native.Open("/proc/" + pid + "/ns/" + name, 0);

        // In a user namespace of its own, a task could prepare mounts that mislead set-user-ID programs.
        var isPlain = fd >= 0 && UserNamespaceOf("/proc/" + pid) == UserNamespaceOf("/proc/self");

        // If the process is still the task's now, it was also when its files were read.
        var isSame = startTime == 0 || ProcessStatStore.Read(pid)?.StartTime == startTime;
        var hasEntered = isPlain && isSame && Native.setns(fd, type) == 0;
        if (fd >= 0) Native.close(fd);
        return hasEntered ? "" : "cannot enter the task's " + name + " namespace";
    }

    private static string UserNamespaceOf(string process)
    {
        const int size = 64;
        var target = stackalloc byte[size];
        return Marshal.PtrToStringUTF8((nint)target, Math.Max(0, (int)Native.readlink(process + "/ns/user", target, size)));
    }
}
