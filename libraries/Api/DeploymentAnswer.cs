using System.Text.Json.Nodes;
using System.Text.Json.Serialization;

namespace MesosOrleans.Api;

/// <summary>The answer of <c>/v2/deployments/ID</c>. Marathon's list of deployments leaves out the optional parameters.</summary>
internal sealed record DeploymentAnswer(
    string Id, DateTimeOffset Version, [property: JsonRequired] string[] AffectedApps, string[] AffectedPods, StepAnswer[] Steps,
    ActionAnswer[] CurrentActions, int CurrentStep, int TotalSteps,
    string? State = null, string? Message = null, bool? AwaitsPromotion = null, DateTimeOffset? Deadline = null,
    DateTimeOffset? EndedAt = null, string? RevertedBy = null, string? Reverts = null, ProgressAnswer[]? Progress = null,
    string? Principal = null, string? RolledBackFor = null, DeploymentJobAnswer[]? Jobs = null)
{
    public string[] AffectedServices() => [.. AffectedApps, .. AffectedPods ?? []];
}

/// <summary>A job of a deployment. Its state is "pending" until the run has started, which the last two fields may delay.</summary>
internal sealed record DeploymentJobAnswer(
    string Id, int Step, string State, long? RunId, string? TaskId, long? BlockedBy, string? AwaitedService);

internal sealed record StepAnswer(ActionAnswer[] Actions);

internal sealed record ActionAnswer(string Action, string? App, ReadinessAnswer[]? ReadinessCheckResults = null, string? Pod = null);

internal sealed record ReadinessAnswer(string Name, string TaskId, bool Ready, ResponseAnswer? LastResponse = null);

internal sealed record ResponseAnswer(int Status, string ContentType, string Body);

internal sealed record ProgressAnswer(string Id, int Wanted, int Started, int Healthy, int Old, int Waiting, FailureAnswer? LastFailure);

/// <summary>The answer to a change. Only <c>POST /v2/services</c> lists the changes, and its dry run has no deployment.</summary>
internal sealed record ChangeAnswer(
    DateTimeOffset? Version = null, string? DeploymentId = null, ServiceDifference[]? Changes = null, string[]? Warnings = null);

internal sealed record ServiceDifference(string Id, string Action, FieldDifference[] Fields, bool? IsJob = null, bool? Runs = null)
{
    public string Describe() => Action switch
    {
        "none" when Runs is true => "run",
        _ when Runs is true => $"{Action} and run",
        "none" => "no change",
        "replace" => "replace all copies",
        "update" => "update, keeping its copies",
        "reorder" => "change the group's dependencies",
        "resume" => "finish its last deployment",
        var other => other,
    };
}

internal sealed record FieldDifference(
    string Path,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.Never)] JsonNode? From,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.Never)] JsonNode? To);
