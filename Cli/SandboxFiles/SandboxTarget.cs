using MesosOrleans.AgentHost.Tasks;
using MesosOrleans.Cli.Cluster;
using MesosOrleans.Flags;
using MesosOrleans.Following;
using MesosOrleans.Protocol;

namespace MesosOrleans.Cli.SandboxFiles;

/// <summary>A place in the sandbox of a task: <c>TASK [FILE]</c>, or the flags that Mesos's own commands have.</summary>
/// <param name="Found">The task.</param>
/// <param name="Slave">The ID of the slave that has its sandbox.</param>
/// <param name="Address"><c>HOST:PORT</c> of the agent that has its sandbox.</param>
/// <param name="Path">As the agent names it.</param>
internal sealed record SandboxTarget(FoundTask Found, string Slave, string Address, string Path)
{
    public const string Positional = "TASK [FILE]";

    public static readonly Flag<string?> Framework =
        Flag.Text("framework", "The task's framework: a name, or a full or partial ID.").FromCommandLineOnly();

    private static readonly Flag<string?> Task = Flag.Text("task", "The same as TASK.").FromCommandLineOnly();

    private static readonly Flag<string?> File = Flag.Text("file", "The same as FILE.").FromCommandLineOnly();

    public static readonly Flag[] Flags = [ClusterFlags.Master, .. ClusterFlags.Access, Framework, Task, File];

    public AgentLog LogAt(SlaveHttp slaves) => slaves.Log(Slave, Address, Path);

    /// <summary>Finds it.</summary>
    /// <param name="values">Of a set with <see cref="Flags"/>.</param>
    /// <param name="usual">The file that is meant if none is named.</param>
    /// <param name="master">The cluster.</param>
    /// <param name="cancel">Ends the waiting.</param>
    /// <exception cref="CliException">There is no such task, or its slave is gone.</exception>
    public static Task<SandboxTarget> Find(FlagValues values, string usual, MasterHttp master, CancellationToken cancel)
    {
        var words = values.Positional;
        var (task, rest) = values.Get(Task) is { } named ? (named, words) : words.Length > 0 ? (words[0], words[1..])
            : throw new FlagException($"no task is named: expected {Positional}; 'mesos tasks' lists them");
        var file = values.Get(File) ?? (rest.Length > 0 ? rest[0] : usual);
        if (rest.Length > (values.Get(File) is null ? 1 : 0))
        {
            throw new FlagException($"unexpected argument '{rest[^1]}': expected {Positional}");
        }

        return Find(master, task, values.Get(Framework), file, cancel);
    }

    /// <exception cref="CliException">There is no such task, or its slave is gone.</exception>
    public static async Task<SandboxTarget> Find(MasterHttp master, string task, string? framework, string file, CancellationToken cancel)
    {
        var state = await WorkNames.ReadState(master, [task], cancel);
        await ForgottenTasks.AddTo(state, master, task, cancel);
        return Of(state, TaskFinder.One(state, task, framework), file);
    }

    public static SandboxTarget Of(StateDocument state, FoundTask found, string file)
    {
        var slave = state.Slaves.FirstOrDefault(slave => slave.Id == found.Task.SlaveId) ?? throw new CliException(
            TaskFinder.All(state, null).Any(one => one.Task.SlaveId == found.Task.SlaveId && one.Task.State == "TASK_UNREACHABLE")
            ? $"the agent of task {found.Task.Id} is unreachable; try again when it is back"
            : $"agent {found.Task.SlaveId} has left the cluster, so its sandboxes cannot be read");
        file = PodTasks.IsInPod(found) ? $"{GroupPlace.Of(new TaskId(found.Task.Id))}/{file.TrimStart('/')}" : file;
        var path = Sandboxes.PathOf(new SlaveId(slave.Id), new FrameworkId(found.Framework.Id), new TaskId(found.ExecutorId), file.TrimStart('/'));
        return new SandboxTarget(found, slave.Id, slave.Address, path.TrimEnd('/'));
    }
}
