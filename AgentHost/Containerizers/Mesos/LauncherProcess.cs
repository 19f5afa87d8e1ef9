using MesosOrleans.Launcher;

namespace MesosOrleans.AgentHost.Containerizers.Mesos;

/// <summary>Starts a launcher: own session, the control channel as descriptor 3, the given streams or /dev/null.</summary>
internal static unsafe class LauncherProcess
{
    public const int ControlFd = 3;

    /// <summary>Nothing here forks: posix_spawn does, in C, with the agent's memory shared until the program is replaced.</summary>
    /// <exception cref="LaunchFailedException">The launcher or the working directory cannot be used.</exception>
    public static int Start(
        IReadOnlyList<string> argv, IReadOnlyDictionary<string, string> environment, string workingDirectory, int control,
        IReadOnlyList<int>? streams = null)
    {
        using var arguments = new NativeStrings(argv);
        using var variables = new NativeStrings([.. environment.Select(variable => LaunchArguments.Variable(variable.Key, variable.Value))]);
        using var paths = new NativeStrings([workingDirectory, "/dev/null"]);
        var actions = stackalloc byte[Native.StructSize];
        Native.posix_spawn_file_actions_init(actions);
        Native.posix_spawn_file_actions_addchdir_np(actions, paths.Pointers[0]);
        for (var fd = 0; fd < streams?.Count; fd++) Native.posix_spawn_file_actions_adddup2(actions, streams[fd], fd);
        Native.posix_spawn_file_actions_adddup2(actions, control, ControlFd);
        for (var fd = streams?.Count ?? 0; fd < ControlFd; fd++)
            Native.posix_spawn_file_actions_addopen(actions, fd, paths.Pointers[1], LauncherNative.ReadWrite, 0);

        // The signals that the launcher reads from a descriptor are blocked from the start, so that no thread of its runtime takes them.
        var errno = LauncherNative.Spawn(out var pid, arguments.Pointers[0], actions, arguments, variables, Native.SigChld, Native.SigTerm);
        return errno == 0 ? pid : throw new LaunchFailedException($"cannot start {argv[0]} in {workingDirectory}", errno);
    }
}
