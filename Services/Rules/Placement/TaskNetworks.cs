using System.Collections.Immutable;
using MesosOrleans.Protocol;

namespace MesosOrleans.Services;

/// <summary>The networks of a task, or of a pod's executor.</summary>
internal static class TaskNetworks
{
    /// <summary>Marathon's mode: Bridge is <c>container/bridge</c>, and User is <c>container</c>.</summary>
    public static DockerNetwork ModeOf(ContainerInfo? container) => container?.Docker?.Network ?? ContainerNetworks.Named(container) switch
    {
        [] => DockerNetwork.Host,
        [{ Name: ContainerNetworks.Bridge }] => DockerNetwork.Bridge,
        _ => DockerNetwork.User,
    };

    /// <summary>Maps each host port on the network that the port names, or else on the container's first.</summary>
    public static ContainerInfo? WithMappings(ContainerInfo? container, IReadOnlyList<BoundPort> ports) => container switch
    {
        { Docker: { Network: DockerNetwork.Bridge or DockerNetwork.User } docker } =>
            container with { Docker = docker with { PortMappings = Mappings(ports) } },
        { Docker: null, NetworkInfos: [var first, ..] } => container with
        {
            NetworkInfos =
            [
                .. container.NetworkInfos.Select(network => network with
                {
                    PortMappings = Mappings(ports.Where(port => (port.Declared.NetworkName ?? first.Name) == network.Name)),
                }),
            ],
        },
        _ => container,
    };

    /// <summary>The label of a mapping says whether discovery gives the host's port or the container's.</summary>
    public static ImmutableArray<Label> DiscoveryLabels(BoundPort port) => port.Declared.ContainerPort is null
        ? port.Declared.Labels
        : [.. port.Declared.Labels.UnionBy([new("network-scope", port.Host is null ? "container" : "host")], label => label.Key)];

    private static ImmutableArray<PortMapping> Mappings(IEnumerable<BoundPort> ports) =>
    [
        .. from port in ports
           where port.Host is not null && !port.Declared.IsTunnel
           from protocol in port.Protocols
           select new PortMapping { HostPort = (uint)port.Outside, ContainerPort = (uint)port.Inside, Protocol = protocol },
    ];
}
