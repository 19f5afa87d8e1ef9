using MesosOrleans.Protocol;
using MesosOrleans.Services;
using MesosOrleans.Services.Jobs;

namespace MesosOrleans.Pages;

/// <summary>The colour class and the word for the state of a service, copy, deployment, job or run.</summary>
public readonly record struct StateLabel(string Kind, string Text)
{
    public bool IsGood => Kind == "good";

    internal static StateLabel Of(ServiceTask copy, ServiceDefinition service) => copy switch
    {
        { State: TaskState.Unreachable } => new("bad", "Unreachable"),
        { State: not TaskState.Running } => new("warn", copy.State.ToString()),
        { Healthy: false } => new("bad", "Unhealthy"),
        { Ready: false } => new("warn", "Not ready"),
        { Healthy: true } => new("good", "Healthy"),
        _ when AwaitsHealth(copy, service) => new("warn", "Checking"),
        _ => new("good", "Running"),
    };

    // An outdated copy may come from a version without health checks.
    internal static bool AwaitsHealth(ServiceTask copy, ServiceDefinition service) =>
        copy.Healthy is null && !service.HealthChecks.IsEmpty && copy.ConfigVersion == service.ConfigVersion;

    internal static StateLabel Of(Deployment deployment) => deployment.State switch
    {
        DeploymentState.Running => deployment.AwaitsPromotion ? new("warn", "Canary") : new("busy", "Running"),
        DeploymentState.Succeeded => new("good", "Succeeded"),
        DeploymentState.Failed => new("bad", "Failed"),
        _ => new("past", "Cancelled"),
    };

    internal static StateLabel Of(JobRun run) => new(
        run.State switch
        {
            JobRunState.Succeeded => "good",
            JobRunState.Running => "busy",
            JobRunState.Failed or JobRunState.Unreachable or JobRunState.Missed => "bad",
            JobRunState.Stopped or JobRunState.Skipped => "past",
            _ => "warn",
        },
        run.State.ToString());

    internal static StateLabel Of(Job job) => job switch
    {
        { Deleting: true } => new("warn", "Deleting"),
        { Failure: not null } => new("bad", "Failed"),
        { Active: [.., var run] } => Of(run),
        { Definition.Enabled: false } => new("past", "Paused"),
        { History: [var run, ..] } => Of(run),
        _ => new("past", "Not run yet"),
    };
}
