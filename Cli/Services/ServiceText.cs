using System.Text.Json;
using MesosOrleans.Cli.Listings;
using MesosOrleans.Terminal;
using static MesosOrleans.Cli.Services.DefinitionText;

namespace MesosOrleans.Cli.Services;

/// <summary>Formats services, plans and deployments for a terminal.</summary>
internal static class ServiceText
{
    public static string Table(IEnumerable<JsonElement> services) => FittedTable.Of(
        ["SERVICE", "STATE", "HEALTHY", "CPUS", "MEM", "VERSION"],
        [
            .. services.Select(one => new[]
            {
                one.Cell("id"), State(one), $"{Serving(one).Count()}/{one.Count("wanted")}", one.Cell("cpus"), one.Cell("mem"),
                one.Cell("version"),
            }),
        ],
        flexible: 1, FittedTable.OutputWidth).Render();

    public static string Status(JsonElement service, string? waitReason = null) => Lines(
    [
        ("service", service.Text("id")),
        ("state", $"{State(service)}, {Serving(service).Count()} of {service.Count("wanted")} healthy"),
        ("problem", service.Text("failure")),
        ("waiting", service.Text("failure") is null ? waitReason ?? service.Text("holdReason") : null),
        .. Task(service),
        ("version", service.Text("version")),
        (service.Field("lastDeployment")?.Field("reverts") is null ? "deployment" : "rollback",
            service.Field("lastDeployment") is { } deployment ? Outcome(deployment) : null),
        ("last failure", service.Field("lastTaskFailure") is { } last ? $"{Time(last.Time("timestamp"))} {Failure(last)}" : null),
        ("failed task", service.Field("lastTaskFailure")?.Text("taskId")),
    ]) + (Copies([service]) is { Length: > 0 } copies ? "\n" + copies : "");

    public static string Copies(IEnumerable<JsonElement> services)
    {
        var table = new TextTable("ADDRESS", "STATE", "TASK", "COPY");
        foreach (var task in services.SelectMany(service => service.Items("tasks").OrderBy(task => task.Count("index"))))
        {
            var state = task.Is("stopping") ? "stopping"
                : task.Cell("state") != "TASK_RUNNING" ? task.Cell("state")["TASK_".Length..].ToLowerInvariant()
                : task.Cell("healthy") == "no" ? "unhealthy"
                : task.Cell("ready") == "no" ? "unready"
                : task.Is("healthy") ? "healthy"
                : "running";
            var address = Join(":", task.Cell("host"), Join(",", task.Items("ports")))!;
            table.Add(address, task.Is("outdated") ? $"{state},old" : state, task.Cell("id"), task.Cell("index"));
        }

        return table.RowCount == 0 ? "" : table.Render();
    }

    public static string Versions(IEnumerable<JsonElement> versions)
    {
        var table = new TextTable("VERSION", "COPIES", "IMAGE", "COMMAND");
        foreach (var one in versions)
        {
            table.Add(one.Cell("version"), one.Cell("instances"), Image(one) ?? "-", Command(one) ?? "-");
        }

        return table.Render();
    }

    public static string Change(JsonElement change) => $"{change.Cell("id")}: " + change.Cell("action") switch
    {
        "none" => "no change",
        "replace" => "replace all copies",
        "update" => "update, keeping its copies",
        var other => other,
    };

    public static string Plan(IEnumerable<JsonElement> changes) => string.Concat(
        changes.SelectMany(change => change.Items("fields").Select(Difference).Prepend(Change(change)))
            .Select(line => TerminalText.Escape(line) + "\n"));

    public static IEnumerable<string> Progress(JsonElement deployment)
    {
        foreach (var one in deployment.Items("progress"))
        {
            yield return Join(", ", $"{one.Cell("id")}: {one.Count("healthy")} of {one.Count("wanted")} healthy",
                Some(one.Count("started") - one.Count("healthy"), "starting"), Some(one.Count("old"), "old"))!;
            if (one.Field("lastFailure") is { } failure)
            {
                yield return $"{one.Cell("id")}: {Failure(failure)}";
            }
        }

        static string? Some(int count, string what) => count > 0 ? $"{count} {what}" : null;
    }

    public static string Outcome(JsonElement deployment) => deployment.Cell("state") switch
    {
        "running" when deployment.Is("awaitsPromotion") =>
            "paused with healthy canaries; go on with 'mesos service promote' or 'mesos service rollback'",
        "running" => Join(", deadline ", "under way", Time(deployment.Time("deadline")))!,
        var state => Join(": ", state, deployment.Text("message"))!,
    };

    /// <summary>Whether all wanted copies are healthy and have the current version.</summary>
    public static bool IsComplete(JsonElement service) => Serving(service).Count(task => !task.Is("outdated")) >= service.Count("wanted");

    private static IEnumerable<JsonElement> Serving(JsonElement service) => service.Items("tasks").Where(task =>
        task.Cell("state") == "TASK_RUNNING" && !task.Is("stopping") && task.Cell("ready") != "no"
        && (task.Is("healthy") || service.Items("healthChecks") is []));

    private static string State(JsonElement service) =>
        service.Text("failure") is not null ? "failed"
        : service.Items("deployments") is not [] ? "deploying"
        : service.Count("instances") == 0 ? "suspended"
        : IsComplete(service) ? "running"
        : Serving(service).Any() ? "degraded"
        : "down";

    private static string Failure(JsonElement task) => Join(": ", $"{task.Cell("state")} on {task.Cell("host")}", task.Text("message"))!;

    private static string Difference(JsonElement field) => (field.Field("from"), field.Field("to")) switch
    {
        (null, var to) => $"  + {field.Cell("path")}: {Value(to)}",
        (var from, null) => $"  - {field.Cell("path")}: {Value(from)}",
        var (from, to) => $"  ~ {field.Cell("path")}: {Value(from)} -> {Value(to)}",
    };

    private static string? Value(JsonElement? value) => value?.ValueKind == JsonValueKind.String ? $"\"{value}\"" : value?.GetRawText();
}
