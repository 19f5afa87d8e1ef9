using System.Net;
using System.Net.NetworkInformation;
using System.Text.Json.Nodes;
using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.Flags;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Networks;

/// <summary>The network <c>mesos-bridge</c>, unless a file defines it. Nothing changes on the machine until a container joins it.</summary>
internal sealed class BuiltInBridge(FlagValues flags, Iptables iptables)
{
    public const string Device = "mesos0";

    private const int UsualMtu = 1500;

    private readonly SharedCheck _rules = new(() => AddMissingRules(iptables, $"{flags.Get(NetworkFlags.BridgeSubnet)}"));

    /// <summary>A file may define another network of the same name.</summary>
    public bool Serves(JoinedNetwork network) => network.Plugins is [var first, ..]
        && $"{first["name"]}" == ContainerNetworks.Bridge && $"{first["bridge"]}" == Device
        && $"{first["ipam"]?["dataDir"]}" == LeaseDirectory;

    /// <exception cref="ContainerizerException">The machine cannot have the bridge.</exception>
    public async Task<CniNetwork> Open(bool mapsPorts)
    {
        var (subnet, cards) = (flags.Get(NetworkFlags.BridgeSubnet), NetworkInterface.GetAllNetworkInterfaces());
        foreach (var card in cards.Where(card => card.Name != Device))
        {
            if (card.GetIPProperties().UnicastAddresses.Any(one => subnet.Contains(one.Address)))
                throw new ContainerizerException($"--network_bridge_subnet={subnet} overlaps the device {card.Name}; choose another");
        }

        var plugins = new JsonArray(new JsonObject
        {
            ["type"] = "bridge",
            ["bridge"] = Device,
            ["isDefaultGateway"] = true,
            ["forceAddress"] = true,
            ["hairpinMode"] = true,
            ["mtu"] = MtuOf(cards),
            ["ipam"] = new JsonObject { ["type"] = "host-local", ["subnet"] = $"{subnet}", ["dataDir"] = LeaseDirectory },
        });
        if (mapsPorts)
        {
            var capabilities = new JsonObject { ["portMappings"] = true };
            plugins.Add((JsonNode)new JsonObject { ["type"] = CniNetwork.PortMap, ["capabilities"] = capabilities });
        }
        CniPluginClient.Locate("bridge", flags.Get(NetworkFlags.PluginsDir));
        await EnsureRules();
        return CniNetwork.Parse(new JsonObject { ["name"] = ContainerNetworks.Bridge, ["cniVersion"] = "0.4.0", ["plugins"] = plugins });
    }

    /// <summary>A reload of the firewall removes the rules, so no check counts for long.</summary>
    public Task EnsureRules() => _rules.Run();

    /// <summary>A plugin that was killed between creating a lease and writing its owner leaves one that no <c>DEL</c> finds.</summary>
    public void RemoveOwnerlessLeases()
    {
        var leases = new DirectoryInfo(Path.Combine(LeaseDirectory, ContainerNetworks.Bridge));
        if (!leases.Exists) return;
        try
        {
            using var pluginsLock = new FileStream(Path.Combine(leases.FullName, "lock"), FileMode.Open, FileAccess.Read, FileShare.None);
            foreach (var lease in leases.GetFiles().Where(file => file.Length == 0 && IPAddress.IsValid(file.Name))) lease.Delete();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // Another agent's plugin holds the lock. The next start tries again.
        }
    }

    private string LeaseDirectory => Path.GetFullPath(flags.Get(NetworkFlags.BridgeLeaseDir));

    // Some clouds have a smaller MTU, and drop larger packets silently.
    private static int MtuOf(NetworkInterface[] cards) => cards.Select(card => card.GetIPProperties())
        .Where(card => card.GatewayAddresses.Count > 0).Select(card => card.GetIPv4Properties().Mtu).Where(mtu => mtu > 0)
        .Append(UsualMtu).Min();

    // These serve all containers, so unlike the rules of ipMasq they cannot leak with one.
    private static async Task AddMissingRules(Iptables iptables, string subnet)
    {
        await iptables.Ensure("nat", "-A", $"POSTROUTING -s {subnet} ! -o {Device} -j MASQUERADE");

        // Docker sets the policy of FORWARD to DROP.
        await iptables.Ensure("filter", "-A", $"FORWARD -i {Device} -j ACCEPT");
        await iptables.Ensure("filter", "-A", $"FORWARD -o {Device} -m conntrack --ctstate RELATED,ESTABLISHED,DNAT -j ACCEPT");
    }
}
