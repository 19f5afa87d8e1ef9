using System.Collections.Immutable;

namespace MesosOrleans.Services;

/// <summary>The kinds of stored records.</summary>
internal static class ServiceRecords
{
    public static readonly StoredKind<string> Framework = new("service-framework");
    public static readonly StoredKind<ServiceRecord> Service = new("service");
    public static readonly StoredKind<ServiceDefinition> Version = new("service-version");
    public static readonly StoredKind<CopyRecord> Copy = new("service-copy");
    public static readonly StoredKind<ServiceGroup> Group = new("service-group");
    public static readonly StoredKind<Deployment> Deployment = new("service-deployment");
    public static readonly StoredKind<VolumeRelease> Release = new("service-release");

    public static readonly ImmutableArray<string> Names =
        [Framework.Name, Service.Name, Version.Name, Copy.Name, Group.Name, Deployment.Name, Release.Name];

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
}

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

    /// <summary>The agent has reported on the copy, so its volumes exist and may hold data.</summary>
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
}
