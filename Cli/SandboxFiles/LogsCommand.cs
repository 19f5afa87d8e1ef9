using MesosOrleans.AgentHost.Tasks;
using MesosOrleans.Cli.Cluster;
using MesosOrleans.Flags;
using MesosOrleans.Protocol;
using MesosOrleans.Tasks;
using MesosOrleans.Terminal;

namespace MesosOrleans.Cli.SandboxFiles;

/// <summary><c>mesos logs</c>: all output of a task that rotation has kept.</summary>
internal static class LogsCommand
{
    private static readonly Flag<bool> Follow =
        Flag.Bool("follow", false, "Follows the output until the task ends, or the service is removed.").FromCommandLineOnly()
            .WithLetter('f');

    private static readonly Flag<bool> Stderr = Flag.Bool("stderr", false, "Prints standard error instead.").FromCommandLineOnly();

    private static readonly Flag<bool> Previous =
        Flag.Bool("previous", false, "Prints the log of the copy or run that failed last.").FromCommandLineOnly().WithLetter('p');

    private static readonly Flag<bool> Access =
        Flag.Bool("access", false, "Prints the routers' access log of a service instead.").FromCommandLineOnly();

    public static readonly FlagSet Set = new(
        "mesos logs", "Prints the output of a service's copies, a job's last run, or a task such as web#2, a partial ID or FRAMEWORK/TASK.",
        [ClusterFlags.Master, .. ClusterFlags.Access, SandboxTarget.Framework, PodTasks.Container, Follow, Stderr, Previous, Access],
        "TASK");

    public static async Task<int> Run(string[] args)
    {
        if (!ProgramFlags.Read(Set, args, out var values, out var code)) return code;
        if (values.Positional is not [var task]) throw new FlagException("expected one TASK; 'mesos tasks' lists them");

        using var interrupt = new Interrupt();
        using var master = new MasterHttp(values);
        if (values.Get(Access))
        {
            if (values.Get(Stderr) || values.Get(Previous) || values.Get(PodTasks.Container) is not null)
                throw new FlagException("--access is about a whole service: leave out --stderr, --previous and --container");

            return await new AccessLogPrinter(master, task).Print(values.Get(Follow), interrupt.Token);
        }

        using var slaves = new SlaveHttp(master, TimeSpan.FromSeconds(30));
        await using var output = Console.OpenStandardOutput();
        var (framework, file) = (values.Get(SandboxTarget.Framework), values.Get(Stderr) ? "stderr" : "stdout");
        var state = await WorkNames.ReadState(master, [task], interrupt.Token);
        (task, var container) = values.Get(PodTasks.Container) is { } chosen ? (task, chosen) : PodTasks.Split(state, task);
        var work = TaskFinder.All(state, framework).Any(one => one.Task.Id == task) ? [] : TaskFinder.OfWork(state, task, framework);
        var ordered = work.OrderBy(one => TaskNames.Parse(one.Task.Id)?.Number).ToList();
        var service = work is [var first, ..] && !task.Contains('#')
            ? await ServiceLogs.Find(master, WorkNames.Of(first)!, interrupt.Token) : null;
        if (service is { LastTaskFailure: not null } && !values.Get(Previous) && !Console.IsErrorRedirected)
            await Console.Error.WriteLineAsync("mesos logs: a copy of this service has failed; --previous prints its log");
        var merges = container is null && work.Exists(PodTasks.IsInPod);
        if (container is not null && work is [.., var newest]) PodTasks.Of(state, work.FindLast(one => one.IsLive) ?? newest, container);
        if (service is not null && !values.Get(Previous) && (values.Get(Follow) || work.Count(one => one.IsLive) > 1))
        {
            var isPrefixed = merges || Math.Max(service.Wanted, service.Tasks.Length) > 1;
            var logs = new ServiceLogs(master, slaves, file, output, isPrefixed, container);

            // Released scripts follow the only copy of a service by this name, and wait for the command to end.
            var endsWithCopy = Console.IsOutputRedirected && service.Wanted <= 1 && !task.Contains('/');
            if (values.Get(Follow)) await logs.Follow(service.Id[1..], endsWithCopy, interrupt.Token);
            return values.Get(Follow) || await logs.Print(state, ordered.Where(one => one.IsLive), interrupt.Token) ? ExitCodes.Ok
                : ExitCodes.Failed;
        }

        var everyTask = work.SelectMany(one => PodTasks.Of(state, one, null)).ToList();
        var found = values.Get(Previous)
            ? everyTask.Find(one => one.Task.Id == service?.LastTaskFailure?.TaskId)
                ?? everyTask.FindLast(one => one.Task.State == "TASK_FAILED")
                ?? throw new CliException($"the masters remember no failed copy or run of '{task}'; leave out --previous")
            : service is null && ordered.Where(one => TaskNames.Parse(one.Task.Id)!.Value.IsRun).ToList() is [.., var last] runs
                ? runs.FindLast(one => one.IsLive) ?? last
                : TaskFinder.One(state, task, framework);
        if (merges && !values.Get(Previous) && PodTasks.IsInPod(found))
        {
            var logs = new ServiceLogs(master, slaves, file, output, isPrefixed: true, container);
            if (values.Get(Follow)) await logs.FollowCopy(state, found, interrupt.Token);
            return values.Get(Follow) || await logs.Print(state, [found], interrupt.Token) ? ExitCodes.Ok : ExitCodes.Failed;
        }

        var sandbox = SandboxTarget.Of(state, container is null ? found : PodTasks.Of(state, found, container)[0], "");
        var log = sandbox with { Path = $"{await FindDirectory(slaves, sandbox, interrupt.Token)}/{file}" };
        await (values.Get(Follow)
            ? new FollowedFile(slaves, log, output).Follow(new TaskEndWatch(master, log.Found, interrupt.Token).HasEnded, interrupt.Token)
            : new LogReader(slaves, log.Slave, log.Address, log.Path).CopyTo(output, interrupt.Token));
        return ExitCodes.Ok;
    }

    // A task of a group has its own directory. The tasks of other executors share the executor's logs.
    private static async Task<string> FindDirectory(SlaveHttp slaves, SandboxTarget sandbox, CancellationToken cancel)
    {
        if (sandbox.Found.Task.ExecutorId.Length == 0 || PodTasks.IsInPod(sandbox.Found)) return sandbox.Path;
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
