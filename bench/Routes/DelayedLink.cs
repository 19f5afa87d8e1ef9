using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;

namespace MesosOrleans.Bench.Routes;

/// <summary>A TCP relay on loopback that delays each direction by half a round trip, and limits no bandwidth.</summary>
internal sealed class DelayedLink : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly TimeSpan _delay;

    public DelayedLink(int target, TimeSpan roundTrip)
    {
        _delay = roundTrip / 2;
        _listener.Start();
        _ = Accept(target);
    }

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    public void Dispose() => _listener.Dispose();

    private async Task Accept(int target)
    {
        while (true) _ = Join(await _listener.AcceptTcpClientAsync(), target);
    }

    private async Task Join(TcpClient accepted, int target)
    {
        using var client = accepted;
        using var server = new TcpClient { NoDelay = true };
        client.NoDelay = true;
        await server.ConnectAsync(IPAddress.Loopback, target);
        await Task.WhenAny(Copy(client.GetStream(), server.GetStream()), Copy(server.GetStream(), client.GetStream()));
    }

    private async Task Copy(NetworkStream from, NetworkStream to)
    {
        var underWay = Channel.CreateUnbounded<(long SentAt, byte[] Bytes)>();
        var delivering = Deliver(underWay.Reader, to);
        var buffer = new byte[256 << 10];
        while (await from.ReadAsync(buffer) is > 0 and var count) underWay.Writer.TryWrite((Stopwatch.GetTimestamp(), buffer[..count]));
        underWay.Writer.Complete();
        await delivering;
    }

    private async Task Deliver(ChannelReader<(long SentAt, byte[] Bytes)> underWay, NetworkStream to)
    {
        await foreach (var (sentAt, bytes) in underWay.ReadAllAsync())
        {
            var left = _delay - Stopwatch.GetElapsedTime(sentAt);
            if (left > TimeSpan.Zero) await Task.Delay(left);
            await to.WriteAsync(bytes);
        }
    }
}
