using System.IO.Enumeration;
using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;

namespace MesosOrleans.AgentHost.Routes;

/// <summary>The interfaces through which containers with a network of their own reach this machine.</summary>
/// <param name="Gateway">The first bridge's address. Containers on the other bridges reach it too.</param>
/// <param name="Networks">The subnets of all bridges.</param>
internal sealed record ContainerBridges(string? Gateway, string[] Networks)
{
    public static ContainerBridges Find(string patterns)
    {
        var interfaces = NetworkInterface.GetAllNetworkInterfaces();
        var addresses = patterns.Split(',', StringSplitOptions.TrimEntries)
            .SelectMany(pattern => interfaces.Where(one => FileSystemName.MatchesSimpleExpression(pattern, one.Name)))
            .SelectMany(bridge => bridge.GetIPProperties().UnicastAddresses)
            .Where(one => one.Address.AddressFamily == AddressFamily.InterNetwork).ToList();
        return new(addresses.FirstOrDefault()?.Address.ToString(), [.. addresses.Select(SubnetOf)]);
    }

    private static string SubnetOf(UnicastIPAddressInformation one)
    {
        var masked = one.Address.GetAddressBytes().Zip(one.IPv4Mask.GetAddressBytes(), (part, mask) => (byte)(part & mask));
        return $"{new IPAddress([.. masked])}/{one.PrefixLength}";
    }
}
