using System.Text.Json.Nodes;
using MesosOrleans.Api;
using static MesosOrleans.Services.Definitions.MarathonJson;

namespace MesosOrleans.Services.Definitions;

/// <summary>Writes deployments, and the plans of changes.</summary>
internal static class DeploymentWriter
{
    public static DeploymentAnswer Write(Deployment one, Func<string, ServiceStatus?> find) => new(
        one.Id, one.Version, AffectedApps: Affected(one, pods: false), AffectedPods: Affected(one, pods: true), Steps(one),
        [
            .. CurrentActions(one).Where(_ => one.State == DeploymentState.Running)
                .Select(action => Action(action) with { ReadinessCheckResults = StatusWriter.Readiness(find(action.ServiceId)) }),
        ],
        one.CurrentStep, one.TotalSteps);

    /// <summary>Adds the progress and outcome, which Marathon does not report.</summary>
    public static DeploymentAnswer WriteProgress(Deployment one, Func<string, ServiceStatus?> find) => Write(one, find) with
    {
        State = Lower(one.State),
        Message = one.Message,
        AwaitsPromotion = one.AwaitsPromotion,
        Deadline = one.Deadline,
        EndedAt = one.EndedAt,
        RevertedBy = one.RevertedBy,
        Reverts = one.Reverts,
        Principal = one.Principal,
        RolledBackFor = one.RolledBackFor,
        Jobs = one.Jobs.IsEmpty ? null : [.. one.Jobs.Select(Job)],
        Progress = [.. one.Actions.Select(action => find(action.ServiceId)).OfType<ServiceStatus>().Select(app => Progress(one, app))],
    };

    public static ChangeAnswer Receipt(Deployment one) => new(one.Version, one.Id);

    public static StepAnswer[] Steps(Deployment deployment)
    {
        // Marathon has no action for a job, so a step of jobs is empty.
        var actions = deployment.Actions.ToLookup(action => action.Step);
        return [.. Enumerable.Range(1, deployment.TotalSteps).Select(step => Step(actions[step]))];
    }

    public static StepAnswer CurrentStep(Deployment deployment) => Step(CurrentActions(deployment));

    /// <summary>What a change does to one service, field by field.</summary>
    public static ServiceDifference Change(
        ServiceDefinition? before, ServiceDefinition after, DeploymentActionType? type, bool runsJobs = false)
    {
        var fields = before is null ? [] : Differences("", AppWriter.WriteSettings(before), AppWriter.WriteSettings(after)).ToArray();
        var action = before is null ? "create"
            : type == DeploymentActionType.Restart ? "replace"
            : before.Instances != after.Instances ? "scale"
            : fields.Length > 0 ? "update"
            : runsJobs && type is not null ? "resume"
            : "none";
        return new(after.Id, action, fields);
    }

    /// <summary>The stored groups whose dependencies a change replaces.</summary>
    public static IEnumerable<ServiceDifference> GroupChanges(GroupTree tree, IEnumerable<ServiceGroup> groups) =>
        from next in groups
        let former = tree.Find(next.Id)
        where former is not null && !former.Dependencies.SequenceEqual(next.Dependencies)
        let field = new FieldDifference("/dependencies", former.Dependencies.ToJson(id => id), next.Dependencies.ToJson(id => id))
        select new ServiceDifference(next.Id, "reorder", [field]);

    public static IEnumerable<FieldDifference> Differences(string path, JsonNode? from, JsonNode? to) => (from, to) switch
    {
        (JsonObject old, JsonObject next) =>
            old.Concat(next).Select(one => one.Key).Distinct().SelectMany(name => Differences($"{path}/{name}", old[name], next[name])),
        _ when path == $"/{FileFields.Field}" => FileDifferences(from as JsonArray ?? [], to as JsonArray ?? []),
        (JsonArray old, JsonArray next) when old.Count == next.Count =>
            old.SelectMany((item, index) => Differences($"{path}({index})", item, next[index])),
        _ when JsonNode.DeepEquals(from, to) => [],
        _ => [new(path, from, to)],
    };

    /// <summary>Files are matched by their paths, so that adding one does not repeat all others.</summary>
    private static IEnumerable<FieldDifference> FileDifferences(JsonArray from, JsonArray to)
    {
        var old = from.ToDictionary(file => (string)file!["path"]!);
        var next = to.ToDictionary(file => (string)file!["path"]!);
        return old.Keys.Union(next.Keys).SelectMany(path =>
            Differences($"/{FileFields.Field}({path})", old.GetValueOrDefault(path), next.GetValueOrDefault(path)));
    }

    private static DeploymentJobAnswer Job(DeploymentJob job) => new(
        job.JobId, job.Step, job.State is { } state ? Lower(state) : "pending", job.RunId, job.TaskId, job.BlockedBy, job.AwaitedService);

    private static ProgressAnswer Progress(Deployment deployment, ServiceStatus app)
    {
        var current = app.Tasks.Where(task => task.ConfigVersion == app.Definition.ConfigVersion).ToList();
        return new(
            app.Definition.Id, app.Wanted, Started: current.Count,
            Healthy: current.Count(task => StatusWriter.IsServing(app.Definition, task)),
            Old: app.Tasks.Length - current.Count + app.Stopping.Length, Waiting: app.Queue?.Count ?? 0,
            app.LastFailure?.At >= deployment.Version ? StatusWriter.Failure(app.LastFailure) : null);
    }

    private static IEnumerable<DeploymentAction> CurrentActions(Deployment deployment) =>
        deployment.Actions.Where(action => action.Step == deployment.CurrentStep);

    private static StepAnswer Step(IEnumerable<DeploymentAction> actions) => new([.. actions.Select(Action)]);

    private static string[] Affected(Deployment deployment, bool pods) =>
        [.. deployment.Actions.Where(action => action.IsPod == pods).Select(action => action.ServiceId)];

    private static ActionAnswer Action(DeploymentAction action) =>
        action.IsPod ? new($"{action.Type}Pod", App: null, Pod: action.ServiceId) : new($"{action.Type}Application", action.ServiceId);
}
