using System.Net;
using System.Net.Sockets;

namespace MesosOrleans.Tests.Support.Networks;

/// <summary>A second address for servers. It passes each connection to the next one in turn, and can fail on purpose.</summary>
public sealed class TcpRelay : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly TaskCompletionSource _cut = new();
    private volatile IPEndPoint[] _servers = [];
    private Generation _open = new();
    private int _accepted;

    public TcpRelay(params string[] servers)
    {
        PointAt(servers);
        _listener.Start();
        Address = _listener.LocalEndpoint.ToString()!;
        _ = Accept();
    }

    public string Address { get; }

    /// <summary>A later connection ends once its server has sent this many bytes.</summary>
    public long MaxAnswerBytes { get; set; } = long.MaxValue;

    /// <summary>Chooses the servers of later connections.</summary>
    public void PointAt(params string[] servers) => _servers = [.. servers.Select(IPEndPoint.Parse)];

    /// <summary>Breaks all connections, also later ones. The port stays taken, so that no other test's server can get it.</summary>
    public void Cut() => _cut.TrySetResult();

    /// <summary>Breaks the connections that are open now.</summary>
    public void BreakOpen() => Interlocked.Exchange(ref _open, new()).Broken.SetResult();

    /// <summary>Drops all further bytes of the connections that are open now, and tells neither end.</summary>
    public void SilenceOpen() => Interlocked.Exchange(ref _open, new()).IsSilent = true;

    public void Dispose()
    {
        Cut();
        _listener.Dispose();
    }

    private static async Task Copy(NetworkStream from, NetworkStream to, Generation generation, long allowed)
    {
        var buffer = new byte[64 << 10];
        for (var count = await from.ReadAsync(buffer); count > 0; count = await from.ReadAsync(buffer))
        {
            if (!generation.IsSilent)
            {
                await to.WriteAsync(buffer.AsMemory(0, (int)Math.Min(count, allowed)));
            }

            allowed -= count;
            if (allowed <= 0) return;
        }
    }

    private async Task Accept()
    {
        while (true)
        {
            var accepted = await _listener.AcceptTcpClientAsync();
            var servers = _servers;
            _accepted++;
            _ = Relay(accepted, servers[_accepted % servers.Length], Volatile.Read(ref _open));
        }
    }

    private async Task Relay(TcpClient accepted, IPEndPoint server, Generation generation)
    {
        using TcpClient near = accepted, far = new();
        if (_cut.Task.IsCompleted) return;
        await far.ConnectAsync(server);
        var up = Copy(near.GetStream(), far.GetStream(), generation, long.MaxValue);
        var down = Copy(far.GetStream(), near.GetStream(), generation, MaxAnswerBytes);
        await Task.WhenAny(up, down, _cut.Task, generation.Broken.Task);
    }

    private sealed class Generation
    {
        public TaskCompletionSource Broken { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public bool IsSilent { get; set; }
    }
}
