using System.Net;
using System.Net.NetworkInformation;
using System.Text;
using MesosOrleans.Linux;

namespace MesosOrleans.AgentHost.Networks;

/// <summary>Reads the machine's addresses and devices anew at each call, because other programs change them.</summary>
internal static class MachineNetwork
{
    private const ushort GetLink = 18;
    private const int LinkHeaderBytes = 16, NameAttribute = 3, MasterAttribute = 10;

    public static HashSet<IPAddress> Addresses() =>
        [.. IPGlobalProperties.GetIPGlobalProperties().GetUnicastAddresses().Select(one => one.Address)];

    /// <summary>The devices that belong to a bridge. This does not read <c>/sys</c>, which may show another network namespace.</summary>
    public static HashSet<string> BridgePorts()
    {
        var names = new HashSet<string>();
        using var netlink = new Netlink(Netlink.Routing);
        netlink.Dump(GetLink, new byte[LinkHeaderBytes], link =>
        {
            var attributes = link[LinkHeaderBytes..];
            if (Netlink.Attribute(attributes, MasterAttribute).IsEmpty) return;
            names.Add(Encoding.UTF8.GetString(Netlink.Attribute(attributes, NameAttribute)).TrimEnd('\0'));
        });
        return names;
    }
}
