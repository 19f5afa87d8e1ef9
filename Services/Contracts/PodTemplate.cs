using System.Collections.Immutable;
using MesosOrleans.Protocol;

namespace MesosOrleans.Services;

/// <summary>
/// The containers of a pod. The <see cref="TaskTemplate"/> that holds them has their total resources, all their ports and their network,
/// so placement, volumes and routing treat a pod like an app.
/// </summary>
[GenerateSerializer, Immutable, Alias("mesos.PodTemplate")]
internal sealed record PodTemplate
{
    /// <summary>At least one of them is a main container.</summary>
    [Id(0)]
    public ImmutableArray<PodContainer> Containers { get => field.IsDefault ? [] : field; init; }

    [Id(1)]
    public ImmutableArray<PodVolume> Volumes { get => field.IsDefault ? [] : field; init; }

    [Id(2)]
    public double ExecutorCpus { get; init; } = 0.1;

    [Id(3)]
    public double ExecutorMem { get; init; } = 32;

    [Id(4)]
    public double ExecutorDisk { get; init; } = 10;

    [Id(5)]
    public bool SharesCgroups { get; init; }

    /// <summary>The first main container. Its task has the ID of the copy.</summary>
    public PodContainer Primary => Containers.First(container => container.Role == PodRole.Main);
}

[GenerateSerializer, Immutable, Alias("mesos.PodContainer")]
internal sealed record PodContainer
{
    [Id(0)]
    public required string Name { get; init; }

    [Id(1)]
    public PodRole Role { get; init; }

    /// <summary>Only what the container itself declares. It has no ports, volumes, secret aliases or placement.</summary>
    [Id(2)]
    public required TaskTemplate Task { get; init; }

    /// <summary>The names of the pod's ports that this container has declared.</summary>
    [Id(3)]
    public ImmutableArray<string> Endpoints { get => field.IsDefault ? [] : field; init; }

    [Id(4)]
    public ImmutableArray<PodMount> Mounts { get => field.IsDefault ? [] : field; init; }

    /// <summary>The first argument replaces the image's entry point.</summary>
    [Id(5)]
    public bool OverridesEntrypoint { get; init; }

    [Id(6)]
    public ServiceCheck? Check { get; init; }
}

/// <summary>A volume without a source is the service's persistent volume of that name, or else an empty directory.</summary>
[GenerateSerializer, Immutable, Alias("mesos.PodVolume")]
internal sealed record PodVolume(
    [property: Id(0)] string Name, [property: Id(1)] string? HostPath = null, [property: Id(2)] Secret? Secret = null,
    [property: Id(3)] CsiVolume? External = null);

[GenerateSerializer, Immutable, Alias("mesos.PodMount")]
internal sealed record PodMount([property: Id(0)] string Name, [property: Id(1)] string Path, [property: Id(2)] bool IsReadOnly);

/// <summary>The task of one container in one copy of a pod.</summary>
[GenerateSerializer, Immutable, Alias("mesos.ContainerTask")]
internal sealed record ContainerTask([property: Id(0)] string Name, [property: Id(1)] PodRole Role, [property: Id(2)] string TaskId)
{
    [Id(3)]
    public TaskState State { get; init; } = TaskState.Staging;

    /// <summary>When the state last changed. It is null before the first change.</summary>
    [Id(4)]
    public DateTimeOffset? ChangedAt { get; init; }

    [Id(5)]
    public string? Message { get; init; }

    /// <summary>The end of this container has failed the copy. Only the first such container is marked.</summary>
    [Id(6)]
    public bool IsCause { get; init; }

    [Id(7)]
    public CheckStatusInfo? CheckResult { get; init; }

    /// <summary>The agent's time of the container's last health report.</summary>
    [Id(8)]
    public double HealthTimestamp { get; init; }
}
