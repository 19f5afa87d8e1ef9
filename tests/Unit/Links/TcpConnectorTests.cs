using System.Net;
using System.Net.Sockets;
using MesosOrleans.Links;
using MesosOrleans.Tests.Support;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MesosOrleans.Tests.Unit.Links;

public sealed class TcpConnectorTests : IDisposable
{
    private readonly FakeTimeProvider _time = new();
    private readonly Socket _listener = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);

    public TcpConnectorTests()
    {
        _listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        _listener.Listen(backlog: 0);
    }

    private int Port => ((IPEndPoint)_listener.LocalEndPoint!).Port;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _listener.Dispose();

    [Fact]
    public async Task A_link_to_a_machine_that_drops_packets_fails_at_the_connect_timeout()
    {
        // Linux drops the packets for a listener whose queue is full.
        using var first = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await first.ConnectAsync(IPAddress.Loopback, Port, Cancel);
        await Eventually.Holds("the queue is full", () => _listener.Poll(0, SelectMode.SelectRead));

        var attempt = LinkConnector.Connect(new Uri($"http://127.0.0.1:{Port}"), tls: null, _time, Cancel);
        await Eventually.Holds("the attempt has ended", () =>
        {
            _time.Advance(TcpConnector.Timeout);
            return attempt.IsCompleted;
        });

        var problem = await Assert.ThrowsAsync<HttpRequestException>(() => attempt);
        Assert.Equal(SocketError.TimedOut, Assert.IsType<SocketException>(problem.InnerException).SocketErrorCode);
    }

    [Fact]
    public async Task A_connection_to_a_name_outlasts_the_connect_timeout()
    {
        await using var stream = await TcpConnector.Connect(new DnsEndPoint("localhost", Port), _time, Cancel);
        using var accepted = await _listener.AcceptAsync(Cancel);

        _time.Advance(TcpConnector.Timeout * 2);
        await stream.WriteAsync(new byte[] { 7 }, Cancel);

        var received = new byte[1];
        await accepted.ReceiveAsync(received, Cancel);
        Assert.Equal([7], received);
    }
}
