using System.Collections.Immutable;
using MesosOrleans.Allocation;
using MesosOrleans.Registrar;
using MesosOrleans.Services.Jobs;
using MesosOrleans.Values;

namespace MesosOrleans.Services;

/// <summary>The kinds of stored records.</summary>
internal static class ServiceRecords
{
    public static readonly RecordKind<string> Framework = new("service-framework");
    public static readonly RecordKind<ServiceRecord> Service = new("service");
    public static readonly RecordKind<ServiceDefinition> Version = new("service-version");
    public static readonly RecordKind<CopyRecord> Copy = new("service-copy");
    public static readonly RecordKind<ServiceGroup> Group = new("service-group");
    public static readonly RecordKind<Deployment> Deployment = new("service-deployment");
    public static readonly RecordKind<VolumeRelease> Release = new("service-release");
    public static readonly RecordKind<ScaledVersion> Scale = new("service-scale");

    /// <summary>By instance ID: volumes that belong to no service.</summary>
    public static readonly RecordKind<CopyRecord> Orphan = new("service-orphan");

    /// <summary><c>mesos restore</c> leaves this mark, and the next scheduler replaces it with <see cref="Recovery"/>.</summary>
    public static readonly RecordKind<string> Restored = new("service-restored");

    public static readonly RecordKind<RecoveryRecord> Recovery = new("service-recovery");

    /// <summary>By agent ID: whether the scheduler has inspected the agent since the restore.</summary>
    public static readonly RecordKind<string> RecoveryAgent = new("service-recovery-agent");

    public static readonly RecordKind<VolumeOperation> Operation = new("volume-operation");

    /// <summary>By service ID.</summary>
    public static readonly RecordKind<BackupRecord> Backups = new("volume-backups");

    /// <summary>By role.</summary>
    public static readonly RecordKind<Routing.PublishGrant> Grant = Routing.PublishGrant.Kind;

    /// <summary>By role: a grant that a restore brought back, and that a silo has revoked or changed again.</summary>
    public static readonly RecordKind<Routing.PublishGrant> WithdrawnGrant = new("service-withdrawn-grant");

    /// <summary>By name: the time at which a user was removed, if that was after the restored backup.</summary>
    public static readonly RecordKind<string> RemovedUser = new("service-removed-user");

    /// <summary>By user and right.</summary>
    public static readonly RecordKind<Security.LostRight> LostRight = new("service-lost-right");

    /// <summary>The guard of all these records: a random name of the scheduler that wrote last.</summary>
    public static readonly RecordKind<string> Writer = new("service-writer");

    public static readonly ImmutableArray<string> Names =
    [
        Framework.Name, Service.Name, Version.Name, Copy.Name, Group.Name, Deployment.Name, Release.Name, Scale.Name, Orphan.Name,
        Restored.Name, Recovery.Name, RecoveryAgent.Name, Grant.Name, Operation.Name, Backups.Name, JobStore.Kind.Name, ArrayBook.Kind.Name,
        ArrayBook.IndexKind.Name, ArrayBook.PageKind.Name, JobLines.Kind.Name, QueueGrant.Kind.Name, AgentHold.Kind.Name,
        UsageLedger.Kind.Name, WithdrawnGrant.Name, QueueGrant.WithdrawnKind.Name, JobStore.RunKind.Name, JobDefinitions.Kind.Name,
        RemovedUser.Name, LostRight.Name, ExpiredJobs.Kind.Name,
    ];

    public static string KeyOf(ServiceDefinition version) => $"{version.Id}@{version.Version.ToUnixTimeMilliseconds()}";
}

[GenerateSerializer, Immutable, Alias("mesos.ServiceRecord")]
internal sealed record ServiceRecord
{
    /// <summary>The record stays until the last copy has ended.</summary>
    [Id(0)]
    public bool IsDeleted { get; init; }

    [Id(1)]
    public DateTimeOffset? StableVersion { get; init; }

    /// <summary>The version that runs in full until the newest version's canaries are promoted.</summary>
    [Id(2)]
    public DateTimeOffset? CanaryBase { get; init; }

    [Id(3)]
    public TaskFailure? LastFailure { get; init; }

    /// <summary>The numbers that should have a copy are those below this one, without <see cref="NumberGaps"/>.</summary>
    [Id(4)]
    public int? NumberEnd { get; init; }

    [Id(5)]
    public ImmutableArray<int> NumberGaps { get => field.IsDefault ? [] : field; init; }

    /// <inheritdoc cref="ServiceStatus.ServedConfigs"/>
    [Id(6)]
    public ImmutableArray<DateTimeOffset> ServedConfigs { get => field.IsDefault ? [] : field; init; }

    /// <summary>How many copies were healthy when the update began. A fallback never starts more.</summary>
    [Id(7)]
    public int ServingBefore { get; init; }

    /// <summary>An undo has deleted the service, so nobody has asked to destroy its data.</summary>
    [Id(8)]
    public bool KeepsVolumes { get; init; }

    /// <summary>Set while the newest version waits for a job. It outlasts the deployment, however that ends.</summary>
    [Id(9)]
    public JobHold? Hold { get; init; }
}

/// <param name="JobId">A job that the service depends on, directly or not.</param>
/// <param name="Version">The version that runs meanwhile. Null for a new service.</param>
[GenerateSerializer, Immutable, Alias("mesos.JobHold")]
internal sealed record JobHold([property: Id(0)] string JobId, [property: Id(1)] DateTimeOffset? Version);

[GenerateSerializer, Immutable, Alias("mesos.ServiceCopyRecord")]
internal sealed record CopyRecord
{
    [Id(0)]
    public required ServiceTask Task { get; init; }

    [Id(1)]
    public string? AgentIp { get; init; }

    [Id(2)]
    public bool IsStopping { get; init; }

    /// <summary>The copy's volumes are destroyed when it has ended.</summary>
    [Id(3)]
    public bool IsWiped { get; init; }

    /// <summary>The copy's volumes are known to exist. False means unknown: they may exist and hold data.</summary>
    [Id(4)]
    public bool HasReachedAgent { get; init; }

    /// <summary>Since when it has been running, healthy and ready.</summary>
    [Id(5)]
    public DateTimeOffset? HealthySince { get; init; }

    [Id(6)]
    public DateTimeOffset? UnreachableSince { get; init; }

    /// <summary>The agent's time of its last health report. A failover can repeat earlier ones.</summary>
    [Id(7)]
    public double HealthTimestamp { get; init; }

    [Id(8)]
    public DateTimeOffset? EndedAt { get; init; }

    /// <summary>The number of the agent's session at the launch. An older view of the agent says nothing about the copy.</summary>
    [Id(9)]
    public long AgentSession { get; init; }

    [Id(10)]
    public int? AgentPort { get; init; }

    /// <summary>What the task uses. It is empty in a record of format version 2.</summary>
    [Id(11)]
    public Resources Resources { get; init; }

    /// <summary>The copy's definition, if its service has no version with that configuration.</summary>
    [Id(12)]
    public ServiceDefinition? OwnDefinition { get; init; }

    /// <summary>The copy may have had launches that no record shows.</summary>
    [Id(13)]
    public bool IsRestored { get; init; }

    /// <summary>Another volume has taken this one's number, so no copy starts on it again.</summary>
    [Id(14)]
    public bool IsSuperseded { get; init; }

    /// <summary>In the store, the task's real version. The task names a whole one, because format version 2 knows no other.</summary>
    [Id(15)]
    public DateTimeOffset? ScaledVersion { get; init; }

    /// <summary>The copy has switched to or from these volumes, and their agent has not shown yet that their marks say so.</summary>
    [Id(16)]
    public bool HasOldMarks { get; init; }
}

/// <summary>The order to destroy a copy's volumes and give up its reservation.</summary>
[GenerateSerializer, Immutable, Alias("mesos.VolumeRelease")]
internal sealed record VolumeRelease
{
    [Id(0)]
    public required string Role { get; init; }

    [Id(1)]
    public required string AgentId { get; init; }

    [Id(2)]
    public DateTimeOffset At { get; init; }

    /// <summary>No person has given this order, so it only gives up a reservation without volumes.</summary>
    [Id(3)]
    public bool KeepsVolumes { get; init; }
}

/// <summary>A version that shares the definition of another with the same configuration.</summary>
[GenerateSerializer, Immutable, Alias("mesos.ScaledVersion")]
internal sealed record ScaledVersion(
    [property: Id(0)] string Id,
    [property: Id(1)] DateTimeOffset Version,
    [property: Id(2)] DateTimeOffset ConfigVersion,
    [property: Id(3)] int Instances,
    [property: Id(4)] string? Principal)
{
    [Id(10)]
    private LiveSettings? _live = LiveSettings.Default;

    public LiveSettings Live { get => _live ?? LiveSettings.Default; init => _live = value; }

    // Formats 3 and 4 stored the following five without Live. A new live setting needs no property here.
    // Orleans cannot call a custom init accessor, so they have setters, which nothing but it and initializers may use.
    [Id(5)]
    public string? Verbatim { get => Live.Verbatim; set => _live = Live with { Verbatim = value }; }

    [Id(6)]
    public BackupPolicy? Backup { get => Live.Backup; set => _live = Live with { Backup = value }; }

    [Id(7)]
    public bool MovesOnDrain { get => Live.MovesOnDrain; set => _live = Live with { MovesOnDrain = value }; }

    [Id(8)]
    public int Priority { get => Live.Priority; set => _live = Live with { Priority = value }; }

    [Id(9)]
    public bool IsPreemptible { get => Live.IsPreemptible; set => _live = Live with { IsPreemptible = value }; }
}

/// <summary>How far the scheduler has come in finding what ran after the backup.</summary>
[GenerateSerializer, Immutable, Alias("mesos.ServiceRecoveryRecord")]
internal sealed record RecoveryRecord([property: Id(0)] DateTimeOffset RestoredAt)
{
    /// <summary>The scheduler has chosen its framework and may launch again.</summary>
    [Id(1)]
    public bool HasResumed { get; init; }

    /// <summary>The scheduler's frameworks, each with the time of its newest task. All but the chosen one must end.</summary>
    [Id(2)]
    public ImmutableDictionary<string, double> Frameworks { get; init; } = [];
}
