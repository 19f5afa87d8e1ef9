using System.Collections.Immutable;
using System.Text.Json.Nodes;
using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.Flags;
using MesosOrleans.Protocol;
using MesosOrleans.Wire;

namespace MesosOrleans.AgentHost.Networks;

/// <summary>Builds and takes down the network of one container. A network is recorded before its first plugin runs.</summary>
internal sealed class NetworkSetup(FlagValues flags, NetworkStore store, CniConfigStore configs, BuiltInBridge bridge, CniRuntime cni)
{
    private const int HostnameLengthMax = 64;

    /// <exception cref="ContainerizerException">The container's host name is invalid.</exception>
    public NetworkRecord Begin(ContainerSpec spec)
    {
        var hostname = spec.Container?.Hostname is [_, ..] given ? given : spec.Id.Value;
        return hostname.Length <= HostnameLengthMax && hostname.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '.' or '_')
            ? new(hostname, flags.Get(NetworkFlags.PluginsDir), [])
            : throw new ContainerizerException(
                $"the hostname '{hostname}' must have at most {HostnameLengthMax} letters, digits, '-' and '.'");
    }

    /// <summary>Adds the networks to the record as it goes. <see cref="Leave"/> is owed also if this fails.</summary>
    public async Task<ContainerNetwork> Join(
        ContainerSpec spec, ImmutableArray<NetworkInfo> requests, NetworkRecord record, CancellationToken cancel)
    {
        var networks = new List<JoinedNetwork>();
        foreach (var request in requests)
        {
            var config = configs.Find(request.Name!) ?? await bridge.Open(mapsPorts: !request.PortMappings.IsEmpty);
            var json = JsonNode.Parse(NetworkInfoCodec.Instance.ToJson(request, Dialect.V1))!;
            networks.Add(new($"eth{networks.Count}", json, config.InputsFor(request)));
        }

        foreach (var network in networks)
        {
            record.Networks.Add(network);
            store.Write(spec.Id, record);
            if (record.Networks.Count == 1) await NetworkNamespace.Create(store.NamespaceOf(spec.Id));
            await cni.Add(new(spec.Id.Value, store.NamespaceOf(spec.Id), network.Interface, record.SearchPath), network, cancel);
        }

        var dns = networks.Select(network => CniResult.Dns(network.Result)).FirstOrDefault(one => one is not null)
            ?? DefaultDns(spec.Container?.Docker?.Network.ToString().ToUpperInvariant() ?? ContainerDnsDefault.Cni, requests);
        (record.Gateway, record.HasOwnResolver) = (GatewayOf(networks), dns is not null);
        store.Write(spec.Id, record);
        var joined = Describe(spec.Id, record);
        NameFiles.Write(joined, dns);
        return joined;
    }

    public ContainerNetwork Describe(ContainerId container, NetworkRecord record) => new(
        store.DirectoryOf(container), record.Hostname, [.. record.Networks.Select(network => network.ToStatus())], record.Gateway,
        record.HasOwnResolver);

    /// <summary>Calls the plugins that are owed a <c>DEL</c>, and removes the namespace after the last.</summary>
    public async Task<(bool IsDone, string? Failure)> Leave(ContainerId container, NetworkRecord record, bool insists)
    {
        string? failure = null;
        var path = NetworkNamespace.Exists(store.NamespaceOf(container)) ? store.NamespaceOf(container) : null;
        var searchPath = cni.SearchPathOf(record);
        foreach (var network in Enumerable.Reverse(record.Networks))
            failure = await cni.Delete(new(container.Value, path, network.Interface, searchPath), network, insists) ?? failure;
        var isDone = record.Networks.TrueForAll(network => network.Plugins.Count == 0);
        if (isDone) store.Remove(container);
        return (isDone, failure);
    }

    private JsonObject? DefaultDns(string mode, ImmutableArray<NetworkInfo> requests)
    {
        var entries = Array.FindAll(flags.Get(NetworkFlags.DefaultDns) ?? [], entry => entry.Mode == mode);
        var chosen = requests.Select(request => request.Name).Append(null)
            .Select(name => Array.Find(entries, entry => entry.Network == name)).FirstOrDefault(entry => entry is not null);
        return chosen is null ? null : JsonObject.Create(chosen.Dns);
    }

    private static NetworkGateway? GatewayOf(List<JoinedNetwork> networks)
    {
        var own = MachineNetwork.Addresses();
        return networks.SelectMany(network => CniResult.Addresses(network.Result))
            .Where(address => address is { IsVersion4: true, Gateway: { } gateway } && own.Contains(gateway))
            .Select(address => new NetworkGateway($"{address.Gateway}", $"{address.Subnet}")).FirstOrDefault();
    }
}
