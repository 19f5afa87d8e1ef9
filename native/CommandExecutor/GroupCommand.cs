using MesosOrleans.AgentHost.Tasks;
using MesosOrleans.Launcher;
using MesosOrleans.Protocol;

namespace MesosOrleans.CommandExecutor;

/// <summary>How a task of a group is started: in its own directory <c>tasks/ID</c> of the executor's sandbox, where <c>stdout</c> and <c>stderr</c> are, and what it wants fetched.</summary>
internal static class GroupCommand
{
    private const string Uris = "MESOS_EXECUTOR_URIS";

    private const string Script =
        $"""
        cd "$MESOS_SANDBOX" && exec >>stdout 2>>stderr || exit 1
        if [ -p {LogFifos.Stdout} ]; then exec >{LogFifos.Stdout} 2>{LogFifos.Stderr}; fi
        if [ -n "${Uris}" ]; then MESOS_WORK_DIRECTORY="$MESOS_SANDBOX" "$0" || exit 1; fi
        unset {LogRotation.Variable} {Uris} {FetcherUris.Variable}
        exec "$@"
        """;

    /// <summary>The group's user may be unable to reach the folder in which the agent is installed.</summary>
    private static string Executor => Path.Combine(AppContext.BaseDirectory, "mesos-executor") is var path && File.Exists(path)
        ? path
        : $"/proc/{Environment.ProcessId}/exe";

    /// <summary>The program, sought in PATH, and its arguments.</summary>
    public static string[] Words(TaskInfo task) =>
    [
        "/bin/sh", "-c", Script, Path.Combine(AppContext.BaseDirectory, "mesos-fetcher"),
        .. ProgramName.ExecWords(task.Command, Executor) ?? TaskCommand.Words(task.Command),
    ];

    /// <summary>What the task finds beside the executor's variables.</summary>
    public static IEnumerable<KeyValuePair<string, string>> Variables(TaskInfo task)
    {
        var directory = Directory.CreateDirectory(GroupPlace.Of(task.TaskId)).FullName;
        foreach (var variable in task.Command?.Environment ?? []) yield return new(variable.Name, variable.Reveal());
        yield return new("MESOS_TASK_ID", task.TaskId.Value);
        yield return new("MESOS_SANDBOX", directory);
        yield return new(FetcherUris.Variable, FetcherUris.Format(task.Command?.Uris ?? []));
        // As mesos-fetcher wants them: E is 1 for a program, and X to extract.
        yield return new(Uris, string.Join(' ', (task.Command?.Uris ?? []).Select(uri => $"{uri.Value}+{(uri.Executable == true ? '1' : '0')}{(uri.Extract ? 'X' : 'N')}")));
    }
}
