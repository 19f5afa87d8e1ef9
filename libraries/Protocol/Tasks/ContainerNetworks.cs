using System.Collections.Immutable;

namespace MesosOrleans.Protocol;

/// <summary>Reads and checks the CNI networks that a container asks for.</summary>
internal static class ContainerNetworks
{
    /// <summary>The network of Marathon's mode <c>container/bridge</c>. An agent has it without a configuration file.</summary>
    public const string Bridge = "mesos-bridge";

    /// <summary>Tells a containerizer program the directory with the container's network namespace and name files.</summary>
    public const string Variable = "MESOS_CONTAINER_NETWORK";

    /// <summary>The file in that directory on which the namespace is mounted.</summary>
    public const string NamespaceFile = "net";

    /// <summary>The named networks of a container that is not of type DOCKER. A network without a name is the host's.</summary>
    public static ImmutableArray<NetworkInfo> Named(ContainerInfo? container) =>
        container is { Docker: null, NetworkInfos.IsEmpty: false } ? container.NetworkInfos.RemoveAll(IsHost) : [];

    /// <summary>Whether its address is valid only on its machine, whatever an operator's own networks may be.</summary>
    public static bool IsOnBridge(ContainerInfo? container) =>
        container?.Docker?.Network == DockerNetwork.Bridge || Named(container) is [{ Name: Bridge }, ..];

    /// <summary>As <see cref="Named"/>, and also the network of a DOCKER container, for a backend without Docker's networks.</summary>
    public static ImmutableArray<NetworkInfo> WithoutDocker(ContainerInfo? container) => container?.Docker switch
    {
        null => Named(container),
        { } docker when docker.Parameters.Any(one => one.Key is "net" or "network") => [],
        { Network: DockerNetwork.Bridge } docker => [new NetworkInfo { Name = Bridge, PortMappings = docker.PortMappings }],
        { Network: DockerNetwork.User } docker when container.NetworkInfos is [{ Name.Length: > 0 } network] =>
            [network with { PortMappings = docker.PortMappings }],
        _ => [],
    };

    public static string ProtocolOf(PortMapping mapping) => mapping.Protocol is [_, ..] given ? given.ToLowerInvariant() : "tcp";

    /// <summary>Returns what is wrong with the networks, or null.</summary>
    public static string? Validate(ImmutableArray<NetworkInfo> networks)
    {
        var (names, ports) = (new HashSet<string>(), new HashSet<(uint, string)>());
        foreach (var network in networks)
        {
            if (IsHost(network) && !network.PortMappings.IsEmpty)
                return $"network_infos.port_mappings need a network: give it a name, such as {Bridge}";
            if (!IsHost(network) && !names.Add(network.Name!)) return $"network_infos names the network '{network.Name}' twice";
            foreach (var mapping in network.PortMappings)
            {
                if (mapping is not { HostPort: > 0 and <= ushort.MaxValue, ContainerPort: > 0 and <= ushort.MaxValue })
                    return $"port_mappings maps {mapping.HostPort} to {mapping.ContainerPort}: give ports from 1 to {ushort.MaxValue}";
                if (ProtocolOf(mapping) is not ("tcp" or "udp" or "sctp"))
                    return $"port_mappings has the protocol '{mapping.Protocol}': give tcp, udp or sctp";
                if (!ports.Add((mapping.HostPort, ProtocolOf(mapping)))) return $"port_mappings maps host port {mapping.HostPort} twice";
            }
        }

        return null;
    }

    /// <summary>Returns a message for the first mapped host port that is not among the resources, or null.</summary>
    public static string? ValidateHostPorts(ImmutableArray<NetworkInfo> networks, Values.Resources resources) => networks
        .SelectMany(network => network.PortMappings)
        .FirstOrDefault(mapping => resources.RangesOf("ports")?.Contains(mapping.HostPort) != true) is { } foreign
        ? $"port {foreign.HostPort} of the host is mapped, but the task's resources do not contain it"
        : null;

    private static bool IsHost(NetworkInfo network) => string.IsNullOrEmpty(network.Name);
}
