using System.Text.Json.Nodes;

namespace MesosOrleans.Services.Definitions;

/// <summary>Reads and writes <c>rollout</c>, which adds to Marathon's strategy of an update.</summary>
internal static class RolloutFields
{
    /// <summary>An answer repeats here a deadline that nobody has named, so that it is still the default when it comes back.</summary>
    private const string Reported = "defaultDeadlineSeconds";

    public static bool IsDefault(ServiceDefinition app) =>
        app.Update is { Canaries: 0, AutoRevert: true, MinHealthySeconds: 0 } && !HasOwnDeadline(app);

    public static ServiceDefinition Read(DefinitionSource source, ServiceDefinition service)
    {
        var rollout = source.Json.Object("rollout");
        var policy = service.Update with
        {
            Canaries = rollout.Integer("canaries", 0, AppReader.MaxInstances) ?? 0,
            AutoPromote = rollout.Bool("autoPromote") ?? false,
            AutoRevert = rollout.Bool("autoRevert") ?? true,
            MinHealthySeconds = rollout.Number("minHealthySeconds") ?? 0,
        };
        rollout.Check(service.Volumes.IsEmpty || policy.Canaries == 0, "canaries", "must be 0 with persistent volumes");
        rollout.Check(!policy.AutoPromote || policy.Canaries > 0, "autoPromote", "needs canaries");

        var given = rollout.Number("deadlineSeconds");
        if (given == rollout.Number(Reported)) given = null;

        var usual = DefaultDeadline(service with { Update = policy });
        var deadline = given ?? usual;
        rollout.Check(deadline == 0 || deadline > policy.MinHealthySeconds, "deadlineSeconds", "must be more than minHealthySeconds");
        return service with
        {
            Update = policy with { DeadlineSeconds = deadline > 0 ? deadline : null },
            Live = service.Live with { NamesDefaultDeadline = given == usual },
        };
    }

    /// <summary>A deadline that nobody has named is left out, so that it follows a later change of the checks.</summary>
    public static JsonObject Write(ServiceDefinition service)
    {
        var update = service.Update;
        double? deadline = HasOwnDeadline(service) ? update.DeadlineSeconds ?? 0 : null;
        return MarathonJson.Fields(
            ("canaries", update.Canaries), ("autoPromote", update.AutoPromote), ("deadlineSeconds", deadline),
            ("autoRevert", update.AutoRevert), ("minHealthySeconds", update.MinHealthySeconds));
    }

    /// <summary>Adds the deadline in force to an answer, if <see cref="Write"/> has left it out.</summary>
    public static JsonObject Report(JsonObject answer, ServiceDefinition service)
    {
        if (answer["rollout"] is JsonObject rollout && !HasOwnDeadline(service))
        {
            rollout.With(("deadlineSeconds", service.Update.DeadlineSeconds), (Reported, service.Update.DeadlineSeconds));
        }

        return answer;
    }

    private static bool HasOwnDeadline(ServiceDefinition app) =>
        app.Live.NamesDefaultDeadline || app.Update.DeadlineSeconds != DefaultDeadline(app);

    /// <summary>Ten minutes, plus the time that a copy may take to pass its checks.</summary>
    private static double DefaultDeadline(ServiceDefinition app) => 600 + app.Update.MinHealthySeconds
        + app.HealthChecks.Select(check => Math.Max(check.GracePeriodSeconds, check.DelaySeconds + check.IntervalSeconds)).Append(0).Max();
}
