using System.Text.Json.Nodes;
using MesosOrleans.Api;
using MesosOrleans.Cli.Commands;
using MesosOrleans.Cli.Tasks;
using MesosOrleans.Cli.Transport;
using MesosOrleans.Flags;
using MesosOrleans.Terminal;

namespace MesosOrleans.Cli.Services;

/// <summary>The subcommands of <c>mesos job</c>.</summary>
internal static class JobCommands
{
    private static readonly Flag<bool?> Now = Flag.OptionalValue("now", FlagKinds.Bool,
        "Starts a run now. By default, only a job without a schedule does.").FromCommandLineOnly();

    private static readonly Flag<int?> RunId =
        Flag.OptionalValue("run", FlagKinds.Integer(1, int.MaxValue, 1), "Stops only this run, and keeps the job.").FromCommandLineOnly();

    private static readonly Flag[] Waiting = [ServiceSession.Wait, ServiceSession.Timeout];

    public static readonly Command[] All =
    [
        Of("list", "Lists the jobs. This is the default.", List),
        Of("run [FILE]", "Creates or updates a job from flags, YAML or JSON. A job without a schedule runs now.", Run,
            [.. DefinitionFlags.Job.Flags, Now, .. Waiting]),
        Of("start NAME", "Starts a run of an existing job now.", session => Start(session, Route(session)), Waiting),
        Of("status NAME", "Shows a job and its latest runs.", Status),
        Of("history NAME", "Lists a job's runs, newest first.", History),
        Of("pause NAME", "Pauses the schedule. Active runs go on.", session => Switch(session, "pause")),
        Of("resume NAME", "Continues the schedule from now.", session => Switch(session, "resume")),
        Of("stop NAME", "Stops the active runs, and removes the job with its history.", Stop, [RunId, .. Waiting]),
    ];

    private static Func<ServiceSession, Task> Named(Func<ServiceSession, Task> command) => GroupCommands.OrOtherKind("job", command);

    private static Command Of(string usage, string summary, Func<ServiceSession, Task> run, params Flag[] own) =>
        ServiceSession.Command("job", usage, summary, usage.EndsWith(" NAME", StringComparison.Ordinal) ? Named(run) : run,
            ArgumentKind.Jobs, own);

    private static string Route(ServiceSession session) =>
        session.Name.Split('/').Skip(1).Any(part => part is "runs" or "pause" or "resume")
        ? throw new CliException($"'{session.Values.Positional[0]}' is not a job's name; see 'mesos job list'", ExitCodes.BadUsage)
        : $"jobs/{session.Name}";

    private static async Task List(ServiceSession session)
    {
        var answer = await session.Get("jobs");
        session.PrintList(JobText.Table(answer.Read<JobList>().Jobs), answer, "jobs");
    }

    private static async Task Status(ServiceSession session)
    {
        var answer = await session.Get(Route(session));
        var job = answer.Read<JobAnswer>();
        var reason = job.ActiveRuns.Any(JobText.WaitsForOffer) ? await session.Explain(WaitQuery.ForJob(job.Id)) : null;
        session.Print(JobText.Status(job, reason), answer.Text);
    }

    private static async Task History(ServiceSession session)
    {
        var answer = await session.Get($"{Route(session)}/runs");
        session.PrintList(JobText.History(answer.Read<RunList>().Runs), answer, "runs");
    }

    private static async Task Switch(ServiceSession session, string action)
    {
        var answer = await session.Send(HttpMethod.Post, $"{Route(session)}/{action}");
        var job = answer.Read<JobAnswer>();
        session.Print(JobText.Table([job]), answer.Text);
    }

    private static async Task Run(ServiceSession session)
    {
        var (definition, locate) = DefinitionFlags.Job.Read(session.Values);
        var answer = definition is JsonObject ? await session.Send(HttpMethod.Put, "jobs", definition, locate)
            : throw new CliException($"{session.Values.Positional[0]} holds a list: put each job in its own file", ExitCodes.BadUsage);
        var job = answer.Read<JobAnswer>();
        foreach (var line in JobText.Preview(job)) ServiceSession.Report(line);
        if (session.Values.Get(Now) ?? job.Cron is null)
        {
            await Start(session, $"jobs/{job.Id}");
        }
        else
        {
            session.Print(JobText.Table([job]), answer.Text);
        }
    }

    private static async Task Start(ServiceSession session, string route)
    {
        var run = await Follow(session, route, await session.Send(HttpMethod.Post, $"{route}/runs"));
        if (session.Values.Get(ServiceSession.Wait) && run.State != "succeeded")
        {
            await session.ReportProblems("job", route["jobs/".Length..]);
            throw new CliException(JobText.Progress(run));
        }
    }

    private static async Task Stop(ServiceSession session)
    {
        var route = Route(session);
        if (session.Values.Get(RunId) is { } id)
        {
            await Follow(session, route, await session.Send(HttpMethod.Delete, $"{route}/runs/{id}"));
            return;
        }

        var answer = await session.Send(HttpMethod.Delete, route);
        var job = answer.Read<JobAnswer>();
        var waits = session.Values.Get(ServiceSession.Wait);
        while (waits && (await session.Find(route))?.Read<JobAnswer>().Deleting == true)
        {
            await session.Pause();
        }

        session.Print($"{(waits ? "removed" : "removing")} job {TerminalText.Escape(job.Id)}\n", answer.Text);
    }

    private static async Task<RunAnswer> Follow(ServiceSession session, string route, SiloAnswer answer)
    {
        var run = answer.Read<RunAnswer>();
        var log = new ProgressLog(session);
        while (session.Values.Get(ServiceSession.Wait) && run.EndedAt is null)
        {
            await log.Show([JobText.Progress(run)], JobText.WaitsForOffer(run) ? [run.JobId] : [], WaitQuery.ForJob);
            await session.Pause();
            answer = await session.Get($"{route}/runs/{run.Id}");
            run = answer.Read<RunAnswer>();
        }

        if (run.TaskId is { } task)
        {
            ServiceSession.Report($"for its output, run: mesos logs {MesosOrleans.Tasks.TaskNames.Of(task, task)}");
        }

        session.Print(JobText.History([run]), answer.Text);
        return run;
    }
}
