using System.Collections.Immutable;
using MesosOrleans.Wire;

namespace MesosOrleans.Protocol;

/// <summary>Where a task runs (mesos.ContainerStatus; since Mesos 0.23).</summary>
[GenerateSerializer, Immutable, Alias("mesos.ContainerStatus"), Message]
public sealed record ContainerStatus
{
    /// <summary>Its container; also the name of its sandbox's directory.</summary>
    [Id(4)]
    public ContainerId? ContainerId { get; init; }

    /// <summary>Where it is reached: at its agent's address, unless its executor has said something else.</summary>
    [Id(1)]
    public ImmutableArray<NetworkInfo> NetworkInfos { get; init; } = [];

    /// <summary>The process that the agent has started, as the agent's machine counts; null if only an external program knows it.</summary>
    [Id(3)]
    public uint? ExecutorPid { get; init; }
}

/// <summary>A network that a container is in (mesos.NetworkInfo).</summary>
[GenerateSerializer, Immutable, Alias("mesos.NetworkInfo"), Message]
public sealed record NetworkInfo
{
    /// <summary>Those of the container there.</summary>
    [Id(5)]
    public ImmutableArray<NetworkAddress> IpAddresses { get; init; } = [];

    /// <summary>Null for the host's.</summary>
    [Id(6)]
    public string? Name { get; init; }

    /// <summary>Groups that may reach each other, for those who run such networks.</summary>
    [Id(3)]
    public ImmutableArray<string> Groups { get; init; } = [];

    /// <summary>Marks for those who run such networks.</summary>
    [Id(4), Wire(Wraps = "labels")]
    public ImmutableArray<Label> Labels { get; init; } = [];

    /// <summary>Ports of the host that lead there.</summary>
    [Id(7)]
    public ImmutableArray<PortMapping> PortMappings { get; init; } = [];
}

/// <summary>An address in a network (mesos.NetworkInfo.IPAddress).</summary>
[GenerateSerializer, Immutable, Alias("mesos.NetworkInfo.IPAddress"), Message]
public sealed record NetworkAddress
{
    /// <summary>Its kind.</summary>
    [Id(1)]
    public NetworkProtocol Protocol { get; init; } = NetworkProtocol.Version4;

    /// <summary>As text; null if it is to be given one.</summary>
    [Id(2)]
    public string? IpAddress { get; init; }

    /// <summary>The address of a text.</summary>
    public static NetworkAddress Of(string ip)
    {
        ArgumentNullException.ThrowIfNull(ip);
        return new() { Protocol = ip.Contains(':', StringComparison.Ordinal) ? NetworkProtocol.Version6 : NetworkProtocol.Version4, IpAddress = ip };
    }
}

/// <summary>Versions of IP (mesos.NetworkInfo.Protocol).</summary>
[WireEnum]
public enum NetworkProtocol
{
    /// <summary>Of four bytes.</summary>
    [Wire(Name = "IPv4")]
    Version4 = 1,

    /// <summary>Of sixteen bytes.</summary>
    [Wire(Name = "IPv6")]
    Version6 = 2,
}
