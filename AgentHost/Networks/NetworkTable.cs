using System.Collections.Concurrent;
using System.Collections.Immutable;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Networks;

/// <summary>The networks of the running containers, for statuses, checks and the router.</summary>
internal sealed class NetworkTable
{
    private readonly ConcurrentDictionary<ContainerId, (ContainerId Owner, ContainerNetwork Network)> _networks = new();

    public IEnumerable<NetworkGateway> Gateways =>
        _networks.Values.Select(one => one.Network.Gateway).OfType<NetworkGateway>().Distinct().OrderBy(one => one.Address);

    /// <summary>A nested container has its parent's. Null unless the agent has made the container's network.</summary>
    public ContainerNetwork? Find(ContainerId container) => _networks.TryGetValue(container, out var one) ? one.Network : null;

    public ImmutableArray<NetworkInfo> InfosOf(ContainerId container) => Find(container)?.Infos ?? [];

    /// <summary>The outermost container of those that share this one's network.</summary>
    public ContainerId? OwnerOf(ContainerId container) => _networks.TryGetValue(container, out var one) ? one.Owner : null;

    public void Add(ContainerId container, ContainerId owner, ContainerNetwork network) => _networks[container] = (owner, network);

    /// <summary>The containers that are nested in an owner go with it.</summary>
    public void Remove(ContainerId container)
    {
        if (!_networks.TryRemove(container, out _)) return;
        foreach (var nested in _networks.Where(one => one.Value.Owner == container)) _networks.TryRemove(nested);
    }
}
