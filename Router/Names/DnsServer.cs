using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;

namespace MesosOrleans.Router.Names;

/// <summary>Serves the zone on one address over UDP and TCP. Other domains go to the forwarders that a client may use.</summary>
internal sealed class DnsServer : IDisposable
{
    private const int MaxOpen = 256, MaxDatagram = 4096;

    private static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(10), ForwardTimeout = TimeSpan.FromSeconds(2);

    private readonly DnsZone _zone;
    private readonly Func<IPAddress, IPEndPoint[]> _forwardersOf;
    private readonly Socket _udp;
    private readonly Listener _tcp;
    private int _forwarding;

    public DnsServer(IPEndPoint address, DnsZone zone, Func<IPAddress, IPEndPoint[]> forwardersOf)
    {
        (_zone, _forwardersOf, _udp) = (zone, forwardersOf, Sockets.Bind(address, SocketType.Dgram));
        try
        {
            _tcp = new(address, ServeTcp, MaxOpen);
        }
        catch
        {
            _udp.Dispose();
            throw;
        }

        _ = ServeUdp(address);
    }

    public void Dispose()
    {
        _udp.Dispose();
        _tcp.Dispose();
    }

    private static async Task<byte[]> ReadFrame(NetworkStream stream, CancellationToken cancel)
    {
        var length = new byte[2];
        await stream.ReadExactlyAsync(length, cancel);
        var message = new byte[BinaryPrimitives.ReadUInt16BigEndian(length)];
        await stream.ReadExactlyAsync(message, cancel);
        return message;
    }

    private static byte[] Frame(byte[] message) => [(byte)(message.Length >> 8), (byte)message.Length, .. message];

    private static async Task<byte[]?> Ask(IPEndPoint server, byte[] query, bool isTcp)
    {
        try
        {
            using var timeout = new CancellationTokenSource(ForwardTimeout);
            using var socket = new Socket(server.AddressFamily, isTcp ? SocketType.Stream : SocketType.Dgram, ProtocolType.Unspecified);
            await socket.ConnectAsync(server, timeout.Token);
            await socket.SendAsync(isTcp ? Frame(query) : query, timeout.Token);
            var buffer = new byte[MaxDatagram];
            return isTcp ? await ReadFrame(new(socket), timeout.Token) : buffer[..await socket.ReceiveAsync(buffer, timeout.Token)];
        }
        catch (Exception e) when (Sockets.IsBroken(e))
        {
            return null;
        }
    }

    private async Task ServeUdp(IPEndPoint own)
    {
        for (var buffer = new byte[MaxDatagram]; !_udp.SafeHandle.IsClosed;)
        {
            try
            {
                var received = await _udp.ReceiveFromAsync(buffer, own);

                // A large answer takes milliseconds, which would hold up the connections of this polling thread.
                await Task.Yield();
                _ = Reply(buffer[..received.ReceivedBytes], (IPEndPoint)received.RemoteEndPoint);
            }
            catch (Exception e) when (Sockets.IsBroken(e))
            {
                // The socket was closed, or one datagram was lost.
            }
        }

        async Task Reply(byte[] query, IPEndPoint client)
        {
            if (await Answer(query, client, isTcp: false) is { } answer) await _udp.SendToAsync(answer, client);
        }
    }

    private async Task ServeTcp(Socket client)
    {
        await using var stream = new NetworkStream(client);
        while (true)
        {
            using var timeout = new CancellationTokenSource(IdleTimeout);
            var query = await ReadFrame(stream, timeout.Token);
            await Task.Yield();
            if (query.Length > MaxDatagram || await Answer(query, (IPEndPoint)client.RemoteEndPoint!, isTcp: true) is not { } answer)
                return;
            await stream.WriteAsync(Frame(answer), timeout.Token);
        }
    }

    private async Task<byte[]?> Answer(byte[] query, IPEndPoint client, bool isTcp)
    {
        var forwarders = _forwardersOf(client.Address);
        var reply = DnsResponder.Answer(query, _zone, isTcp, forwards: forwarders.Length > 0);
        if (reply is not { IsForeign: true }) return reply?.Message;

        // The bound also ends a loop between two servers that forward to each other.
        byte[]? answer = null;
        foreach (var server in Interlocked.Increment(ref _forwarding) <= MaxOpen ? forwarders : [])
            answer ??= await Ask(server, query, isTcp);
        Interlocked.Decrement(ref _forwarding);
        return answer ?? reply.Value.Message;
    }
}
