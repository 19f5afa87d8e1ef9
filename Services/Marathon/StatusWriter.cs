using System.Text.Json.Nodes;
using MesosOrleans.Protocol;
using static MesosOrleans.Services.Marathon.MarathonJson;

namespace MesosOrleans.Services.Marathon;

/// <summary>What an app's document has besides the definition, the counts and the deployments.</summary>
[Flags]
internal enum Embed
{
    None = 0,
    Tasks = 1,
    Readiness = 2,
    LastTaskFailure = 4,
    TaskStats = 8,
}

/// <summary>Writes the state of apps and their tasks.</summary>
internal static class StatusWriter
{
    public static Embed ParseEmbed(IEnumerable<string> names) =>
        names.SelectMany(list => list.Split(',')).Aggregate(Embed.None, (all, name) => all | ParseOneEmbed(name));

    private static Embed ParseOneEmbed(string name) => name.Split('.')[^1] switch
    {
        "tasks" => Embed.Tasks,
        "readiness" => Embed.Readiness,
        "lastTaskFailure" => Embed.LastTaskFailure,
        "failures" => Embed.Tasks | Embed.LastTaskFailure,
        "taskStats" => Embed.TaskStats,
        "counts" or "deployments" => Embed.None,
        _ => throw new MarathonException(
            400, $"embed is '{name}': expected 'apps.' and tasks, counts, deployments, readiness, lastTaskFailure, failures or taskStats"),
    };

    public static JsonObject App(ServiceStatus app, Embed embed, DateTimeOffset now, bool extras = false) =>
        AppWriter.Write(app.Definition, extras).With(
            ("tasksStaged", app.Tasks.Count(IsStaged)), ("tasksRunning", app.Tasks.Count(IsRunning)),
            ("tasksHealthy", app.Tasks.Count(task => task.Healthy is true)),
            ("tasksUnhealthy", app.Tasks.Count(task => task.Healthy is false)),
            ("deployments", app.DeploymentId is { } id ? new JsonArray(Fields(("id", id))) : []),
            ("tasks", embed.HasFlag(Embed.Tasks) ? new JsonArray([.. Tasks(app)]) : null),
            ("readinessCheckResults", embed.HasFlag(Embed.Readiness) ? Readiness(app) : null),
            ("lastTaskFailure", embed.HasFlag(Embed.LastTaskFailure) ? Failure(app.LastFailure) : null),
            ("taskStats", embed.HasFlag(Embed.TaskStats) ? Statistics(app, now) : null));

    /// <summary>The document of <c>/v2/services</c>, which has every task in its real state.</summary>
    public static JsonObject Service(ServiceStatus app, DateTimeOffset now)
    {
        return App(app, Embed.LastTaskFailure, now, extras: true).With(
            ("wanted", app.Wanted), ("waiting", app.Queue?.Count ?? 0), ("delayedUntil", Time(app.Queue?.DelayedUntil)),
            ("stableVersion", Time(app.StableVersion)), ("failure", app.Failure), ("holdReason", app.HoldReason),
            ("tasks", new JsonArray([.. app.Tasks.Select(task => Copy(task, false)), .. app.Stopping.Select(task => Copy(task, true))])),
            ("reserved", app.Reserved.ToJson(task => Task(app.Definition, task).With(("index", task.Index)))));

        JsonObject Copy(ServiceTask task, bool stopping) => Task(app.Definition, task).With(
            ("healthy", task.Healthy), ("ready", task.Ready), ("outdated", task.ConfigVersion != app.Definition.ConfigVersion),
            ("stopping", stopping), ("message", task.Message), ("index", task.Index));
    }

    /// <summary>
    /// The tasks for load balancers. traefik routes to every TASK_RUNNING, healthy or not. So while another copy can serve, one that has
    /// never passed its checks is listed as TASK_STARTING.
    /// </summary>
    public static IEnumerable<JsonObject> Tasks(ServiceStatus app)
    {
        var anyServes = app.Tasks.Any(task => IsRunning(task) && task.Healthy is not false && !IsUnproven(app, task));
        return app.Tasks.Select(task =>
            Task(app.Definition, anyServes && IsUnproven(app, task) ? task with { State = TaskState.Starting } : task));
    }

    public static JsonObject Task(ServiceDefinition app, ServiceTask task) => Placement(task).With(
        ("id", task.Id), ("state", task.State.WireName()), ("role", task.Role), ("servicePorts", app.Task.Ports.ToJson(one => one.Port)),
        ("stagedAt", Time(task.StagedAt)), ("startedAt", Time(task.StartedAt)),
        ("healthCheckResults", task.Health.IsEmpty ? null : task.Health.ToJson(result => Health(task, result))),
        ("localVolumes", app.Volumes.Zip(task.VolumeIds).ToJson(volume => Fields(
            ("runSpecId", app.Id), ("containerPath", volume.First.ContainerPath), ("persistenceId", volume.Second)))));

    /// <summary>The text for HAProxy scripts: a line for each service port, with the app, the port and the copies that serve.</summary>
    public static string Backends(ServiceStatus app)
    {
        var (name, tasks) = (app.Definition.Id[1..].Replace('/', '_'), app.Tasks.Where(task => IsServing(app.Definition, task)));
        return string.Concat(app.Definition.Task.Ports.Where(port => port.HostPort is not null).Select((port, index) =>
            $"{name}\t{port.Port}{string.Concat(tasks.Where(t => index < t.Ports.Length).Select(t => $"\t{t.Host}:{t.Ports[index]}"))}\n"));
    }

    /// <summary>The fields that a task shares with its status events.</summary>
    public static JsonObject Placement(ServiceTask task) => Fields(
        ("appId", task.ServiceId), ("slaveId", task.AgentId), ("host", task.Host), ("ports", task.Ports.ToJson(port => port)),
        ("ipAddresses", task.IpAddresses.ToJson(ip => Fields(("ipAddress", ip), ("protocol", ip.Contains(':') ? "IPv6" : "IPv4")))),
        ("version", Time(task.Version)));

    public static JsonArray Readiness(ServiceStatus? app) => app is { DeploymentId: not null, Definition.ReadinessCheck: { } check }
        ? app.Tasks.ToJson(task => Fields(("name", check.Name), ("taskId", task.Id), ("ready", task.Ready is not false)))
        : [];

    public static JsonObject? Failure(TaskFailure? failure) => failure is not { Task: var task } ? null : Fields(
        ("appId", task.ServiceId), ("host", task.Host), ("message", task.Message ?? ""), ("state", task.State.WireName()),
        ("taskId", task.Id), ("timestamp", Time(failure.At)), ("version", Time(task.Version)), ("slaveId", task.AgentId));

    public static JsonObject Queue(ServiceDefinition app, LaunchQueue queue, DateTimeOffset now)
    {
        var left = Math.Max(0, Math.Ceiling(((queue.DelayedUntil ?? now) - now).TotalSeconds));
        var unused = queue.Declined.Values.Sum();
        var reasons = Enum.GetValues<OfferMismatch>().ToJson(reason => Fields(
            ("reason", reason.ToString()), ("declined", queue.Declined.GetValueOrDefault(reason)),
            ("processed", queue.UsedOffers + queue.Declined.Where(one => one.Key >= reason).Sum(one => one.Value))));
        return Fields(
            ("app", AppWriter.Write(app)), ("count", queue.Count), ("since", Time(queue.Since)),
            ("delay", Fields(("timeLeftSeconds", left), ("overdue", left == 0))),
            ("processedOffersSummary", Fields(
                ("processedOffersCount", unused + queue.UsedOffers), ("unusedOffersCount", unused),
                ("rejectSummaryLaunchAttempt", reasons))));
    }

    public static bool IsStaged(ServiceTask task) => task.State is TaskState.Staging or TaskState.Starting;

    public static bool IsRunning(ServiceTask task) => task.State == TaskState.Running;

    public static bool IsServing(ServiceDefinition app, ServiceTask task) =>
        IsRunning(task) && task.Ready is not false && (task.Healthy ?? app.HealthChecks.IsEmpty);

    // An outdated copy that was deployed successfully may have no checks, and so no results.
    private static bool IsUnproven(ServiceStatus app, ServiceTask task) => IsRunning(task)
        && (task.Ready is false || task.Health.Any(result => result.FirstSuccess is null)
            || (task.Healthy is null && !app.Definition.HealthChecks.IsEmpty
                && (task.ConfigVersion == app.Definition.ConfigVersion || !(task.ConfigVersion <= app.StableVersion))));

    private static JsonObject Health(ServiceTask task, HealthResult result) => Fields(
        ("alive", result.Alive), ("consecutiveFailures", result.ConsecutiveFailures), ("firstSuccess", Time(result.FirstSuccess)),
        ("lastSuccess", Time(result.LastSuccess)), ("lastFailure", Time(result.LastFailure)),
        ("lastFailureCause", result.LastFailureCause), ("instanceId", task.InstanceId));

    private static JsonObject Statistics(ServiceStatus app, DateTimeOffset now)
    {
        return Fields(
            ("startedAfterLastScaling", Of(task => task.StagedAt >= app.Definition.LastScalingAt)),
            ("withLatestConfig", Of(task => task.ConfigVersion == app.Definition.ConfigVersion)),
            ("withOutdatedConfig", Of(task => task.ConfigVersion != app.Definition.ConfigVersion)),
            ("totalSummary", Of(_ => true)));

        JsonObject? Of(Func<ServiceTask, bool> selects)
        {
            var tasks = app.Tasks.Where(selects).ToList();
            var ages = tasks.Select(task => (now - task.StartedAt)?.TotalSeconds).OfType<double>().Order().ToList();
            var counts = Fields(
                ("staged", tasks.Count(IsStaged)), ("running", tasks.Count(IsRunning)),
                ("healthy", tasks.Count(task => task.Healthy is true)), ("unhealthy", tasks.Count(task => task.Healthy is false)));
            var lifeTime = ages.Count == 0 ? null : Fields(("averageSeconds", ages.Average()), ("medianSeconds", ages[ages.Count / 2]));
            return tasks.Count == 0 ? null : Fields(("stats", Fields(("counts", counts), ("lifeTime", lifeTime))));
        }
    }
}
