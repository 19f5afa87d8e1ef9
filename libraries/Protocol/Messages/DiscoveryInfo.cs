using System.Collections.Immutable;
using MesosOrleans.Wire;

namespace MesosOrleans.Protocol;

/// <summary>How others find what a task or an executor serves (mesos.DiscoveryInfo; since Mesos 0.22). It is handed on; nothing here looks into it.</summary>
[GenerateSerializer, Immutable, Alias("mesos.DiscoveryInfo"), Message]
public sealed record DiscoveryInfo([property: Id(1)] DiscoveryVisibility Visibility)
{
    /// <summary>The service's; null without one.</summary>
    [Id(2)]
    public string? Name { get; init; }

    /// <summary>Such as <c>prod</c>.</summary>
    [Id(3)]
    public string? Environment { get; init; }

    /// <summary>Such as a data center.</summary>
    [Id(4)]
    public string? Location { get; init; }

    /// <summary>Of the service.</summary>
    [Id(5)]
    public string? Version { get; init; }

    /// <summary>Where it is served.</summary>
    [Id(6), Wire(Wraps = "ports")]
    public ImmutableArray<DiscoveryPort> Ports { get => field.IsDefault ? [] : field; init; } = [];

    /// <summary>Marks for people and tools.</summary>
    [Id(7), Wire(Wraps = "labels")]
    public ImmutableArray<Label> Labels { get => field.IsDefault ? [] : field; init; } = [];
}

/// <summary>Whom a service is for (mesos.DiscoveryInfo.Visibility).</summary>
[WireEnum]
public enum DiscoveryVisibility
{
    /// <summary>Its own framework.</summary>
    Framework = 0,

    /// <summary>The cluster.</summary>
    Cluster = 1,

    /// <summary>Everybody.</summary>
    External = 2,
}

/// <summary>One port of a service (mesos.Port).</summary>
[GenerateSerializer, Immutable, Alias("mesos.Port"), Message]
public sealed record DiscoveryPort([property: Id(1)] uint Number)
{
    /// <summary>What it is for.</summary>
    [Id(2)]
    public string? Name { get; init; }

    /// <summary>Such as <c>tcp</c>.</summary>
    [Id(3)]
    public string? Protocol { get; init; }

    /// <summary>Null: as the service's.</summary>
    [Id(4)]
    public DiscoveryVisibility? Visibility { get; init; }

    /// <summary>Marks for people and tools.</summary>
    [Id(5), Wire(Wraps = "labels")]
    public ImmutableArray<Label> Labels { get => field.IsDefault ? [] : field; init; } = [];
}
