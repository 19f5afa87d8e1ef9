using System.Net;
using System.Net.Sockets;

namespace MesosOrleans.Tests.EndToEnd;

/// <summary>A second address for a server of a test, which can be taken away while the server runs.</summary>
internal sealed class TcpRelay : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly TaskCompletionSource _cut = new();

    public TcpRelay(string server)
    {
        _listener.Start();
        Address = _listener.LocalEndpoint.ToString()!;
        _ = Accept(IPEndPoint.Parse(server));
    }

    public string Address { get; }

    /// <summary>Breaks all connections. The port stays taken, so that no other test's server can get it.</summary>
    public void Cut() => _cut.TrySetResult();

    public void Dispose()
    {
        Cut();
        _listener.Dispose();
    }

    private async Task Accept(IPEndPoint server)
    {
        while (true) _ = Relay(await _listener.AcceptTcpClientAsync(), server);
    }

    private async Task Relay(TcpClient accepted, IPEndPoint server)
    {
        using TcpClient near = accepted, far = new();
        if (_cut.Task.IsCompleted) return;
        await far.ConnectAsync(server);
        await Task.WhenAny(near.GetStream().CopyToAsync(far.GetStream()), far.GetStream().CopyToAsync(near.GetStream()), _cut.Task);
    }
}
