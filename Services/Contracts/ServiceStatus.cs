using System.Collections.Immutable;
using MesosOrleans.Protocol;
using MesosOrleans.Values;

namespace MesosOrleans.Services;

/// <summary>The scheduler's stored state at one moment.</summary>
[GenerateSerializer, Immutable, Alias("mesos.ServicesView")]
internal sealed record ServicesView
{
    /// <summary>Null until the first service or job is made.</summary>
    [Id(0)]
    public string? FrameworkId { get; init; }

    /// <summary>Sorted by ID.</summary>
    [Id(1)]
    public ImmutableArray<ServiceStatus> Services { get => field.IsDefault ? [] : field; init; }

    [Id(2)]
    public ImmutableArray<ServiceGroup> Groups { get => field.IsDefault ? [] : field; init; }

    /// <summary>Those under way, oldest first.</summary>
    [Id(3)]
    public ImmutableArray<Deployment> Deployments { get => field.IsDefault ? [] : field; init; }

    /// <summary>The time of the last change.</summary>
    [Id(4)]
    public DateTimeOffset Version { get; init; }

    /// <summary>The events after this view follow this cursor.</summary>
    [Id(5)]
    public long Cursor { get; init; }
}

[GenerateSerializer, Immutable, Alias("mesos.ServiceStatus")]
internal sealed record ServiceStatus
{
    [Id(0)]
    public required ServiceDefinition Definition { get; init; }

    /// <summary>The number of copies, also for a service that runs on every agent.</summary>
    [Id(1)]
    public int Wanted { get; init; }

    /// <summary>The launched copies that have not ended, oldest first, without those in <see cref="Stopping"/>.</summary>
    [Id(2)]
    public ImmutableArray<ServiceTask> Tasks { get => field.IsDefault ? [] : field; init; }

    /// <summary>Copies that are being killed, or soon will be. Load balancers must not see them.</summary>
    [Id(3)]
    public ImmutableArray<ServiceTask> Stopping { get => field.IsDefault ? [] : field; init; }

    /// <summary>Copies that keep a persistent volume and do not run.</summary>
    [Id(4)]
    public ImmutableArray<ServiceTask> Reserved { get => field.IsDefault ? [] : field; init; }

    /// <summary>The deployment under way.</summary>
    [Id(5)]
    public string? DeploymentId { get; init; }

    [Id(6)]
    public TaskFailure? LastFailure { get; init; }

    /// <summary>Null unless copies wait to be launched.</summary>
    [Id(7)]
    public LaunchQueue? Queue { get; init; }

    /// <summary>The last version that was deployed successfully.</summary>
    [Id(8)]
    public DateTimeOffset? StableVersion { get; init; }

    /// <summary>The configurations that have had available copies, the latest last.</summary>
    [Id(9)]
    public ImmutableArray<DateTimeOffset> ServedConfigs { get => field.IsDefault ? [] : field; init; }

    /// <summary>Why the scheduler cannot work with the definition. The copies that run go on.</summary>
    [Id(10)]
    public string? Failure { get; init; }

    /// <summary>Why the scheduler holds back a launch or a stop, if offers do not explain it.</summary>
    [Id(11)]
    public string? HoldReason { get; init; }

    /// <summary>The last three times that a copy and then its replacements have failed. A failover forgets them.</summary>
    [Id(12)]
    public ImmutableArray<DateTimeOffset> Crashes { get => field.IsDefault ? [] : field; init; }

    /// <summary>The last copy that ended without being healthy. A failover forgets it.</summary>
    [Id(13)]
    public ServiceTask? LastUnhealthy { get; init; }

    /// <summary>The instance IDs of the copies in <see cref="Reserved"/> that have never run, so that their volumes hold no data.</summary>
    [Id(14)]
    public ImmutableArray<string> NeverRun { get => field.IsDefault ? [] : field; init; }

    /// <summary>Set if the volumes of its group decide where the service runs.</summary>
    [Id(15)]
    public VolumeHome? Home { get; init; }

    /// <summary>One for each copy whose volumes should be backed up.</summary>
    [Id(16)]
    public ImmutableArray<BackupHealth> Backups { get => field.IsDefault ? [] : field; init; }

    /// <summary>A drain moves the volumes that the service has or mounts, and its copies follow them.</summary>
    [Id(17)]
    public bool MovesWithVolumes { get; init; }

    /// <summary>The last tasks of the volumes that its copies had before a restore, an import or a move.</summary>
    [Id(18)]
    public ImmutableArray<ServiceTask> Replaced { get => field.IsDefault ? [] : field; init; }

    /// <summary>The numbers of the copies that wait for a person's choice between their volumes.</summary>
    [Id(19)]
    public ImmutableArray<int> Disputed { get => field.IsDefault ? [] : field; init; }
}

/// <summary>One copy of a service.</summary>
[GenerateSerializer, Immutable, Alias("mesos.ServiceTask")]
internal sealed record ServiceTask
{
    [Id(0)]
    public required string InstanceId { get; init; }

    /// <summary>Rises each time that a copy with volumes is launched again.</summary>
    [Id(1)]
    public int Incarnation { get; init; } = 1;

    [Id(2)]
    public required string ServiceId { get; init; }

    [Id(3)]
    public required string AgentId { get; init; }

    [Id(4)]
    public required string Host { get; init; }

    /// <summary>The agent's attributes.</summary>
    [Id(5)]
    public Attributes Attributes { get; init; } = Attributes.Empty;

    /// <summary>The host ports, in the order of their declaration.</summary>
    [Id(6)]
    public ImmutableArray<int> Ports { get => field.IsDefault ? [] : field; init; }

    [Id(7)]
    public ImmutableArray<string> IpAddresses { get => field.IsDefault ? [] : field; init; }

    [Id(8)]
    public TaskState State { get; init; } = TaskState.Staging;

    [Id(9)]
    public DateTimeOffset Version { get; init; }

    /// <summary>The copy is outdated if this differs from its service's.</summary>
    [Id(10)]
    public DateTimeOffset ConfigVersion { get; init; }

    [Id(11)]
    public string Role { get; init; } = "*";

    [Id(12)]
    public DateTimeOffset StagedAt { get; init; }

    [Id(13)]
    public DateTimeOffset? StartedAt { get; init; }

    /// <summary>Null without health checks, and until they have results.</summary>
    [Id(14)]
    public bool? Healthy { get; init; }

    /// <summary>One for each check that has a result.</summary>
    [Id(15)]
    public ImmutableArray<HealthResult> Health { get => field.IsDefault ? [] : field; init; }

    /// <summary>Null without a readiness check.</summary>
    [Id(16)]
    public bool? Ready { get; init; }

    /// <summary>In the order of the service's volumes.</summary>
    [Id(17)]
    public ImmutableArray<string> VolumeIds { get => field.IsDefault ? [] : field; init; }

    /// <summary>From the last status update.</summary>
    [Id(18)]
    public string? Message { get; init; }

    /// <summary>The copy's number, from 0. It is null only in what a silo of format version 2 has stored or sent.</summary>
    [Id(19)]
    public int? Index { get; init; }

    [Id(20)]
    public CheckStatusInfo? CheckResult { get; init; }

    [Id(21)]
    public ReadinessResponse? LastResponse { get; init; }

    /// <summary>The versions of the secrets that the copy started with.</summary>
    [Id(22)]
    public ImmutableArray<Label> SecretVersions { get => field.IsDefault ? [] : field; init; }

    /// <summary>The changes of the results of the scheduler's own checks. They are not stored.</summary>
    [Id(23)]
    public ImmutableArray<Tasks.TaskEvent> CheckEvents { get => field.IsDefault ? [] : field; init; }

    /// <summary>Empty unless this is a copy of a pod.</summary>
    [Id(24)]
    public ImmutableArray<ContainerTask> Containers { get => field.IsDefault ? [] : field; init; }

    /// <summary>The user that the copy started as, if its definition names none. Formats 1 to 4 lack it.</summary>
    [Id(25)]
    public string? DefaultUser { get; init; }

    public string Id => Tasks.TaskIds.OfCopy(InstanceId, Incarnation);

    /// <summary>The task whose log and timeline explain a failure of the copy.</summary>
    public string CauseId => Containers.FirstOrDefault(one => one.IsCause)?.TaskId ?? Id;

    /// <summary>The IDs of the copy's tasks that the masters may still know, unless the copy has ended.</summary>
    public IEnumerable<string> UnfinishedIds() =>
        Containers.IsEmpty ? [Id] : Containers.Where(one => !one.State.IsTerminal()).Select(one => one.TaskId);
}

[GenerateSerializer, Immutable, Alias("mesos.HealthResult")]
internal sealed record HealthResult
{
    /// <summary>The index of the check.</summary>
    [Id(0)]
    public int Check { get; init; }

    [Id(1)]
    public bool Alive { get; init; }

    [Id(2)]
    public int ConsecutiveFailures { get; init; }

    [Id(3)]
    public DateTimeOffset? FirstSuccess { get; init; }

    [Id(4)]
    public DateTimeOffset? LastSuccess { get; init; }

    [Id(5)]
    public DateTimeOffset? LastFailure { get; init; }

    [Id(6)]
    public string? LastFailureCause { get; init; }
}

[GenerateSerializer, Immutable, Alias("mesos.TaskFailure")]
internal sealed record TaskFailure
{
    [Id(0)]
    public required ServiceTask Task { get; init; }

    [Id(1)]
    public DateTimeOffset At { get; init; }
}

[GenerateSerializer, Immutable, Alias("mesos.LaunchQueue")]
internal sealed record LaunchQueue
{
    [Id(0)]
    public int Count { get; init; }

    [Id(1)]
    public DateTimeOffset Since { get; init; }

    /// <summary>The end of the backoff.</summary>
    [Id(2)]
    public DateTimeOffset? DelayedUntil { get; init; }

    /// <summary>Offers, by the first cause that ruled them out.</summary>
    [Id(3)]
    public ImmutableDictionary<OfferMismatch, int> Declined { get; init; } = ImmutableDictionary<OfferMismatch, int>.Empty;

    [Id(4)]
    public int UsedOffers { get; init; }
}
