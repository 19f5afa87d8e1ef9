using System.Collections.Immutable;

namespace MesosOrleans.Services;

/// <summary>A change that is stored whole or not at all, and becomes one deployment.</summary>
[GenerateSerializer, Immutable, Alias("mesos.ServiceChange")]
internal sealed record ServiceChange
{
    [Id(0)]
    public ImmutableArray<ServiceEdit> Edits { get => field.IsDefault ? [] : field; init; }

    [Id(1)]
    public ImmutableArray<ServiceGroup> PutGroups { get => field.IsDefault ? [] : field; init; }

    /// <summary>Deletes these groups and the groups below them, before any is put. Their services need edits.</summary>
    [Id(2)]
    public ImmutableArray<string> DeleteGroups { get => field.IsDefault ? [] : field; init; }

    /// <summary>Cancels the deployments that are in the way.</summary>
    [Id(3)]
    public bool Force { get; init; }

    [Id(4)]
    public bool DryRun { get; init; }

    /// <summary>Refuses the change unless this is still <see cref="ServicesView.Version"/>.</summary>
    [Id(5)]
    public DateTimeOffset? ExpectedVersion { get; init; }

    [Id(6)]
    public string? Principal { get; init; }

    [Id(7)]
    public string? ClientIp { get; init; }

    [Id(8)]
    public string? Uri { get; init; }

    /// <summary>See <see cref="Deployment.RolledBackFor"/>.</summary>
    [Id(9)]
    public string? RolledBackFor { get; init; }

    /// <summary>The services that this change deletes leave their volumes behind.</summary>
    [Id(10)]
    public bool KeepsVolumes { get; init; }

    /// <summary>The jobs that the same request replaces or removes next. Their stored uses do not keep a service.</summary>
    [Id(11)]
    public ImmutableArray<string> ReplacedJobs { get => field.IsDefault ? [] : field; init; }

    /// <summary>The jobs that are put together with the services.</summary>
    [Id(12)]
    public ImmutableArray<Jobs.JobChange> Jobs { get => field.IsDefault ? [] : field; init; }

    /// <summary>A deployment that is in the way refuses this dry run, as it would the change. A mere plan looks past it.</summary>
    [Id(13)]
    public bool HeedsLocks { get; init; }

    /// <summary>The user has agreed that a lower <c>keep</c> deletes backups.</summary>
    [Id(14)]
    public bool MayDeleteBackups { get; init; }
}

[GenerateSerializer, Immutable, Alias("mesos.ServiceEdit")]
internal sealed record ServiceEdit
{
    [Id(0)]
    public required string Id { get; init; }

    /// <summary>A validated definition, or null to delete the service and its volumes.</summary>
    [Id(1)]
    public ServiceDefinition? Definition { get; init; }

    /// <summary>Replaces the copies even if the definition is the same.</summary>
    [Id(2)]
    public bool Restart { get; init; }

    [Id(3)]
    public bool MustBeNew { get; init; }

    /// <summary>Refuses the change unless the service has this version.</summary>
    [Id(4)]
    public DateTimeOffset? ExpectedVersion { get; init; }
}

[GenerateSerializer, Immutable, Alias("mesos.ServiceKill")]
internal sealed record ServiceKill
{
    /// <summary>Task or instance IDs.</summary>
    [Id(0)]
    public ImmutableArray<string> TaskIds { get => field.IsDefault ? [] : field; init; }

    /// <summary>Lowers the number of copies, instead of replacing the tasks.</summary>
    [Id(1)]
    public bool Scale { get; init; }

    /// <summary>Also destroys the tasks' volumes.</summary>
    [Id(2)]
    public bool Wipe { get; init; }

    [Id(3)]
    public bool Force { get; init; }

    [Id(4)]
    public string? Principal { get; init; }
}

[GenerateSerializer, Immutable, Alias("mesos.ServiceResult")]
internal sealed record ServiceResult
{
    /// <summary>Null if the request was carried out.</summary>
    [Id(0)]
    public ServiceRefusal? Refusal { get; init; }

    [Id(1)]
    public string? Message { get; init; }

    /// <summary>The invalid field in Marathon's JSON, such as <c>/dependencies</c>.</summary>
    [Id(2)]
    public string? Path { get; init; }

    /// <summary>The deployments that are in the way.</summary>
    [Id(3)]
    public ImmutableArray<string> LockedBy { get => field.IsDefault ? [] : field; init; }

    /// <summary>A change that changes nothing gets a deployment without actions, which has already succeeded.</summary>
    [Id(4)]
    public Deployment? Deployment { get; init; }

    /// <summary>The edits' definitions as stored, with versions and service ports.</summary>
    [Id(5)]
    public ImmutableArray<ServiceDefinition> Definitions { get => field.IsDefault ? [] : field; init; }

    /// <summary>The tasks that are killed.</summary>
    [Id(6)]
    public ImmutableArray<ServiceTask> Tasks { get => field.IsDefault ? [] : field; init; }
}
