using System.Collections.Immutable;
using MesosOrleans.Wire;

namespace MesosOrleans.Protocol;

/// <summary>What a container needs to use its devices: the <c>containerEdits</c> of the Container Device Interface (CDI).</summary>
[Message]
internal sealed record DeviceEdits
{
    public static readonly DeviceEdits None = new();

    [Id(1)]
    public ImmutableArray<DeviceNode> Nodes { get; init; } = [];

    [Id(2)]
    public ImmutableArray<DeviceMount> Mounts { get; init; } = [];

    [Id(3)]
    public ImmutableArray<DeviceHook> Hooks { get; init; } = [];

    /// <summary>Each is <c>NAME=VALUE</c>. Of two with one name, the later counts.</summary>
    [Id(4)]
    public ImmutableArray<string> Variables { get; init; } = [];

    [Id(5)]
    public ImmutableArray<uint> Groups { get; init; } = [];

    public DeviceEdits With(DeviceEdits other) => new()
    {
        Nodes = [.. Nodes.UnionBy(other.Nodes, node => node.Path)],
        Mounts = [.. Mounts.UnionBy(other.Mounts, mount => mount.ContainerPath)],
        Hooks = Hooks.AddRange(other.Hooks),
        Variables = Variables.AddRange(other.Variables),
        Groups = [.. Groups.Union(other.Groups)],
    };
}

/// <summary>A device file: <paramref name="HostPath"/> on the machine, and <paramref name="Path"/> in the container.</summary>
[Message]
internal sealed record DeviceNode([property: Id(1)] string Path, [property: Id(2)] string HostPath)
{
    [Id(3)]
    public bool IsBlock { get; init; }

    [Id(4)]
    public uint Major { get; init; }

    [Id(5)]
    public uint Minor { get; init; }

    [Id(6)]
    public string Permissions { get; init; } = "rwm";

    [Id(7)]
    public uint? FileMode { get; init; }

    [Id(8)]
    public uint? Uid { get; init; }

    [Id(9)]
    public uint? Gid { get; init; }
}

[Message]
internal sealed record DeviceMount([property: Id(1)] string HostPath, [property: Id(2)] string ContainerPath)
{
    [Id(3)]
    public string Type { get; init; } = "bind";

    [Id(4)]
    public ImmutableArray<string> Options { get; init; } = [];
}

/// <summary>A program that the OCI runtime runs at the point that <paramref name="Name"/> gives, such as createContainer.</summary>
[Message]
internal sealed record DeviceHook([property: Id(1)] string Name, [property: Id(2)] string Path)
{
    [Id(3)]
    public ImmutableArray<string> Arguments { get; init; } = [];

    [Id(4)]
    public ImmutableArray<string> Variables { get; init; } = [];

    [Id(5)]
    public int? TimeoutSeconds { get; init; }
}
