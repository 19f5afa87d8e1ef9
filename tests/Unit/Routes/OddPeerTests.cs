using System.Net;
using System.Net.Sockets;
using System.Text;
using MesosOrleans.Bench.Routes;
using MesosOrleans.Routing;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Unit.Routes;

/// <summary>Clients and copies that could confuse one exchange with the next, or use up what all services share.</summary>
public sealed class OddPeerTests(SharedRouter router) : IClassFixture<SharedRouter>, IDisposable
{
    private const byte HeadersFrame = 1, SettingsFrame = 4, EndOfHeaders = 4;

    private readonly RawServer _copy = RawServer.Echo();

    public void Dispose() => _copy.Dispose();

    [Fact]
    public async Task Only_HEAD_in_capitals_has_an_answer_without_a_body()
    {
        var port = await router.Publish(SharedRouter.Route(RouteProtocol.Http), _copy.Port);

        var (_, seen) = await Wire.Ask(port, "head / HTTP/1.1\r\nHost: a\r\n\r\n");

        Assert.StartsWith("head / HTTP/1.1\n", seen, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("HTTP/1.1 102 Processing\r\n\r\n", 1000, "", null), InlineData("HTTP/1.1 102 Processing\r\n\r\n", 1001, "", "bad_answer")]
    [InlineData("", 2047, "X: y\r\n", null), InlineData("", 2048, "X: y\r\n", "large_headers")]
    public async Task A_copy_cannot_send_interim_answers_or_headers_without_end(string interim, int count, string header, string? cause)
    {
        var interims = string.Concat(Enumerable.Repeat(interim, count));
        var headers = string.Concat(Enumerable.Repeat(header, count));
        using var copy = new RawServer(async stream =>
        {
            var wire = new Wire(stream);
            await wire.ReadHead();
            await wire.Write($"{interims}HTTP/1.1 200 OK\r\n{headers}Content-Length: 2\r\n\r\nok");
        });
        var port = await router.Publish(SharedRouter.Route(RouteProtocol.Http), copy.Port);

        var (_, body) = await Wire.Ask(port, Wire.Get("/"));

        Assert.EndsWith(cause is null ? "ok" : $"({cause})\n", body, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_client_that_ends_within_the_start_of_the_HTTP2_preface_is_let_go()
    {
        var port = await router.Publish(SharedRouter.Route(RouteProtocol.Http), _copy.Port);
        await using var stream = await SharedRouter.Connect(port);

        await new Wire(stream).Write("PR");
        stream.Socket.Shutdown(SocketShutdown.Send);

        // A connection that the router gives up with its bytes unread would be reset.
        var answer = await new Wire(stream).ReadHead();
        Assert.True(answer is null || answer.StartLine.Contains(" 400 ", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_WebSocket_request_over_HTTP2_cannot_announce_a_body_that_the_copy_would_wait_for()
    {
        var port = await router.Publish(SharedRouter.Route(RouteProtocol.Http), _copy.Port);
        await using var stream = await SharedRouter.Connect(port);
        byte[] fields =
        [
            .. Literal(":method", "CONNECT"), .. Literal(":protocol", "websocket"), .. Literal(":scheme", "http"),
            .. Literal(":path", "/"), .. Literal(":authority", "a"), .. Literal("content-length", "40"),
        ];

        await stream.WriteAsync("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8.ToArray());
        await stream.WriteAsync(Frame(SettingsFrame, flags: 0, stream: 0, []));
        await stream.WriteAsync(Frame(HeadersFrame, EndOfHeaders, stream: 1, fields));

        Assert.EndsWith("The request has a Content-Length and no body.", await ReadUntil(stream, "no body."), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Strangers_cannot_shut_a_load_balancer_out_of_the_health_port()
    {
        const string Balancer = "127.0.0.9";
        var port = FreePorts.Next();
        await router.Apply(router.Settings with { HealthPort = port, TrustedProxies = [$"{Balancer}/32"] });
        List<NetworkStream> strangers = [];
        try
        {
            await Eventually.Holds("a stranger is turned away", async () =>
            {
                for (var i = 0; i < 256; i++) strangers.Add(await SharedRouter.Connect(port));
                return await Record.ExceptionAsync(() => Wire.Ask(port, Wire.Get("/"))) is IOException;
            });

            var (answer, _) = await Wire.Ask(port, Wire.Get("/"), Balancer);

            Assert.Contains($" {(int)HttpStatusCode.OK} ", answer.StartLine, StringComparison.Ordinal);
        }
        finally
        {
            strangers.ForEach(stranger => stranger.Dispose());
        }
    }

    [Fact]
    public async Task A_client_that_fills_a_port_is_logged_and_leaves_room_for_the_others()
    {
        var route = SharedRouter.Route(RouteProtocol.Http);
        await router.Apply(router.Settings with { MaxConnections = 2 }, BenchRouter.Service("/full", [_copy.Port], route));
        List<NetworkStream> idle = [];
        try
        {
            await Eventually.Holds("the port is full", async () =>
            {
                idle.Add(await SharedRouter.Connect(route.Port, "127.0.0.66"));
                return router.Output.Contains($"port {route.Port} has all the connections", StringComparison.Ordinal);
            });

            var (answer, _) = await Wire.Ask(route.Port, Wire.Get("/"));

            Assert.Contains(" 200 ", answer.StartLine, StringComparison.Ordinal);
            Assert.Contains("a new one of 127.0.0.66", router.Output, StringComparison.Ordinal);
        }
        finally
        {
            idle.ForEach(connection => connection.Dispose());
        }
    }

    [Fact]
    public async Task Finished_UDP_exchanges_give_way_to_new_ones_and_take_no_room_from_HTTP_or_from_a_conversation()
    {
        using var copy = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
        var udp = SharedRouter.Route(RouteProtocol.Udp);
        var http = SharedRouter.Route(RouteProtocol.Http);
        TaskPort[] ports = [new("", "udp", ((IPEndPoint)copy.Client.LocalEndPoint!).Port, true), new("", "tcp", _copy.Port, true)];
        var row = new RouteEntry("/both", [new("", "", "t", "a", "127.0.0.1", null, 0, ports)], [], [udp, http], []);
        var settings = router.Settings with { MaxConnections = 2 };
        await router.Apply(settings, row);
        using var talker = new UdpClient("127.0.0.1", udp.Port);
        using var first = new UdpClient("127.0.0.1", udp.Port);
        using var second = new UdpClient("127.0.0.1", udp.Port);
        HashSet<IPEndPoint> talkersSources = [await Relay(talker), await Relay(talker), await Relay(talker)];
        await Relay(first);

        var (answer, _) = await Wire.Ask(http.Port, Wire.Get("/"));
        await Eventually.Holds("a quiet session has given way", async () =>
        {
            talkersSources.Add(await Relay(talker));
            await second.SendAsync(new byte[2]);
            await talker.SendAsync(new byte[1]);
            return (await copy.ReceiveAsync().WaitAsync(TimeSpan.FromMinutes(1))).Buffer.Length == 2;
        });

        Assert.Contains(" 200 ", answer.StartLine, StringComparison.Ordinal);
        Assert.Single(talkersSources);

        async Task<IPEndPoint> Relay(UdpClient client)
        {
            await client.SendAsync(new byte[1]);
            return (await copy.ReceiveAsync().WaitAsync(TimeSpan.FromMinutes(1))).RemoteEndPoint;
        }
    }

    /// <summary>A header in HPACK, without indexing or compression.</summary>
    private static byte[] Literal(string name, string value) =>
        [0, (byte)name.Length, .. Encoding.ASCII.GetBytes(name), (byte)value.Length, .. Encoding.ASCII.GetBytes(value)];

    private static byte[] Frame(byte type, byte flags, byte stream, byte[] payload) =>
        [0, 0, (byte)payload.Length, type, flags, 0, 0, 0, stream, .. payload];

    private static async Task<string> ReadUntil(Stream stream, string end)
    {
        var text = "";
        var one = new byte[1];
        while (!text.EndsWith(end, StringComparison.Ordinal))
        {
            await stream.ReadExactlyAsync(one).AsTask().WaitAsync(TimeSpan.FromMinutes(1));
            text += (char)one[0];
        }

        return text;
    }
}
