using MesosOrleans.AgentHost.Tasks;
using MesosOrleans.Cli.Cluster;
using MesosOrleans.Flags;
using MesosOrleans.Protocol;
using MesosOrleans.Terminal;

namespace MesosOrleans.Cli.SandboxFiles;

/// <summary><c>mesos logs</c>: all output of a task that rotation has kept.</summary>
internal static class LogsCommand
{
    private static readonly Flag<bool> Follow =
        Flag.Bool("follow", false, "Follows the output until the task ends.").FromCommandLineOnly().WithLetter('f');

    private static readonly Flag<bool> Stderr = Flag.Bool("stderr", false, "Prints standard error instead.").FromCommandLineOnly();

    public static readonly FlagSet Set = new(
        "mesos logs", "Prints a task's standard output, including rotated files. TASK is a name, a partial ID, or FRAMEWORK/TASK.",
        [ClusterFlags.Master, .. ClusterFlags.Access, SandboxTarget.Framework, Follow, Stderr], "TASK");

    public static async Task<int> Run(string[] args)
    {
        if (!ProgramFlags.Read(Set, args, out var values, out var code)) return code;
        if (values.Positional is not [var task]) throw new FlagException("expected one TASK; 'mesos tasks' lists them");

        using var interrupt = new Interrupt();
        using var master = new MasterHttp(values);
        using var slaves = new SlaveHttp(master, TimeSpan.FromSeconds(30));
        var sandbox = await SandboxTarget.Find(master, task, values.Get(SandboxTarget.Framework), "", interrupt.Token);
        var directory = await FindDirectory(slaves, sandbox, interrupt.Token);
        var log = sandbox with { Path = $"{directory}/{(values.Get(Stderr) ? "stderr" : "stdout")}" };
        await using var output = Console.OpenStandardOutput();
        await (values.Get(Follow)
            ? new FollowedFile(slaves, log, output).Follow(new TaskEndWatch(master, log.Found, interrupt.Token).HasEnded, interrupt.Token)
            : new LogReader(slaves, log.Slave, log.Address, log.Path).CopyTo(output, interrupt.Token));
        return ExitCodes.Ok;
    }

    // A task of a group has its own directory. The tasks of other executors share the executor's logs.
    private static async Task<string> FindDirectory(SlaveHttp slaves, SandboxTarget sandbox, CancellationToken cancel)
    {
        if (sandbox.Found.Task.ExecutorId.Length == 0) return sandbox.Path;
        var own = $"{sandbox.Path}/{GroupPlace.Of(new TaskId(sandbox.Found.Task.Id))}";
        try
        {
            await slaves.Read(sandbox.Slave, sandbox.Address, own + "/stdout", -1, cancel, "last");
            return own;
        }
        catch (FileNotFoundException)
        {
            return sandbox.Path;
        }
    }
}
