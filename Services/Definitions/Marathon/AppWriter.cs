using System.Text.Json.Nodes;
using MesosOrleans.Protocol;
using static MesosOrleans.Services.Definitions.MarathonJson;

namespace MesosOrleans.Services.Definitions;

/// <summary>Writes what <see cref="AppReader"/> reads.</summary>
internal static class AppWriter
{
    /// <summary>Marathon's routes leave out our <paramref name="extras"/>, because marathon-python fails on unknown fields.</summary>
    public static JsonObject Write(ServiceDefinition app, bool extras = false)
    {
        var json = WriteSettings(app, extras).With(
            ("version", Time(app.Version)),
            ("versionInfo", Fields(("lastScalingAt", Time(app.LastScalingAt)), ("lastConfigChangeAt", Time(app.ConfigVersion)))));
        return extras ? RolloutFields.Report(json, app) : HiddenFieldsLabel.AddTo(json, app);
    }

    /// <summary>Only the fields that a user sets. A pod has its own spelling.</summary>
    public static JsonObject WriteSettings(ServiceDefinition app, bool extras = true)
    {
        if (app.IsPod) return PodWriter.WriteSettings(app);

        var json = TaskWriter.Write(app.Task, app.Volumes);
        json.Insert(0, "id", app.Id);
        json.Insert(1, "instances", app.Instances);
        json.With(
            ("executor", ""),
            ("requirePorts", app.Verbatim == AppReader.RequiresPorts ? true : null),
            ("healthChecks", app.HealthChecks.ToJson(Write)),
            ("readinessChecks", app.ReadinessCheck is { } check ? new JsonArray(Write(check)) : []),
            ("check", app.Check is { } general ? Write(general.Info, general.PortIndex) : null),
            ("dependencies", app.Dependencies.ToJson(id => id)),
            ("upgradeStrategy", Write(app.Update)),
            ("backoffSeconds", app.BackoffSeconds), ("backoffFactor", app.BackoffFactor),
            ("maxLaunchDelaySeconds", app.MaxLaunchDelaySeconds),
            ("unreachableStrategy", Write(app.Unreachable)),
            ("killSelection", app.KillOldestFirst ? "OLDEST_FIRST" : "YOUNGEST_FIRST"));
        RandomPortLabel.AddTo(json, app);
        return extras ? ServiceFields.Write(json, app) : json;
    }

    public static JsonObject Write(UpdatePolicy update) =>
        Fields(("minimumHealthCapacity", update.MinimumHealthCapacity), ("maximumOverCapacity", update.MaximumOverCapacity));

    public static JsonNode Write(UnreachableStrategy? wait) => wait is null
        ? "disabled"
        : Fields(("inactiveAfterSeconds", wait.InactiveAfterSeconds), ("expungeAfterSeconds", wait.ExpungeAfterSeconds));

    public static JsonObject Write(ServiceHealthCheck check) => Fields(
        ("protocol", (check.OnAgent && check.Command is null ? CheckReader.AgentPrefix : "") + Upper(check.Protocol)),
        ("path", check.Path), ("portIndex", check.PortIndex), ("port", check.Port),
        ("command", check.Command is null ? null : Fields(("value", check.Command), ("argv", Argv(check)))),
        ("gracePeriodSeconds", check.GracePeriodSeconds), ("intervalSeconds", check.IntervalSeconds),
        ("timeoutSeconds", check.TimeoutSeconds), ("delaySeconds", check.DelaySeconds),
        ("maxConsecutiveFailures", check.MaxConsecutiveFailures),
        ("ignoreHttp1xx", check.OnAgent || check.Command is not null ? null : check.IgnoreHttp1xx),
        ("ipProtocol", check.Command is not null ? null : check.IpProtocol == NetworkProtocol.Version6 ? "IPv6" : "IPv4"));

    private static JsonArray? Argv(ServiceHealthCheck check) =>
        check is { Container: null, Exec.Shell: false } ? check.Exec.Arguments.ToJson(word => word) : null;

    private static JsonObject Write(CheckInfo check, int? index)
    {
        var port = index is null ? Fields(("port", check.Http?.Port ?? check.Tcp?.Port)) : Fields(("portIndex", index));
        var command = check.Command?.Command is not { } given ? null
            : given.Shell ? Fields(("shell", given.Value)) : Fields(("argv", given.Arguments.ToJson(word => word)));
        return Fields(
            ("http", check.Http is { } http ? port.With(("path", http.Path), ("scheme", http.Scheme is null ? "HTTP" : "HTTPS")) : null),
            ("tcp", check.Tcp is null ? null : port), ("exec", command is null ? null : Fields(("command", command))),
            ("intervalSeconds", check.IntervalSeconds), ("timeoutSeconds", check.TimeoutSeconds), ("delaySeconds", check.DelaySeconds));
    }

    public static JsonObject Write(ReadinessCheck check) => Fields(
        ("name", check.Name), ("protocol", check.Https ? "HTTPS" : "HTTP"), ("path", check.Path), ("portName", check.PortName),
        ("intervalSeconds", check.IntervalSeconds), ("timeoutSeconds", check.TimeoutSeconds),
        ("httpStatusCodesForReady", check.Statuses.ToJson(status => status)), ("preserveLastResponse", check.PreserveLastResponse));
}
