using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using MesosOrleans.Router.Network;

namespace MesosOrleans.Router.Proxy;

/// <summary>Serves the connections to names such as <c>db:5432</c>, at their start and at the far end of a tunnel.</summary>
internal sealed class GroupLinks(RouterContext context)
{
    /// <summary>SOL_IP and SO_ORIGINAL_DST, which returns a <c>sockaddr_in</c>.</summary>
    private const int IpLevel = 0, OriginalDestination = 80, AddressBytes = 16;

    private static readonly TimeSpan HeaderTimeout = TimeSpan.FromSeconds(5);

    /// <summary>The client has connected to a virtual address, and the firewall has sent it here.</summary>
    public Task ServeName(Socket client, ServiceLink[] links)
    {
        var original = OriginalDestinationOf(client);
        var address = original.Address.ToString();
        var link = Array.Find(links, one => one.Address == address);
        if (link is null || context.Table.Find(link.Service) is not { } service)
        {
            return Reset(client);
        }

        return new TcpRelay(context, service, service.BalancerOfNumber(original.Port)).Run(client, ClientConnection.Of(client));
    }

    public async Task ServeTunnel(Socket client, ServiceLink[] links, int port)
    {
        var header = new byte[Tunnel.HeaderBytes];
        using (var timeout = new CancellationTokenSource(HeaderTimeout))
        {
            await using var stream = new NetworkStream(client, ownsSocket: false);
            await stream.ReadExactlyAsync(header, timeout.Token);
        }

        var link = Array.Find(links, one => one.Port == port && one.TaskId is { } task && Tunnel.IsFor(header, task));
        if (link is null || context.Table.Find(link.Service) is not { } service)
        {
            await Reset(client);
            return;
        }

        var balancer = service.BalancerOfTask(link.TaskId!, Tunnel.PortIn(header));
        await new TcpRelay(context, service, balancer).Run(client, ClientConnection.Of(client));
    }

    private static Task Reset(Socket client)
    {
        client.Close(0);
        return Task.CompletedTask;
    }

    private static IPEndPoint OriginalDestinationOf(Socket client)
    {
        Span<byte> address = stackalloc byte[AddressBytes];
        client.GetRawSocketOption(IpLevel, OriginalDestination, address);
        return new(new IPAddress(address[4..8]), BinaryPrimitives.ReadUInt16BigEndian(address[2..]));
    }
}
