using MesosOrleans.Launcher;
using MesosOrleans.Linux;

namespace MesosOrleans.AgentHost.Containerizers.Mesos;

/// <summary>Starts a launcher: own session, the control channel as descriptor 3, the given streams or /dev/null.</summary>
internal static class LauncherProcess
{
    public const int ControlFd = 3;

    /// <exception cref="LaunchFailedException">The launcher or the working directory cannot be used.</exception>
    public static SpawnedProcess Start(
        IReadOnlyList<string> argv, IReadOnlyDictionary<string, string> environment, string workingDirectory, int control,
        IReadOnlyList<int>? streams = null, SpawnRoute? route = null)
    {
        var shown = CountShown(argv);
        string[] variables =
        [
            .. environment.Select(variable => LaunchArguments.Variable(variable.Key, variable.Value)),
            .. HiddenArguments.Encode(argv.Skip(shown)),
        ];
        Span<int> descriptors = [SpawnOptions.NullDevice, SpawnOptions.NullDevice, SpawnOptions.NullDevice, control];
        for (var fd = 0; fd < streams?.Count; fd++) descriptors[fd] = streams[fd];

        // The signals that the launcher reads from a descriptor are blocked from the start, so that no thread of its runtime takes them.
        ReadOnlySpan<int> blocked = [Native.SigChld, Native.SigTerm];
        var options = new SpawnOptions { Descriptors = descriptors, Directory = workingDirectory, BlockedSignals = blocked };
        var errno = SpawnedProcess.Start(route, argv[0], [.. argv.Take(shown)], variables, options, out var process);
        return errno == 0 ? process : throw new LaunchFailedException($"cannot start {argv[0]} in {workingDirectory}", errno);
    }

    /// <summary>The launcher's options stay in its command line. The command, which follows them, is hidden from other users.</summary>
    private static int CountShown(IReadOnlyList<string> argv)
    {
        var command = argv
            .SkipWhile(word => !word.StartsWith("--control-fd=", StringComparison.Ordinal))
            .SkipWhile(word => word != "--" && !word.StartsWith("--argv0=", StringComparison.Ordinal));
        return argv.Count - command.Count();
    }
}
