using System.Collections.Immutable;
using MesosOrleans.AgentHost.Exec;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Networks;

/// <summary>The network that the agent has made for a container. Containerizers only join it.</summary>
/// <param name="Directory">Has the namespace and the <see cref="NameFiles"/>.</param>
/// <param name="Hostname">The container's.</param>
/// <param name="Infos">What the container asked for, with its addresses.</param>
/// <param name="Gateway">Null unless this machine is the gateway of one of the networks.</param>
/// <param name="HasOwnResolver">Whether a plugin or <c>--default_container_dns</c> chose the name servers.</param>
internal sealed record ContainerNetwork(
    string Directory, string Hostname, ImmutableArray<NetworkInfo> Infos, NetworkGateway? Gateway, bool HasOwnResolver)
{
    public string Namespace => Path.Combine(Directory, ContainerNetworks.NamespaceFile);

    public TaskNetwork ForChecks() => new(Namespace,
    [
        .. Infos.SelectMany(network => network.PortMappings).Where(mapping => ContainerNetworks.ProtocolOf(mapping) == "tcp")
            .Select(mapping => ((int)mapping.HostPort, (int)mapping.ContainerPort)),
    ]);
}

/// <summary>This machine's address in a container network, and the subnet of the containers there.</summary>
internal sealed record NetworkGateway(string Address, string Subnet);
