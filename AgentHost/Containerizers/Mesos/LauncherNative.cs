using System.Runtime.InteropServices;
using MesosOrleans.Launcher;

namespace MesosOrleans.AgentHost.Containerizers.Mesos;

/// <summary>The system calls that start a launcher, wait for it and clean up after it.</summary>
internal static unsafe partial class LauncherNative
{
    public const int SigCont = 18;
    public const int ReadWrite = 2;

    private const int PathOnly = 0x200000;
    private const int UnixFamily = 1, StreamCloseOnExec = 1 | 0x80000;

    /// <summary>Two ends of a stream that no process started by the agent inherits.</summary>
    public static (int Ours, int Theirs) SocketPair()
    {
        var ends = stackalloc int[2];
        return socketpair(UnixFamily, StreamCloseOnExec, 0, ends) == 0
            ? (ends[0], ends[1])
            : throw new LaunchFailedException("cannot create the control channel of a launcher", Marshal.GetLastPInvokeError());
    }

    /// <summary>A descriptor that can only be gone by, or -1.</summary>
    public static int OpenDirectory(string path) => Native.Open(path, PathOnly);

    /// <summary>The raw status of a child that has ended or is just ending; null if somebody else has taken it.</summary>
    public static int? WaitFor(int pid)
    {
        int status;
        while (Native.waitpid(pid, &status, 0) < 0)
            if (Marshal.GetLastPInvokeError() != Native.Interrupted) return null;
        return status;
    }

    /// <summary>Starts a program in its own session, and destroys the file actions. Returns 0 or an errno.</summary>
    public static int Spawn(
        out int pid, byte* file, byte* actions, NativeStrings argv, NativeStrings environment, params ReadOnlySpan<int> blockedSignals)
    {
        var attributes = stackalloc byte[Native.StructSize];
        var set = stackalloc byte[Native.StructSize];
        Native.InitSessionAttributes(attributes);
        Native.sigemptyset(set);
        foreach (var signal in blockedSignals)
            Native.sigaddset(set, signal);
        Native.posix_spawnattr_setsigmask(attributes, set);
        var errno = posix_spawn(out pid, file, actions, attributes, argv.Pointers, environment.Pointers);
        posix_spawn_file_actions_destroy(actions);
        posix_spawnattr_destroy(attributes);
        return errno;
    }

    [LibraryImport("libc", SetLastError = true)]
    private static partial int socketpair(int family, int type, int protocol, int* ends);

    [LibraryImport("libc")]
    public static partial int getsid(int pid);

    [LibraryImport("libc")]
    private static partial int posix_spawn(out int pid, byte* file, byte* actions, byte* attributes, byte** argv, byte** envp);

    [LibraryImport("libc")]
    private static partial void posix_spawn_file_actions_destroy(byte* actions);

    [LibraryImport("libc")]
    private static partial void posix_spawnattr_destroy(byte* attributes);
}
