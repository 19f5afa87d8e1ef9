using System.Text.Json.Nodes;
using static MesosOrleans.Services.Marathon.MarathonJson;

namespace MesosOrleans.Services.Marathon;

/// <summary>Writes deployments, and the plans of changes.</summary>
internal static class DeploymentWriter
{
    public static JsonObject Write(Deployment deployment, Func<string, ServiceStatus?> find) => Fields(
        ("id", deployment.Id), ("version", Time(deployment.Version)),
        ("affectedApps", deployment.Actions.ToJson(action => action.ServiceId)), ("affectedPods", new JsonArray()),
        ("steps", Steps(deployment)),
        ("currentActions", CurrentActions(deployment).Where(_ => deployment.State == DeploymentState.Running)
            .ToJson(action => Action(action).With(("readinessCheckResults", StatusWriter.Readiness(find(action.ServiceId)))))),
        ("currentStep", deployment.CurrentStep), ("totalSteps", deployment.TotalSteps));

    /// <summary>Adds the progress and outcome, which Marathon does not report.</summary>
    public static JsonObject WriteProgress(Deployment deployment, Func<string, ServiceStatus?> find) => Write(deployment, find).With(
        ("state", Lower(deployment.State)), ("message", deployment.Message), ("awaitsPromotion", deployment.AwaitsPromotion),
        ("deadline", Time(deployment.Deadline)), ("endedAt", Time(deployment.EndedAt)),
        ("revertedBy", deployment.RevertedBy), ("reverts", deployment.Reverts),
        ("progress", deployment.Actions.Select(one => find(one.ServiceId)).OfType<ServiceStatus>().ToJson(s => Progress(deployment, s))));

    public static JsonObject Receipt(Deployment one) => Fields(("version", Time(one.Version)), ("deploymentId", one.Id));

    public static JsonArray Steps(Deployment deployment) => deployment.Actions.GroupBy(action => action.Step).ToJson(Step);

    public static JsonObject CurrentStep(Deployment deployment) => Step(CurrentActions(deployment));

    /// <summary>What a change does to one service, field by field.</summary>
    public static JsonObject Change(ServiceDefinition? before, ServiceDefinition after, DeploymentActionType? type)
    {
        JsonArray fields = before is null ? [] : [.. Differences("", AppWriter.WriteSettings(before), AppWriter.WriteSettings(after))];
        var action = before is null ? "create"
            : type == DeploymentActionType.Restart ? "replace"
            : before.Instances != after.Instances ? "scale"
            : fields.Count > 0 ? "update"
            : "none";
        return Fields(("id", after.Id), ("action", action), ("fields", fields));
    }

    private static IEnumerable<JsonNode> Differences(string path, JsonNode? from, JsonNode? to) => (from, to) switch
    {
        (JsonObject old, JsonObject next) =>
            old.Concat(next).Select(one => one.Key).Distinct().SelectMany(name => Differences($"{path}/{name}", old[name], next[name])),
        (JsonArray old, JsonArray next) when old.Count == next.Count =>
            old.SelectMany((item, index) => Differences($"{path}({index})", item, next[index])),
        _ when JsonNode.DeepEquals(from, to) => [],
        _ => [new JsonObject { ["path"] = path, ["from"] = from?.DeepClone(), ["to"] = to?.DeepClone() }],
    };

    private static JsonObject Progress(Deployment deployment, ServiceStatus app)
    {
        var current = app.Tasks.Where(task => task.ConfigVersion == app.Definition.ConfigVersion).ToList();
        return Fields(
            ("id", app.Definition.Id), ("wanted", app.Wanted), ("started", current.Count),
            ("healthy", current.Count(task => StatusWriter.IsServing(app.Definition, task))),
            ("old", app.Tasks.Length - current.Count + app.Stopping.Length), ("waiting", app.Queue?.Count ?? 0),
            ("lastFailure", app.LastFailure?.At >= deployment.Version ? StatusWriter.Failure(app.LastFailure) : null));
    }

    private static IEnumerable<DeploymentAction> CurrentActions(Deployment deployment) =>
        deployment.Actions.Where(action => action.Step == deployment.CurrentStep);

    private static JsonObject Step(IEnumerable<DeploymentAction> actions) => Fields(("actions", actions.ToJson(Action)));

    private static JsonObject Action(DeploymentAction action) => Fields(("action", $"{action.Type}Application"), ("app", action.ServiceId));
}
