using MesosOrleans.AgentHost.Tasks;
using MesosOrleans.Cli.Cluster;
using MesosOrleans.Cli.Commands;
using MesosOrleans.Flags;
using MesosOrleans.Following;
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

    private static readonly Flag<bool> Stderr =
        Flag.Bool("stderr", false, "Prints only standard error. Without it, a terminal gets both outputs, and a pipe standard output.")
            .FromCommandLineOnly();

    private static readonly Flag<bool> Previous =
        Flag.Bool("previous", false, "Prints the log of the copy or run that failed last.").FromCommandLineOnly().WithLetter('p');

    private static readonly Flag<bool> Access =
        Flag.Bool("access", false, "Prints the routers' access log of a service instead.").FromCommandLineOnly();

    public static readonly FlagSet Set = new(
        "mesos logs", "Prints the output of a service, a job's last run, a group, or a task such as web#2, a partial ID or FRAMEWORK/TASK.",
        [
            ClusterFlags.Master, .. ClusterFlags.Access, SandboxTarget.Framework, PodTasks.Container, Follow, Stderr, Previous,
            LogRange.TailFlag, LogRange.SinceFlag, Access,
        ],
        "TASK");

    public static async Task<int> Run(string[] args)
    {
        if (!ProgramFlags.Read(Set, args, out var values, out var code)) return code;
        if (values.Positional is not [var task]) throw new FlagException("expected one TASK; 'mesos tasks' lists them");

        var range = LogRange.Of(values);
        using var interrupt = new Interrupt();
        using var master = new MasterHttp(values);
        if (values.Get(Access))
        {
            if (values.Get(Stderr) || values.Get(Previous) || values.Get(PodTasks.Container) is not null)
                throw new FlagException("--access is about a whole service: leave out --stderr, --previous and --container");

            return await new AccessLogPrinter(master, task).Print(values.Get(Follow), range, interrupt.Token);
        }

        using var slaves = new SlaveHttp(master, TimeSpan.FromSeconds(30));
        await using var output = OutputStream.OpenOutput();
        await using var errors = OutputStream.OpenErrors();
        LogView[] views = values.IsGiven(Stderr) || Console.IsOutputRedirected
            ? [new(values.Get(Stderr) ? "stderr" : "stdout", output, range)]
            : [new("stdout", output, range), new("stderr", errors, range)];
        var print = await Choose(values, master, slaves, interrupt.Token);
        List<Task<bool>> printing = [];
        var hasGap = false;
        foreach (var view in views)
        {
            printing.Add(print(view with { OnGap = () => hasGap = true }));
            if (!values.Get(Follow)) await printing[^1];
        }

        // A failure of one output must not wait for the end of the other.
        await await Task.WhenAny(printing);
        var isRead = Array.TrueForAll(await Task.WhenAll(printing), isWhole => isWhole);
        return isRead && !hasGap ? ExitCodes.Ok : ExitCodes.Failed;
    }

    /// <summary>Finds the tasks that are meant. The result prints one of their outputs, and returns false if a log was not read.</summary>
    private static async Task<Func<LogView, Task<bool>>> Choose(
        FlagValues values, MasterHttp master, SlaveHttp slaves, CancellationToken cancel)
    {
        var task = values.Positional[0];
        var framework = values.Get(SandboxTarget.Framework);
        var state = await WorkNames.ReadState(master, [task], cancel);
        if (framework is null && GroupLogs.Find(state, task) is { } group)
        {
            if (values.Get(Previous) || values.IsGiven(PodTasks.Container))
                throw new FlagException($"'{task}' is a group; name one of its services or jobs for --previous and --container");

            return view => values.Get(Follow)
                ? Whole(group.Follow(() => LogsOfGroup(view), cancel))
                : LogsOfGroup(view).Print(group.Tasks, cancel);
        }

        await ForgottenTasks.AddTo(state, master, task, cancel);
        (task, var container) = values.Get(PodTasks.Container) is { } chosen ? (task, chosen) : PodTasks.Split(state, task);
        var work = TaskFinder.All(state, framework).Any(one => one.Task.Id == task) ? [] : TaskFinder.OfWork(state, task, framework);
        var ordered = work.OrderBy(one => TaskNames.Parse(one.Task.Id)?.Number).ToList();
        var service = work is [var first, ..] && !task.Contains('#') ? await ServiceLogs.Find(master, WorkNames.Of(first)!, cancel) : null;
        if (service is { LastTaskFailure: not null } && !values.Get(Previous) && !Console.IsErrorRedirected)
            Console.Error.WriteLine("mesos logs: a copy of this service has failed; --previous prints its log");
        var merges = container is null && work.Exists(PodTasks.IsInPod);
        if (container is not null && work is [.., var newest]) PodTasks.Of(state, work.FindLast(one => one.IsLive) ?? newest, container);
        if (service is not null && !values.Get(Previous) && (values.Get(Follow) || work.Count(one => one.IsLive) > 1))
        {
            var isPrefixed = merges || Math.Max(service.Wanted, service.Tasks.Length) > 1;

            // Released scripts follow the only copy of a service by this name, and wait for the command to end.
            var endsWithCopy = Console.IsOutputRedirected && service.Wanted <= 1 && !task.Contains('/');
            return view => values.Get(Follow)
                ? Whole(LogsOf(view, isPrefixed).Follow(service.Id[1..], endsWithCopy, cancel))
                : LogsOf(view, isPrefixed).Print(ordered.Where(one => one.IsLive), cancel);
        }

        var found = values.Get(Previous) ? FindFailed() : FindLatest();
        if (merges && !values.Get(Previous) && PodTasks.IsInPod(found))
        {
            return view => values.Get(Follow)
                ? Whole(LogsOf(view, isPrefixed: true).FollowCopy(found, cancel))
                : LogsOf(view, isPrefixed: true).Print([found], cancel);
        }

        var sandbox = SandboxTarget.Of(state, container is null ? found : PodTasks.Of(state, found, container)[0], "");
        var directory = await FindDirectory(slaves, sandbox, cancel);
        return view => Whole(PrintOne(sandbox with { Path = $"{directory}/{view.File}" }, OfWork(view)));

        // A service's log has no end, so rotation is its normal state. A task's output may be somebody's result.
        LogView OfWork(LogView view) => service is null ? view : view with { OnGap = null };

        ServiceLogs LogsOf(LogView view, bool isPrefixed) => new(master, slaves, state, OfWork(view), isPrefixed, container);

        ServiceLogs LogsOfGroup(LogView view) => new(master, slaves, state, view with { OnGap = null }, isPrefixed: true, container: null);

        FoundTask FindFailed()
        {
            var everyTask = work.SelectMany(one => PodTasks.Of(state, one, null)).ToList();
            return everyTask.Find(one => one.Task.Id == service?.LastTaskFailure?.TaskId)
                ?? everyTask.FindLast(one => one.Task.State == "TASK_FAILED")
                ?? throw new CliException($"the masters remember no failed copy or run of '{task}'; leave out --previous");
        }

        FoundTask FindLatest()
        {
            var runs = ordered.FindAll(one => TaskNames.Parse(one.Task.Id)!.Value.IsRun);

            // A job may have a service's name, and a copy that runs then wins over a run that has ended.
            var isCopyMeant = !runs.Exists(one => one.IsLive) && ordered.Exists(one => one.IsLive);
            if (service is null && !isCopyMeant && runs is [.., var last]) return runs.FindLast(one => one.IsLive) ?? last;

            return TaskFinder.One(state, task, framework);
        }

        async Task PrintOne(SandboxTarget log, LogView view)
        {
            if (!values.Get(Follow))
            {
                var start = await view.Range.FindStart(log.LogAt(slaves), cancel);
                await new LogReader(log.LogAt(slaves)) { Position = start }.CopyTo(view.Output, view.OnGap, cancel);
                return;
            }

            var file = new FollowedFile(log.LogAt(slaves), view.Output, view.OnGap);
            await file.SkipTo(view.Range, cancel);
            await file.Follow(new TaskEndWatch(master, log.Found, cancel).HasEnded, cancel);
        }
    }

    private static async Task<bool> Whole(Task printing)
    {
        await printing;
        return true;
    }

    // A task of a group has its own directory. The tasks of other executors share the executor's logs.
    private static async Task<string> FindDirectory(SlaveHttp slaves, SandboxTarget sandbox, CancellationToken cancel)
    {
        if (sandbox.Found.Task.ExecutorId.Length == 0 || PodTasks.IsInPod(sandbox.Found)) return sandbox.Path;
        var own = $"{sandbox.Path}/{GroupPlace.Of(new TaskId(sandbox.Found.Task.Id))}";
        try
        {
            await slaves.Log(sandbox.Slave, sandbox.Address, own + "/stdout").FindEnd(cancel);
            return own;
        }
        catch (FileNotFoundException)
        {
            return sandbox.Path;
        }
    }
}
