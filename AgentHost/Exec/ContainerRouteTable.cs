using System.Globalization;
using System.Net;
using System.Net.Sockets;

namespace MesosOrleans.AgentHost.Exec;

/// <summary>Reads a container's IPv4 routes, in the form of <c>/proc/net/route</c>.</summary>
internal static class ContainerRouteTable
{
    private const int DestinationColumn = 1, GatewayColumn = 2, MaskColumn = 7;

    /// <summary>Whether the device that has this address routes through one of the machine's addresses.</summary>
    public static bool LeadsThrough(string table, IPAddress address, IReadOnlySet<IPAddress> machine)
    {
        if (address.AddressFamily != AddressFamily.InterNetwork) return false;
        var own = BitConverter.ToUInt32(address.GetAddressBytes());
        var routes = table.Split('\n', StringSplitOptions.RemoveEmptyEntries).Skip(1).Select(Parse).ToList();
        var devices = routes.Where(route => route.Mask != 0 && (own & route.Mask) == route.Destination).Select(route => route.Device);
        return routes.Where(route => machine.Contains(route.Gateway)).Select(route => route.Device).Intersect(devices).Any();
    }

    private static Route Parse(string line)
    {
        var columns = line.Split('\t');
        return new(columns[0], Number(DestinationColumn), Number(MaskColumn), new(BitConverter.GetBytes(Number(GatewayColumn))));

        uint Number(int column) => uint.Parse(columns[column], NumberStyles.HexNumber, CultureInfo.InvariantCulture);
    }

    private sealed record Route(string Device, uint Destination, uint Mask, IPAddress Gateway);
}
