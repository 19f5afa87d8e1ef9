using System.Net;
using System.Net.Sockets;
using MesosOrleans.Router.Network;

namespace MesosOrleans.Router.Names;

/// <summary>Serves the zone on one address over UDP and TCP. Other domains go to the forwarders that a client may use.</summary>
internal sealed class DnsServer : IDisposable
{
    private const int MaxOpen = 256, MaxDatagram = 4096;

    private static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(10);

    private readonly DnsZone _zone;
    private readonly Func<IPAddress, DnsForwarders?> _forwardersOf;
    private readonly Socket _udp;
    private readonly Listener _tcp;
    private int _forwarding;

    public DnsServer(IPEndPoint address, DnsZone zone, Func<IPAddress, DnsForwarders?> forwardersOf)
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
            var query = await DnsFrames.Read(stream, timeout.Token);
            await Task.Yield();
            if (query.Length > MaxDatagram || await Answer(query, (IPEndPoint)client.RemoteEndPoint!, isTcp: true) is not { } answer)
                return;
            await stream.WriteAsync(DnsFrames.Of(answer), timeout.Token);
        }
    }

    private async Task<byte[]?> Answer(byte[] query, IPEndPoint client, bool isTcp)
    {
        var forwarders = _forwardersOf(client.Address);
        var reply = DnsResponder.Answer(query, _zone, isTcp, forwards: forwarders is not null);
        if (reply is not { IsForeign: true }) return reply?.Message;

        // The bound also ends a loop between two servers that forward to each other.
        var hasRoom = Interlocked.Increment(ref _forwarding) <= MaxOpen;
        var answer = hasRoom && forwarders is not null ? await forwarders.Ask(query, isTcp) : null;
        Interlocked.Decrement(ref _forwarding);
        return answer ?? reply.Value.Message;
    }
}
