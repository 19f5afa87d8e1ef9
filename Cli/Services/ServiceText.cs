using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using MesosOrleans.Api;
using MesosOrleans.Cli.Listings;
using MesosOrleans.Terminal;
using static MesosOrleans.Cli.Services.DefinitionText;

namespace MesosOrleans.Cli.Services;

/// <summary>Formats services, plans and deployments for a terminal.</summary>
internal static class ServiceText
{
    private static readonly JsonSerializerOptions Readable = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static string Table(IEnumerable<ServiceAnswer> services) => TextTable.Of(
        ["SERVICE", "STATE", "HEALTHY", "CPUS", "MEM", "VERSION"],
        [
            .. services.Select(PodText.AsApp).Select(one => new[]
            {
                Shown.Service(one.Id), State(one), $"{Serving(one).Count()}/{one.Wanted}", Cell(one.Cpus), Cell(one.Mem), Cell(one.Version),
            }),
        ]).Render();

    public static string Status(ServiceAnswer service, string? waitReason = null, bool isShort = false) => Lines(
    [
        ("service", Shown.Service(service.Id)),
        ("state", isShort && State(service) == "running" ? "failing; see the problem below" : $"{State(service)}, {Health(service)}"),
        ("problem", service.Failure),
        ("waiting", service.Failure is null ? waitReason ?? service.HoldReason : null),
        .. (service.Addresses ?? []).Select(address => ("address", (string?)address.ToString())),
        .. PodText.Containers(service),
        .. Task(PodText.AsApp(service)),
        ("version", service.Version),
        ("old secrets", service.Tasks.SelectMany(task => task.OldSecrets ?? []).Distinct().ToList() is [_, ..] old
            ? string.Join(", ", old) + (service.Failure is null
                ? $"; 'mesos service restart {service.Id}' gives the copies the stored values"
                : "; set them again before you apply the definition")
            : null),
        (service.LastDeployment?.Reverts is null ? "deployment" : "rollback",
            service.LastDeployment is { } deployment ? Outcome(deployment) : null),
        ("last failure", service.LastTaskFailure is { } last ? $"{Time(last.Timestamp)} {Failure(last)}" : null),
        ("failed task", service.LastTaskFailure?.TaskId is { } failed ? Shown.TaskId(failed) : null),
    ]) + (Copies([service]) is { Length: > 0 } copies ? "\n" + copies : "");

    public static string Copies(IEnumerable<ServiceAnswer> given)
    {
        var services = given.ToList();
        var hasPods = services.Any(service => service.Tasks.Any(task => task.Containers is not null));
        var table = new TextTable(["ADDRESS", "STATE", "TASK", "COPY", .. hasPods ? ["CONTAINERS"] : Array.Empty<string>()]);
        foreach (var task in services.SelectMany(service => service.Tasks.OrderBy(task => task.Index)))
        {
            var state = task.Stopping is true ? "stopping"
                : task.State != "TASK_RUNNING" ? task.State["TASK_".Length..].ToLowerInvariant()
                : task.Healthy is false ? "unhealthy"
                : task.Ready is false ? "unready"
                : task.Healthy is true ? "healthy"
                : "running";
            state += task.OldSecrets is null ? "" : ",old-secret";
            var address = Join(":", task.Host, Join(",", task.Ports))!;
            string[] cells =
                [address, task.Outdated is true ? $"{state},old" : state, Shown.TaskId(task.Id), Shown.Task(task.Id, Cell(task.Index))];
            table.Add(hasPods ? [.. cells, PodText.States(task)] : cells);
        }

        return table.RowCount == 0 ? "" : table.Render();
    }

    public static string Versions(IEnumerable<DefinitionAnswer> versions, string[] notes)
    {
        var table = new TextTable(["VERSION", "COPIES", "IMAGE", "COMMAND", "NOTE"]);
        foreach (var (index, one) in versions.Select(PodText.AsApp).Index())
        {
            var image = Image(one) ?? PodText.Images(one) ?? "-";
            table.Add([Cell(one.Version), Cell(one.Instances), image, Command(one) ?? PodText.Names(one) ?? "-", notes[index]]);
        }

        return table.Render();
    }

    public static string Change(ServiceDifference change) =>
        $"{(change.IsJob is true ? "job " : "")}{Shown.Service(change.Id)}: " + change.Describe();

    public static string Plan(IEnumerable<ServiceDifference> changes) => string.Concat(
        changes.SelectMany(change => change.Fields.SelectMany(Differences).Prepend(Change(change)))
            .Select(line => TerminalText.Escape(line) + "\n"));

    public static IEnumerable<string> Progress(DeploymentAnswer deployment)
    {
        foreach (var one in deployment.Progress ?? [])
        {
            yield return Join(", ", $"{Shown.Service(one.Id)}: {one.Healthy} of {one.Wanted} healthy",
                Some(one.Started - one.Healthy, "starting"), Some(one.Old, "old"))!;
            if (one.LastFailure is { } failure)
            {
                yield return $"{Shown.Service(one.Id)}: {Failure(failure)}";
            }
        }

        static string? Some(int count, string what) => count > 0 ? $"{count} {what}" : null;
    }

    public static IEnumerable<string> JobProgress(DeploymentAnswer deployment) =>
        (deployment.Jobs ?? []).Select(job => job switch
        {
            { BlockedBy: { } other } => $"job {job.Id}: waits for run {other}; 'mesos job stop {job.Id} --run={other}' ends that one",
            { AwaitedService: { } service } => $"job {job.Id}: waits until {service} is healthy",
            { RunId: { } run } => $"job {job.Id}: run {run} {job.State}",
            _ => null,
        }).OfType<string>();

    public static string Outcome(DeploymentAnswer deployment) => deployment.State switch
    {
        "running" when deployment.AwaitsPromotion is true =>
            "paused with healthy canaries; go on with 'mesos service promote' or 'mesos service rollback'",
        "running" => Join(", deadline ", "under way", Time(deployment.Deadline))!,
        var state => Join(": ", state, deployment.Message)!,
    };

    /// <summary>Whether all wanted copies are healthy and have the current version.</summary>
    public static bool IsComplete(ServiceAnswer service) => Serving(service).Count(task => task.Outdated is not true) >= service.Wanted;

    private static IEnumerable<TaskAnswer> Serving(ServiceAnswer service) => service.Tasks.Where(task =>
        task.State == "TASK_RUNNING" && task.Stopping is not true && task.Ready is not false
        && (task.Healthy is true || (service.HealthChecks is null or [] && service.Containers?.Any(HasCheck) is not true)));

    private static bool HasCheck(PodContainerAnswer container) => container.HealthCheck is not null;

    private static string Health(ServiceAnswer service) => Serving(service).Count(task => task.Outdated is true) is > 0 and var old
        ? $"{Serving(service).Count() - old} of {service.Wanted} new copies healthy, and {old} old"
        : $"{Serving(service).Count()} of {service.Wanted} healthy";

    private static string State(ServiceAnswer service) =>
        service.Failure is not null ? "failed"
        : service.Deployments is not [] ? "deploying"
        : (service.Instances ?? service.Scaling?.Instances) == 0 ? "suspended"
        : IsComplete(service) ? "running"
        : Serving(service).Any() ? "degraded"
        : "down";

    private static string Failure(FailureAnswer task) => Join(": ", $"{task.State} on {task.Host}", task.Message)!;

    /// <summary>A file is long, so only its changed lines are shown.</summary>
    private static IEnumerable<string> Differences(FieldDifference field) =>
        field.Path.StartsWith("/files(", StringComparison.Ordinal) ? FileDifference.Lines(field) : [Difference(field)];

    private static string Difference(FieldDifference field) => (field.From, field.To) switch
    {
        (null, var to) => $"  + {field.Path}: {Value(to)}",
        (var from, null) => $"  - {field.Path}: {Value(from)}",
        var (from, to) => $"  ~ {field.Path}: {Value(from)} -> {Value(to)}",
    };

    private static string? Value(JsonNode? value) =>
        value?.GetValueKind() == JsonValueKind.String ? $"\"{value}\"" : value?.ToJsonString(Readable);
}
