using System.Collections.Immutable;

namespace MesosOrleans.Protocol;

/// <summary>What an agent prepares for the task of a service or job. Only the service scheduler may send it.</summary>
[GenerateSerializer, Immutable, Alias("mesos.TaskSetup")]
internal sealed record TaskSetup
{
    [Id(0)]
    public ImmutableArray<TaskFile> Files { get => field.IsDefault ? [] : field; init; }

    /// <summary>The template of each variable.</summary>
    [Id(1)]
    public ImmutableArray<Label> Templates { get => field.IsDefault ? [] : field; init; }

    /// <summary>The name of the secret for each alias that a template refers to.</summary>
    [Id(2)]
    public ImmutableArray<Label> Secrets { get => field.IsDefault ? [] : field; init; }

    /// <summary>A further prefix of variables, such as DB, for each service that the task uses by a relative name.</summary>
    [Id(3)]
    public ImmutableArray<Label> Prefixes { get => field.IsDefault ? [] : field; init; }

    [Id(4)]
    public GroupHosts? Hosts { get; init; }

    [Id(5)]
    public TaskTunnel? Tunnel { get; init; }

    [Id(6)]
    public ImmutableArray<SharedMount> Mounts { get => field.IsDefault ? [] : field; init; }

    [Id(7)]
    public VolumeHelper? Helper { get; init; }

    /// <summary>The task only holds its volume for the work of a group, whose images choose the owners of the files.</summary>
    [Id(8)]
    public bool IsHolder { get; init; }

    /// <summary>Whether the task must not start on an agent that would ignore this.</summary>
    public bool IsRequired => Files.Length + Templates.Length + Prefixes.Length + Mounts.Length > 0
        || Tunnel is not null || Helper is not null || Hosts is { IsRequired: true };
}

internal enum TaskFileKind
{
    Text,
    Base64,
    Template,
    Directory,
}

[GenerateSerializer, Immutable, Alias("mesos.TaskFile")]
internal sealed record TaskFile(
    [property: Id(0)] string Path, [property: Id(1)] TaskFileKind Kind, [property: Id(2)] string Content,
    [property: Id(3)] bool IsExecutable);

/// <summary>The host names by which a container reaches the services of its group.</summary>
/// <param name="Own">The names that stand for the container itself.</param>
/// <param name="Peers">The service for each other name.</param>
/// <param name="IsRequired">False if the definition has not asked for names, so that their lack fails no task.</param>
[GenerateSerializer, Immutable, Alias("mesos.GroupHosts")]
internal sealed record GroupHosts(
    [property: Id(0)] ImmutableArray<string> Own, [property: Id(1)] ImmutableArray<Label> Peers, [property: Id(2)] bool IsRequired);

/// <summary>The host port at which the router takes other routers' connections to any port of the container.</summary>
[GenerateSerializer, Immutable, Alias("mesos.TaskTunnel")]
internal sealed record TaskTunnel([property: Id(0)] string Service, [property: Id(1)] string TaskId, [property: Id(2)] int Port);

/// <summary>A persistent volume that another task holds, and that this one mounts too.</summary>
[GenerateSerializer, Immutable, Alias("mesos.SharedMount")]
internal sealed record SharedMount
{
    /// <summary>The data is in this directory of the volume, so that an image's mode for it opens nothing to the machine's users.</summary>
    public const string DataDirectory = "files";

    /// <summary>Gives a containerizer program a line <c>VOLUME_DIRECTORY\tTARGET</c> for each volume to fill from the image.</summary>
    public const string SeedsVariable = "MESOS_VOLUME_SEEDS";

    [Id(0)]
    public required string Role { get; init; }

    [Id(1)]
    public required string VolumeId { get; init; }

    [Id(2)]
    public required string Path { get; init; }

    [Id(3)]
    public bool IsReadOnly { get; init; }

    [Id(4)]
    public bool IsFilledFromImage { get; init; }

    /// <summary>Null for the agent's default disk.</summary>
    [Id(5)]
    public Values.DiskSource? Disk { get; init; }
}
