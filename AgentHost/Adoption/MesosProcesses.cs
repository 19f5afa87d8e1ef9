using MesosOrleans.AgentHost.Volumes;

namespace MesosOrleans.AgentHost.Adoption;

/// <summary>Finds the agent and the tasks of a Mesos work directory. Mesos takes no lock, so only the process table shows them.</summary>
internal static class MesosProcesses
{
    private static readonly string[] AgentNames = ["mesos-agent", "mesos-slave", "lt-mesos-agent", "lt-mesos-slave"];

    /// <summary>Returns a name and an ID for each process.</summary>
    public static string[] Of(string workDirectory) =>
    [
        .. Directory.GetDirectories("/proc").Where(process => int.TryParse(Path.GetFileName(process), out _))
            .Select(process => Describe(process, workDirectory)).OfType<string>(),
    ];

    private static string? Describe(string process, string workDirectory)
    {
        try
        {
            var name = File.ReadAllText($"{process}/comm").TrimEnd();
            var belongs = AgentNames.Contains(name)
                ? (PathIn("cmdline", "--work_dir=") ?? PathIn("environ", "MESOS_WORK_DIR=")) == workDirectory
                : IsSandbox(PathIn("environ", "MESOS_DIRECTORY=")) || IsSandbox(PathIn("environ", "MESOS_SANDBOX="));
            return belongs ? $"{name} (process {Path.GetFileName(process)})" : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The process has ended, or belongs to a user whom this agent cannot inspect.
            return null;
        }

        bool IsSandbox(string? path) => path?.StartsWith($"{workDirectory}/slaves/", StringComparison.Ordinal) == true;

        string? PathIn(string file, string prefix) =>
            File.ReadAllText($"{process}/{file}").Split('\0')
                .LastOrDefault(it => it.StartsWith(prefix, StringComparison.Ordinal)) is { } set
                ? Mounts.RealPath(Path.Combine($"{process}/cwd", set[prefix.Length..]))
                : null;
    }
}
