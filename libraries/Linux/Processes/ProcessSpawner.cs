using System.Runtime.InteropServices;
using MesosOrleans.AgentHost.Containerizers.Mesos;
using MesosOrleans.Launcher;

namespace MesosOrleans.Linux;

/// <summary>
/// Starts a program with posix_spawn(3), which shares this process's memory until the program is loaded and runs no managed code in the
/// child. The child gets a session of its own and ignores no signal. The caller must wait for it.
/// </summary>
internal static unsafe partial class ProcessSpawner
{
    private const short ResetsIds = 0x01, SetsSignalDefaults = 0x04, SetsSignalMask = 0x08, SetsSession = 0x80;
    private const int SigPipe = 13, DefaultAction = 0;

    /// <summary>Returns 0, or the error number if the program was not started. A variable has the form NAME=VALUE.</summary>
    /// <exception cref="ArgumentException">A text has a NUL character.</exception>
    public static int Start(
        string program, IReadOnlyList<string> argv, IReadOnlyList<string> environment, scoped SpawnOptions options, out int pid)
    {
        using var file = new NativeStrings([program]);
        using var arguments = new NativeStrings(argv);
        using var variables = new NativeStrings(environment);
        return Start(file.Pointers[0], arguments.Pointers, variables.Pointers, options, out pid);
    }

    /// <summary>The same for C strings, which need not be valid UTF-8.</summary>
    public static int Start(byte* program, byte** argv, byte** environment, scoped SpawnOptions options, out int pid)
    {
        pid = 0;
        var actions = stackalloc byte[Native.StructSize];
        var attributes = stackalloc byte[Native.StructSize];
        posix_spawn_file_actions_init(actions);
        posix_spawnattr_init(attributes);
        try
        {
            SetAttributes(attributes, options);
            var errno = AddDescriptors(actions, options.Descriptors);
            if (errno == 0) errno = AddPaths(actions, options);
            if (errno != 0) return errno;

            return options.SearchesPath
                ? posix_spawnp(out pid, program, actions, attributes, argv, environment)
                : posix_spawn(out pid, program, actions, attributes, argv, environment);
        }
        finally
        {
            posix_spawn_file_actions_destroy(actions);
            posix_spawnattr_destroy(attributes);
        }
    }

    /// <summary>Replaces this process with a program from the PATH. Returns only if that fails, with the error number.</summary>
    public static int Become(string program, IReadOnlyList<string> argv)
    {
        using var file = new NativeStrings([program]);
        using var arguments = new NativeStrings(argv);

        // The runtime ignores SIGPIPE, and the program would inherit that.
        _ = signal(SigPipe, DefaultAction);
        _ = execvp(file.Pointers[0], arguments.Pointers);
        return Native.Errno;
    }

    /// <summary>Waits for a child's end, and returns its status as waitpid(2) has it. Null if somebody else has taken it.</summary>
    public static int? WaitFor(int pid)
    {
        int status;
        while (Native.waitpid(pid, &status, 0) < 0)
        {
            if (Native.Errno != Native.Interrupted) return null;
        }

        return status;
    }

    private static void SetAttributes(byte* attributes, scoped SpawnOptions options)
    {
        short flags = SetsSession | SetsSignalDefaults | SetsSignalMask;
        if (options.ResetsIds) flags |= ResetsIds;
        posix_spawnattr_setflags(attributes, flags);

        var signals = stackalloc byte[Native.StructSize];
        Native.sigemptyset(signals);
        foreach (var blocked in options.BlockedSignals) Native.sigaddset(signals, blocked);
        posix_spawnattr_setsigmask(attributes, signals);
        Native.sigfillset(signals);
        posix_spawnattr_setsigdefault(attributes, signals);
    }

    private static int AddDescriptors(byte* actions, ReadOnlySpan<int> descriptors)
    {
        var errno = 0;
        for (var target = 0; target < descriptors.Length && errno == 0; target++)
        {
            if (descriptors[target] == SpawnOptions.NullDevice) continue;
            errno = posix_spawn_file_actions_adddup2(actions, descriptors[target], target);
        }

        // The null device comes last, because it may take the number of a descriptor that is passed on.
        for (var target = 0; target < descriptors.Length && errno == 0; target++)
        {
            if (descriptors[target] != SpawnOptions.NullDevice) continue;
            errno = posix_spawn_file_actions_addopen(actions, target, "/dev/null", Descriptors.ReadWrite, 0);
        }

        return errno;
    }

    private static int AddPaths(byte* actions, scoped SpawnOptions options)
    {
        // A session leader gets its controlling terminal by opening it.
        var errno = options.Terminal is { } terminal ? posix_spawn_file_actions_addopen(actions, 0, terminal, Descriptors.ReadWrite, 0) : 0;
        if (errno != 0 || options.Directory is null) return errno;

        return posix_spawn_file_actions_addchdir_np(actions, NativeStrings.Checked(options.Directory));
    }

    [LibraryImport("libc")]
    private static partial int posix_spawn(out int pid, byte* file, byte* actions, byte* attributes, byte** argv, byte** envp);

    [LibraryImport("libc")]
    private static partial int posix_spawnp(out int pid, byte* file, byte* actions, byte* attributes, byte** argv, byte** envp);

    [LibraryImport("libc")]
    private static partial void posix_spawn_file_actions_init(byte* actions);

    [LibraryImport("libc")]
    private static partial void posix_spawn_file_actions_destroy(byte* actions);

    [LibraryImport("libc")]
    private static partial int posix_spawn_file_actions_adddup2(byte* actions, int fd, int target);

    [LibraryImport("libc", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int posix_spawn_file_actions_addopen(byte* actions, int fd, string path, int flags, int mode);

    [LibraryImport("libc", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int posix_spawn_file_actions_addchdir_np(byte* actions, string path);

    [LibraryImport("libc")]
    private static partial void posix_spawnattr_init(byte* attributes);

    [LibraryImport("libc")]
    private static partial void posix_spawnattr_destroy(byte* attributes);

    [LibraryImport("libc")]
    private static partial void posix_spawnattr_setflags(byte* attributes, short flags);

    [LibraryImport("libc")]
    private static partial void posix_spawnattr_setsigmask(byte* attributes, byte* set);

    [LibraryImport("libc")]
    private static partial void posix_spawnattr_setsigdefault(byte* attributes, byte* set);

    [LibraryImport("libc")]
    private static partial nint signal(int number, nint action);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int execvp(byte* file, byte** argv);
}
