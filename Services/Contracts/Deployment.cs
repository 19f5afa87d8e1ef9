using System.Collections.Immutable;
using MesosOrleans.Services.Jobs;

namespace MesosOrleans.Services;

/// <summary>The carrying out of one change.</summary>
[GenerateSerializer, Immutable, Alias("mesos.Deployment")]
internal sealed record Deployment
{
    [Id(0)]
    public required string Id { get; init; }

    /// <summary>The time of the change.</summary>
    [Id(1)]
    public DateTimeOffset Version { get; init; }

    /// <summary>One for each service, sorted by step.</summary>
    [Id(2)]
    public ImmutableArray<DeploymentAction> Actions { get => field.IsDefault ? [] : field; init; }

    [Id(3)]
    public int CurrentStep { get; init; } = 1;

    [Id(4)]
    public DeploymentState State { get; init; }

    [Id(5)]
    public bool Promoted { get; init; }

    /// <summary>The canaries are healthy, and the deadline is suspended.</summary>
    [Id(6)]
    public bool AwaitsPromotion { get; init; }

    /// <summary>When it fails unless it makes progress.</summary>
    [Id(7)]
    public DateTimeOffset? Deadline { get; init; }

    [Id(8)]
    public DateTimeOffset? EndedAt { get; init; }

    /// <summary>Why it failed or was cancelled.</summary>
    [Id(9)]
    public string? Message { get; init; }

    /// <summary>The deployment that undoes this one.</summary>
    [Id(10)]
    public string? RevertedBy { get; init; }

    /// <summary>The deployment that this one undoes.</summary>
    [Id(11)]
    public string? Reverts { get; init; }

    [Id(12)]
    public string? Principal { get; init; }

    /// <summary>Set for a rollback of an ended deployment: the service that the user named, or "/" for the whole deployment.</summary>
    [Id(13)]
    public string? RolledBackFor { get; init; }

    /// <summary>The jobs that must succeed for the deployment to go on, sorted by step.</summary>
    [Id(14)]
    public ImmutableArray<DeploymentJob> Jobs { get => field.IsDefault ? [] : field; init; }

    /// <summary>Whose work it changes. Its names may go to another team later. Empty in formats 1 to 4.</summary>
    [Id(15)]
    public ImmutableArray<StoredOwner> Owners { get => field.IsDefault ? [] : field; init; }

    public int TotalSteps => Math.Max(Actions.IsEmpty ? 0 : Actions[^1].Step, Jobs.IsEmpty ? 0 : Jobs[^1].Step);
}

/// <summary>One job of a deployment. The run is stored in the same write as this record, so it starts once.</summary>
[GenerateSerializer, Immutable, Alias("mesos.DeploymentJob")]
internal sealed record DeploymentJob([property: Id(0)] string JobId, [property: Id(1)] int Step)
{
    /// <summary>Null until the run has started.</summary>
    [Id(2)]
    public long? RunId { get; init; }

    [Id(3)]
    public JobRunState? State { get; init; }

    [Id(4)]
    public string? TaskId { get; init; }

    /// <summary>Another run of the job, which must end first.</summary>
    [Id(5)]
    public long? BlockedBy { get; init; }

    /// <summary>A service that the job depends on, and that has no healthy copy.</summary>
    [Id(6)]
    public string? AwaitedService { get; init; }

    public bool HasSucceeded => State == JobRunState.Succeeded;
}

[GenerateSerializer, Immutable, Alias("mesos.DeploymentAction")]
internal sealed record DeploymentAction
{
    [Id(0)]
    public required string ServiceId { get; init; }

    [Id(1)]
    public DeploymentActionType Type { get; init; }

    /// <summary>Counts from 1. Dependencies decide the order.</summary>
    [Id(2)]
    public int Step { get; init; } = 1;

    /// <summary>The service's version before the change.</summary>
    [Id(3)]
    public DateTimeOffset? From { get; init; }

    [Id(4)]
    public bool IsPod { get; init; }
}
