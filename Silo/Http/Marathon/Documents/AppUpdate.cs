using System.Text.Json.Nodes;
using MesosOrleans.Protocol;

namespace MesosOrleans.Services.Definitions;

/// <summary>Applies a request's app to the stored one.</summary>
internal static class AppUpdate
{
    private static readonly (string Given, string Replaced)[] Alternatives =
        [("cmd", "args"), ("args", "cmd"), ("uris", "fetch"), ("ports", "portDefinitions"), ("ipAddress", "networks")];

    private static readonly string[] ReportFields = ["versionInfo", "everyAgent", "rollout"];

    /// <summary>A partial update: a field that is given replaces the stored one whole, and the others stay.</summary>
    public static JsonObject Merge(ServiceDefinition stored, JsonObject update)
    {
        if (stored.IsRecovered && update["cmd"] is null && update["args"] is null && update["container"] is null)
            throw new MarathonException(409, RecoveredDefinitions.Advice);

        var app = ChosenSettings(stored);

        // Marathon's clients send null for what they have not set, but they do not know our fields.
        foreach (var (name, _) in HiddenFields(stored).Where(one => update.ContainsKey(one.Key)))
        {
            app.Remove(name);
        }

        foreach (var (given, replaced) in Alternatives)
        {
            var isNoCommand = given is "cmd" or "args" && update[given]?.ToString() is "" or "[]";
            if (update[given] is not null && !isNoCommand) app.Remove(replaced);
        }

        var fields = new JsonFields(update, "", new FieldErrors());
        if (fields.Object("container").Object("docker").Has("network")) app.Remove("networks");
        if (NetworkReader.Read(fields).Mode != DockerNetwork.Host) app.Remove("portDefinitions");
        return app.With([.. update.Select(one => (one.Key, one.Value?.DeepClone()))]);
    }

    /// <summary>Our fields that Marathon's routes do not show. A client cannot send back what it has not seen, so they stay.</summary>
    public static IEnumerable<KeyValuePair<string, JsonNode?>> HiddenFields(ServiceDefinition? stored)
    {
        if (stored is not { IsPod: false, IsRecovered: false }) return [];

        var shown = AppWriter.WriteSettings(stored, extras: false);
        return ChosenSettings(stored).Where(one => !shown.ContainsKey(one.Key));
    }

    /// <summary>Whether the app was read from a route that leaves out the <see cref="HiddenFields"/>.</summary>
    public static bool IsMarathonsReport(JsonFields app) =>
        HiddenFieldsLabel.IsIn(app) || (app.Names.Contains("versionInfo") && !IsFullReport(app));

    /// <summary>Whether the app was read with all its fields. Such an answer always has these two of ours.</summary>
    public static bool IsFullReport(JsonFields app) => ReportFields.All(app.Names.Contains);

    /// <summary>Marathon's routes never turn an app into a pod or back.</summary>
    public static void DemandKind(ServiceDefinition? stored, bool isPod)
    {
        if (stored is not null && stored.IsPod != isPod)
        {
            throw new MarathonException(409, $"{(isPod ? "An app" : "A pod")} with id [{stored.Id}] already exists. "
                + $"Change it at /v2/{(isPod ? "apps" : "pods")}, or replace it with 'mesos service run'.");
        }
    }

    /// <summary>Changes the number of copies. Without <paramref name="errors"/>, it throws if the result is invalid.</summary>
    public static ServiceEdit Scale(ServiceDefinition stored, decimal count, string path = "", FieldErrors? errors = null)
    {
        var whole = stored is { IsPod: true, IsRecovered: false }
            ? PodWriter.WriteSettings(stored).With(("scaling", new JsonObject { ["instances"] = count }))
            : Merge(stored, new JsonObject { ["instances"] = count });
        var found = errors ?? new();
        var scaled = AppReader.ReadAppOrPod(new JsonFields(whole, path, found), stored.IsPod);
        if (errors is null) found.ThrowIfAny();
        return Edit(stored, scaled);
    }

    /// <summary>Whether an update asks for an earlier version and other changes. In a whole app, the version is only a report.</summary>
    public static bool MixesVersions(ServiceDefinition stored, JsonFields update) =>
        update.Text("version") is { } version && MarathonJson.ParseTime(version) != stored.Version
        && update.Names.Except(["id", "version"]).Any() && !update.Names.Intersect(["cmd", "args", "container", "versionInfo"]).Any();

    /// <summary>The edit that puts a definition, unless the service has changed since <paramref name="stored"/> was read.</summary>
    public static ServiceEdit Edit(ServiceDefinition? stored, ServiceDefinition next) => new()
    {
        Id = next.Id,
        Definition = stored is null ? next : KeepLoopbackChecks(stored, next),
        MustBeNew = stored is null,
        ExpectedVersion = stored?.Version,
    };

    /// <summary>The edit that returns to a version which the user has named. The scale and the live settings stay as they are.</summary>
    public static ServiceEdit GoBack(ServiceDefinition stored, ServiceDefinition version) =>
        Edit(stored, ServiceRollback.AtScaleOf(stored, version).WithLiveSettingsOf(stored));

    /// <summary>The settings without the default role, which depends on other fields and is computed again.</summary>
    private static JsonObject ChosenSettings(ServiceDefinition stored)
    {
        var app = AppWriter.WriteSettings(stored);
        if (stored.Task.Role == "*") app.Remove("role");

        return app;
    }

    // A check that an earlier release stored may pass only on loopback, so it stays there until the user changes it.
    private static ServiceDefinition KeepLoopbackChecks(ServiceDefinition stored, ServiceDefinition next) => next with
    {
        HealthChecks =
            [.. next.HealthChecks.Select(one => stored.HealthChecks.FirstOrDefault(old => old == one with { IsFromOutside = false }, one))],
    };
}
