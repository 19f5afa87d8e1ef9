using System.Text.Json;
using MesosOrleans.Cli.Listings;
using MesosOrleans.Flags;
using MesosOrleans.Terminal;
using static MesosOrleans.Cli.Services.DefinitionText;

namespace MesosOrleans.Cli.Services;

/// <summary>Formats jobs and their runs for a terminal.</summary>
internal static class JobText
{
    private const int RunsInStatus = 5;

    public static string Table(IEnumerable<JsonElement> jobs) => FittedTable.Of(
        ["JOB", "SCHEDULE", "NEXT", "ACTIVE", "LAST"],
        [
            .. jobs.Select(job => new[]
            {
                job.Cell("id"), Schedule(job) ?? "-", Next(job) ?? "-", $"{job.Items("activeRuns").Length}",
                job.Items("history") is [var last, ..] ? last.Cell("state") : "-",
            }),
        ],
        flexible: 2, FittedTable.OutputWidth).Render();

    public static string Status(JsonElement job, string? waitReason = null) => Lines(
    [
        ("job", job.Text("id")),
        ("schedule", Schedule(job) ?? "on request"),
        ("next run", Next(job)),
        ("problem", job.Text("failure")),
        ("waiting", job.Text("failure") is null ? waitReason : null),
        .. Task(job),
        ("overlap", job.Text("overlap")),
        ("retries", job.Text("retries")),
        ("time limit", job.Field("timeLimitSeconds") is { } limit ? DurationText.Format(TimeSpan.FromSeconds(limit.GetDouble())) : null),
        ("succeeded", Join(", last at ", job.Text("successCount"), Time(job.Time("lastSuccessAt")))),
        ("failed", Join(", last at ", job.Text("failureCount"), Time(job.Time("lastFailureAt")))),
        ("last task", Runs(job).Select(run => run.Text("taskId")).FirstOrDefault(id => id is not null)),
    ]) + (Runs(job).Any() ? "\n" + History(Runs(job).Where((run, index) => index < RunsInStatus || run.Field("endedAt") is null)) : "");

    /// <summary>Active and ended runs, newest first.</summary>
    public static IEnumerable<JsonElement> Runs(JsonElement job) =>
        job.Items("activeRuns").Concat(job.Items("history")).OrderByDescending(run => run.GetProperty("id").GetInt64());

    public static string History(IEnumerable<JsonElement> runs)
    {
        var table = new TextTable("RUN", "STATE", "PLANNED", "SECONDS", "ATTEMPTS", "HOST", "MESSAGE");
        foreach (var run in runs)
        {
            var seconds = run.Time("endedAt") - run.Time("launchedAt") is { } time ? $"{time.TotalSeconds:0.0}" : "-";
            table.Add(run.Cell("id"), run.Cell("state"), Time(run.Time("plannedAt"))!, seconds, run.Cell("attempts"), run.Cell("host"),
                run.Cell("message"));
        }

        return table.Render();
    }

    public static string Progress(JsonElement run) => $"{run.Cell("jobId")}: run {run.Cell("id")} " + run.Cell("state") switch
    {
        "waiting" when Time(run.Time("retryAt")) is { } at => $"retries at {at}: {run.Cell("message")}",
        "starting" or "running" => $"{run.Cell("state")} on {run.Cell("host")}, attempt {run.Cell("attempts")}",
        "waiting" => "waiting",
        var state => Join(": ", state, run.Text("message")),
    };

    public static bool WaitsForOffer(JsonElement run) => run.Text("state") == "waiting" && run.Field("retryAt") is null;

    private static string? Schedule(JsonElement job) => job.Text("cron") is { } cron ? $"{cron} ({job.Cell("timeZone")})" : null;

    private static string? Next(JsonElement job) =>
        job.Is("deleting") ? "removing"
        : job.Text("failure") is not null ? "blocked"
        : job.Cell("enabled") == "no" ? "paused"
        : Time(job.Time("nextRunAt"));
}
