using System.Text.Json;
using System.Text.Json.Nodes;
using MesosOrleans.Cli.Commands;
using MesosOrleans.Cli.Listings;
using MesosOrleans.Cli.Tasks;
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

    private static Command Of(string usage, string summary, Func<ServiceSession, Task> run, params Flag[] own) =>
        ServiceSession.Command("job", usage, summary, run, ArgumentKind.Jobs, own);

    private static string Route(ServiceSession session) => session.Name.Contains('/', StringComparison.Ordinal)
        ? throw new CliException($"'{session.Values.Positional[0]}' is not a job's name, which has no slashes", ExitCodes.BadUsage)
        : $"jobs/{session.Name}";

    private static async Task List(ServiceSession session)
    {
        var jobs = (await session.Get("jobs")).Items("jobs");
        session.Print(JobText.Table(jobs), ListingText.Json(jobs));
    }

    private static async Task Status(ServiceSession session)
    {
        var job = await session.Get(Route(session));
        var reason = job.Items("activeRuns").Any(JobText.WaitsForOffer) ? await session.Explain(WaitQuery.ForJob(job.Cell("id"))) : null;
        session.Print(JobText.Status(job, reason), job.GetRawText());
    }

    private static async Task History(ServiceSession session)
    {
        var runs = (await session.Get($"{Route(session)}/runs")).Items("runs");
        session.Print(JobText.History(runs), ListingText.Json(runs));
    }

    private static async Task Switch(ServiceSession session, string action)
    {
        var job = await session.Send(HttpMethod.Post, $"{Route(session)}/{action}");
        session.Print(JobText.Table([job]), job.GetRawText());
    }

    private static async Task Run(ServiceSession session)
    {
        var (definition, locate) = DefinitionFlags.Job.Read(session.Values);
        var job = definition is JsonObject ? await session.Send(HttpMethod.Put, "jobs", definition, locate)
            : throw new CliException($"{session.Values.Positional[0]} holds a list: put each job in its own file", ExitCodes.BadUsage);
        if (session.Values.Get(Now) ?? job.Field("cron") is null)
        {
            await Start(session, $"jobs/{job.Cell("id")}");
        }
        else
        {
            session.Print(JobText.Table([job]), job.GetRawText());
        }
    }

    private static async Task Start(ServiceSession session, string route)
    {
        var run = await Follow(session, route, await session.Send(HttpMethod.Post, $"{route}/runs"));
        if (session.Values.Get(ServiceSession.Wait) && run.Text("state") != "succeeded")
        {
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

        var job = await session.Send(HttpMethod.Delete, route);
        var waits = session.Values.Get(ServiceSession.Wait);
        while (waits && (await session.Find(route))?.Is("deleting") == true)
        {
            await session.Pause();
        }

        session.Print($"{(waits ? "removed" : "removing")} job {TerminalText.Escape(job.Cell("id"))}\n", job.GetRawText());
    }

    private static async Task<JsonElement> Follow(ServiceSession session, string route, JsonElement run)
    {
        var log = new ProgressLog(session);
        while (session.Values.Get(ServiceSession.Wait) && run.Field("endedAt") is null)
        {
            await log.Show([JobText.Progress(run)], JobText.WaitsForOffer(run) ? [run.Cell("jobId")] : [], WaitQuery.ForJob);
            await session.Pause();
            run = await session.Get($"{route}/runs/{run.Cell("id")}");
        }

        if (run.Text("taskId") is { } task)
        {
            ServiceSession.Report($"for its output, run: mesos logs {task}");
        }

        session.Print(JobText.History([run]), run.GetRawText());
        return run;
    }
}
