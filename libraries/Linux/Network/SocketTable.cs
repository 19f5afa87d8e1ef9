using System.Globalization;
using System.Net;

namespace MesosOrleans.Linux;

/// <summary>A socket and the user who created it.</summary>
internal sealed record SocketEntry(uint UserId, string Inode);

/// <summary>Parses the kernel's tables <c>/proc/net/tcp</c> and <c>/proc/net/tcp6</c>.</summary>
internal static class SocketTable
{
    /// <summary>Finds the client's end of a connection. A closed socket does not count: the kernel lists it as root's.</summary>
    public static SocketEntry? Find(IEnumerable<string> lines, IPEndPoint client, IPEndPoint server)
    {
        var (locals, remotes) = (Spellings(client), Spellings(server));
        foreach (var line in lines)
        {
            var words = line.Split(' ', StringSplitOptions.RemoveEmptyEntries);
            if (words is [_, var local, var remote, _, _, _, _, var user, _, not "0" and var inode, ..]
                && locals.Contains(local) && remotes.Contains(remote))
            {
                return new SocketEntry(uint.Parse(user, CultureInfo.InvariantCulture), inode);
            }
        }

        return null;
    }

    // Either end of an IPv4 connection may be an IPv6 socket.
    private static string[] Spellings(IPEndPoint end)
    {
        var address = end.Address.MapToIPv6();
        return [Format(address, end.Port), Format(address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address, end.Port)];
    }

    private static string Format(IPAddress address, int port) =>
        string.Concat(address.GetAddressBytes().Chunk(4).Select(word => $"{BitConverter.ToUInt32(word, 0):X8}")) + $":{port:X4}";
}
