using System.Collections.Immutable;
using MesosOrleans.Protocol;

namespace MesosOrleans.Services;

/// <summary>One version of a service, which Marathon calls an app.</summary>
[GenerateSerializer, Immutable, Alias("mesos.ServiceDefinition")]
internal sealed record ServiceDefinition
{
    [Id(26)]
    private LiveSettings? _live = LiveSettings.Default;

    /// <summary>An absolute path, such as <c>/shop/web</c>.</summary>
    [Id(0)]
    public required string Id { get; init; }

    [Id(1)]
    public required TaskTemplate Task { get; init; }

    [Id(2)]
    public int Instances { get; init; } = 1;

    /// <summary>Runs one copy on every agent that meets the constraints, unless <see cref="Instances"/> is 0.</summary>
    [Id(3)]
    public bool EveryAgent { get; init; }

    /// <summary>At most one for each container may be a command or have <see cref="ServiceHealthCheck.OnAgent"/>.</summary>
    [Id(4)]
    public ImmutableArray<ServiceHealthCheck> HealthChecks { get => field.IsDefault ? [] : field; init; }

    [Id(5)]
    public ReadinessCheck? ReadinessCheck { get; init; }

    [Id(6)]
    public ImmutableArray<PersistentVolume> Volumes { get => field.IsDefault ? [] : field; init; }

    /// <summary>Absolute IDs of services or groups.</summary>
    [Id(7)]
    public ImmutableArray<string> Dependencies { get => field.IsDefault ? [] : field; init; }

    [Id(8)]
    public UpdatePolicy Update { get; init; } = new();

    [Id(9)]
    public double BackoffSeconds { get; init; } = 1;

    [Id(10)]
    public double BackoffFactor { get; init; } = 1.15;

    [Id(11)]
    public double MaxLaunchDelaySeconds { get; init; } = 300;

    /// <summary>Null waits for an unreachable copy without end.</summary>
    [Id(12)]
    public UnreachableStrategy? Unreachable { get; init; } = new();

    [Id(13)]
    public bool KillOldestFirst { get; init; }

    /// <summary>The time of the change, in whole milliseconds. The scheduler sets this and the following fields.</summary>
    [Id(15)]
    public DateTimeOffset Version { get; init; }

    /// <summary>The last version that replaced the copies.</summary>
    [Id(16)]
    public DateTimeOffset ConfigVersion { get; init; }

    [Id(17)]
    public DateTimeOffset LastScalingAt { get; init; }

    /// <summary>Who made this version.</summary>
    [Id(18)]
    public string? Principal { get; init; }

    /// <summary>The backup lacked this definition, so it was rebuilt from a running task. It has no command and launches nothing.</summary>
    [Id(19)]
    public bool IsRecovered { get; init; }

    [Id(20)]
    public ServiceCheck? Check { get; init; }

    [Id(21)]
    public ImmutableArray<Publication> Publish { get => field.IsDefault ? [] : field; init; }

    /// <summary>A change of these, or of <see cref="Instances"/>, replaces no copy. A change of any other setting replaces all.</summary>
    public LiveSettings Live { get => _live ?? LiveSettings.Default; init => _live = value; }

    /// <summary>For going back to this configuration. It takes the other version's live settings, except those that it rules out.</summary>
    public ServiceDefinition WithLiveSettingsOf(ServiceDefinition other) => this with
    {
        Live = other.Live with
        {
            Verbatim = Live.Verbatim,
            NamesDefaultDeadline = Live.NamesDefaultDeadline,
            MovesOnDrain = other.Live.MovesOnDrain && !EveryAgent && Task.Mounts.IsEmpty,
            IsPreemptible = other.Live.IsPreemptible && !EveryAgent && !HasData,
        },
    };

    /// <summary>
    /// No way back changes the backups, because an earlier <c>keep</c> would delete some, and an earlier version may take none.
    /// </summary>
    public ServiceDefinition WithBackupOf(ServiceDefinition current) => this with { Live = Live with { Backup = current.Live.Backup } };

    // Formats 2 to 4 stored the following five without Live. A new live setting needs no property here.
    // Orleans cannot call a custom init accessor, so they have setters, which nothing but it and initializers may use.
    [Id(14)]
    public string? Verbatim { get => Live.Verbatim; set => _live = Live with { Verbatim = value }; }

    [Id(22)]
    public BackupPolicy? Backup { get => Live.Backup; set => _live = Live with { Backup = value }; }

    [Id(23)]
    public bool MovesOnDrain { get => Live.MovesOnDrain; set => _live = Live with { MovesOnDrain = value }; }

    [Id(24)]
    public int Priority { get => Live.Priority; set => _live = Live with { Priority = value }; }

    [Id(25)]
    public bool IsPreemptible { get => Live.IsPreemptible; set => _live = Live with { IsPreemptible = value }; }

    public bool IsPod => Task.Pod is not null;

    /// <summary>Its own volumes, or those of its group, keep each copy on its machine.</summary>
    public bool HasData => !Volumes.IsEmpty || !Task.Mounts.IsEmpty;
}

/// <summary>A check whose result is reported and never judged. With an index, each copy's own port replaces the check's.</summary>
[GenerateSerializer, Immutable, Alias("mesos.ServiceCheck")]
internal sealed record ServiceCheck([property: Id(0)] CheckInfo Info, [property: Id(1)] int? PortIndex);

[GenerateSerializer, Immutable, Alias("mesos.UpdatePolicy")]
internal sealed record UpdatePolicy
{
    [Id(0)]
    public double MinimumHealthCapacity { get; init; } = 1;

    [Id(1)]
    public double MaximumOverCapacity { get; init; } = 1;

    /// <summary>The number of new copies that run beside all old ones until the deployment is promoted.</summary>
    [Id(2)]
    public int Canaries { get; init; }

    /// <summary>Promotes the deployment when its canaries are healthy.</summary>
    [Id(3)]
    public bool AutoPromote { get; init; }

    /// <summary>The deployment fails after this long without progress. Null means never, as in Marathon.</summary>
    [Id(4)]
    public double? DeadlineSeconds { get; init; }

    /// <summary>A failed update goes back to the last version that was deployed successfully.</summary>
    [Id(5)]
    public bool AutoRevert { get; init; }

    /// <summary>How long a new copy must stay healthy before a deployment counts it.</summary>
    [Id(6)]
    public double MinHealthySeconds { get; init; }
}

[GenerateSerializer, Immutable, Alias("mesos.UnreachableStrategy")]
internal sealed record UnreachableStrategy
{
    [Id(0)]
    public double InactiveAfterSeconds { get; init; }

    [Id(1)]
    public double ExpungeAfterSeconds { get; init; }
}

[GenerateSerializer, Immutable, Alias("mesos.ServiceHealthCheck")]
internal sealed record ServiceHealthCheck
{
    [Id(0)]
    public ProbeProtocol Protocol { get; init; }

    /// <summary>Marathon's <c>MESOS_</c> protocols.</summary>
    [Id(1)]
    public bool OnAgent { get; init; }

    [Id(2)]
    public string? Path { get; init; }

    /// <summary>Without this and <see cref="Port"/>, the first port is checked.</summary>
    [Id(3)]
    public int? PortIndex { get; init; }

    [Id(4)]
    public int? Port { get; init; }

    [Id(5)]
    public string? Command { get; init; }

    [Id(6)]
    public double GracePeriodSeconds { get; init; } = 300;

    [Id(7)]
    public double IntervalSeconds { get; init; } = 60;

    [Id(8)]
    public double TimeoutSeconds { get; init; } = 20;

    [Id(9)]
    public double DelaySeconds { get; init; } = 15;

    /// <summary>0 never kills.</summary>
    [Id(10)]
    public int MaxConsecutiveFailures { get; init; } = 3;

    [Id(11)]
    public NetworkProtocol? IpProtocol { get; init; }

    /// <summary>The check asks where clients go. One that an earlier release stored asks the copy's loopback.</summary>
    [Id(12)]
    public bool IsFromOutside { get; init; }

    /// <summary>This is only answered back, because every check passes over interim responses.</summary>
    [Id(13)]
    public bool IgnoreHttp1xx { get; init; }

    /// <summary>The container of a pod that the agent checks.</summary>
    [Id(14)]
    public string? Container { get; init; }

    /// <summary>A pod's command, which need not use a shell. <see cref="Command"/> then only describes it.</summary>
    [Id(15)]
    public CommandInfo? Exec { get; init; }
}

[GenerateSerializer, Immutable, Alias("mesos.ReadinessCheck")]
internal sealed record ReadinessCheck
{
    [Id(0)]
    public string Name { get; init; } = "readinessCheck";

    [Id(1)]
    public bool Https { get; init; }

    [Id(2)]
    public string Path { get; init; } = "/";

    [Id(3)]
    public string PortName { get; init; } = "http-api";

    [Id(4)]
    public double IntervalSeconds { get; init; } = 30;

    [Id(5)]
    public double TimeoutSeconds { get; init; } = 10;

    [Id(6)]
    public ImmutableArray<int> Statuses { get => field.IsDefault ? [] : field; init; } = [200];

    [Id(7)]
    public bool PreserveLastResponse { get; init; }
}

[GenerateSerializer, Immutable, Alias("mesos.ReadinessResponse")]
internal sealed record ReadinessResponse([property: Id(0)] int Status, [property: Id(1)] string ContentType, [property: Id(2)] string Body);

[GenerateSerializer, Immutable, Alias("mesos.PersistentVolume")]
internal sealed record PersistentVolume
{
    /// <summary>A name in the sandbox.</summary>
    [Id(0)]
    public required string ContainerPath { get; init; }

    /// <summary>In MB.</summary>
    [Id(1)]
    public required double Size { get; init; }

    [Id(2)]
    public VolumeMode Mode { get; init; } = VolumeMode.Rw;

    [Id(3)]
    public PersistentVolumeType Type { get; init; }

    /// <summary>The largest mount disk to take, in MB.</summary>
    [Id(4)]
    public double? MaxSize { get; init; }
}

/// <summary>A group that was declared. The parents in a service's ID are groups too, without being stored.</summary>
[GenerateSerializer, Immutable, Alias("mesos.ServiceGroup")]
internal sealed record ServiceGroup
{
    [Id(0)]
    public required string Id { get; init; }

    [Id(1)]
    public ImmutableArray<string> Dependencies { get => field.IsDefault ? [] : field; init; }

    [Id(2)]
    public DateTimeOffset Version { get; init; }

    /// <summary>Who last changed the group. It counts towards that principal's share.</summary>
    [Id(3)]
    public string? Principal { get; init; }
}
