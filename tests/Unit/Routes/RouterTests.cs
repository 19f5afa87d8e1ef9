using System.Net;
using System.Net.Sockets;
using System.Net.WebSockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using MesosOrleans.Bench.Routes;
using MesosOrleans.Routing;
using MesosOrleans.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Xunit;

namespace MesosOrleans.Tests.Unit.Routes;

/// <summary>A router process in front of real servers.</summary>
public sealed class RouterTests : IAsyncLifetime
{
    private readonly int _port = FreePorts.Next(), _one = FreePorts.Next(), _two = FreePorts.Next(), _http2 = FreePorts.Next();
    private readonly TaskCompletionSource _arrived = new(), _release = new();
    private readonly HttpClient _client = new(new SocketsHttpHandler { AllowAutoRedirect = false });
    private BenchRouter _router = null!;
    private WebApplication _server = null!;

    public async ValueTask InitializeAsync()
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel =>
        {
            kestrel.Listen(IPAddress.Loopback, _one);
            kestrel.Listen(IPAddress.Loopback, _two);
            kestrel.Listen(IPAddress.Loopback, _http2, listen => listen.Protocols = HttpProtocols.Http2);
        });
        (_server = builder.Build()).UseWebSockets().Run(Echo);
        await _server.StartAsync();
        _router = await BenchRouter.Start();
    }

    public async ValueTask DisposeAsync()
    {
        _client.Dispose();
        await _router.DisposeAsync();
        await _server.DisposeAsync();
    }

    [Fact]
    public async Task The_most_specific_host_and_path_get_the_request_with_true_forwarded_headers()
    {
        await Set(
            Service("/a", [_one], Http("a.test"), Http("*.test")), Service("/b", [_two], Http("a.test", "/api"), Http("b.test", "/api")));

        Assert.Equal($"200 {_one} HTTP/1.1 A.test /apis?q=%20 127.0.0.1 http ", await Get("A.test", "/apis?q=%20"));
        Assert.Matches($"^200 {_two} ", await Get("a.test:80", "/api/x"));
        Assert.Matches($"^200 {_one} ", await Get("c.test"));
        Assert.Matches("^404", await Get("b.test", "/admin"));
        Assert.Matches("^400", await Get("b.test", "/api/..%2Fadmin"));
        Assert.Matches("^404", await Get("other"));

        await _router.Client.Send(new([], [], Retained: []));
        using var late = new TcpClient();
        await Assert.ThrowsAsync<SocketException>(() => late.ConnectAsync(IPAddress.Loopback, _port));
    }

    [Theory, InlineData(RouteProtocol.Tcp), InlineData(RouteProtocol.Http)]
    public async Task A_refused_connection_goes_to_another_copy_with_its_whole_body(RouteProtocol protocol)
    {
        await Set(Service("/a", [FreePorts.Next(), _one], Http() with { Protocol = protocol }));
        var body = new string('x', 1 << 20);
        _client.DefaultRequestHeaders.ConnectionClose = true;
        for (var i = 0; i < 4; i++) Assert.EndsWith(" " + body, await Get("a", body: body), StringComparison.Ordinal);

        Assert.True(Assert.Single((await Set()).Traffic) is { Retries: > 0, Errors: 0 });
    }

    [Fact]
    public async Task A_refused_connection_of_HTTP2_goes_to_another_copy_with_its_body()
    {
        await Set(Service("/a", [FreePorts.Next(), _http2], Http() with { Protocol = RouteProtocol.Http2 }));

        for (var i = 0; i < 4; i++) Assert.Matches("^200 .* body$", await Get("a", body: "body"));

        Assert.True(Assert.Single((await Set()).Traffic) is { Retries: > 0, Errors: 0 });
    }

    [Theory, InlineData("", "502"), InlineData("HTTP/1.0 200 OK\r\nContent-Length: 0\r\n\r\n", "200")]
    public async Task A_request_that_reached_a_copy_is_never_sent_again(string answer, string status)
    {
        using var server = new TcpListener(IPAddress.Loopback, 0);
        server.Start();
        var received = 0;
        _ = Task.Run(async () =>
        {
            while (true) _ = Serve(await server.AcceptSocketAsync());
        });
        await Set(Service("/a", [((IPEndPoint)server.LocalEndpoint).Port], Http()));

        for (var i = 0; i < 5; i++) Assert.StartsWith(status + " ", await Get("a"), StringComparison.Ordinal);
        Assert.Equal(5, received);

        async Task Serve(Socket socket)
        {
            await socket.ReceiveAsync(new byte[4096]);
            Interlocked.Increment(ref received);

            // A server of HTTP/1.0 may close late, but it answers no second request.
            if (await socket.SendAsync(Encoding.ASCII.GetBytes(answer)) > 0) await socket.ReceiveAsync(new byte[4096]);
            socket.Shutdown(SocketShutdown.Both);
            socket.Dispose();
        }
    }

    [Fact]
    public async Task One_port_serves_TLS_HTTP2_and_WebSockets()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = new CertificateRequest("CN=a.test", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.MaxValue);
        var tls = new RouteCertificate("s", 1, $"{certificate.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}");
        await Set(Service("/a", [_one], Http("a.test") with { Tls = tls }, Http()),
            Service("/b", [_http2], Http("b.test") with { Protocol = RouteProtocol.Http2 }));
        using var modern =
            new HttpClient(
                new SocketsHttpHandler
                {
                    SslOptions =
                    { RemoteCertificateValidationCallback = (_, shown, _, _) => certificate.Equals(shown) }
                });
        (modern.DefaultRequestVersion, modern.DefaultVersionPolicy) = (HttpVersion.Version20, HttpVersionPolicy.RequestVersionExact);

        modern.DefaultRequestHeaders.Host = "a.test";
        Assert.Equal($"{_one} HTTP/1.1 a.test / 127.0.0.1 https ", await modern.GetStringAsync($"https://127.0.0.1:{_port}/"));
        Assert.Matches("^308", await Get("a.test"));
        modern.DefaultRequestHeaders.Host = "b.test";
        Assert.Matches($"^{_http2} HTTP/2 ", await modern.GetStringAsync($"http://127.0.0.1:{_port}/"));
        await Assert.ThrowsAsync<HttpRequestException>(() => modern.GetStringAsync($"https://127.0.0.1:{_port}/"));

        using var socket = new ClientWebSocket();
        await socket.ConnectAsync(new($"ws://127.0.0.1:{_port}/"), default);
        await socket.SendAsync("ping"u8.ToArray(), WebSocketMessageType.Text, true, default);
        Assert.Equal(4, (await socket.ReceiveAsync(new byte[9], default)).Count);
    }

    [Fact]
    public async Task A_service_at_its_bound_does_not_hold_up_another()
    {
        var settings = BenchRouter.Settings with { MaxConnections = 1 };
        await _router.Client.Send(new([Service("/a", [_one], Http("a")), Service("/b", [_one], Http("b"))], [], null, settings));
        var held = Get("a", "/hold");
        await _arrived.Task;

        Assert.Matches("^503 .*too many", await Get("a"));
        Assert.Matches("^200", await Get("b"));
        _release.SetResult();
        Assert.Matches("^200", await held);
    }

    [Fact]
    public async Task A_taken_or_reserved_port_is_reported_and_tried_again()
    {
        using var other = new TcpListener(IPAddress.Loopback, _port);
        other.Start();
        Assert.Matches("already in use", Assert.Single((await Set(Service("/a", [_one], Http()))).Problems).Message);
        other.Stop();
        var reserving = await _router.Client.Send(new([], [], null, BenchRouter.Settings with { ReservedPorts = [new(_port, _port)] }));
        Assert.Matches("is kept for the agent", Assert.Single(reserving.Problems).Message);

        await Eventually.Holds("the port is bound", async () => (await Set()).Problems is []);
        Assert.Matches("^200", await Get("a"));
    }

    private static RouteEntry Service(string id, int[] ports, params PublishedRoute[] routes) => BenchRouter.Service(id, ports, routes);

    private PublishedRoute Http(string host = "", string path = "/") => new(_port, RouteProtocol.Http, host, path, "");

    private Task<RouterStatus> Set(params RouteEntry[] rows) => _router.Client.Send(new(rows, [], null, BenchRouter.Settings));

    private async Task<string> Get(string host, string path = "/", string? body = null)
    {
        using var request = new HttpRequestMessage(body is null ? HttpMethod.Get : HttpMethod.Post, $"http://127.0.0.1:{_port}{path}");
        (request.Headers.Host, request.Content) = (host, body is null ? null : new StringContent(body));
        request.Headers.Add("X-Forwarded-For", "192.0.2.1");
        using var answer = await _client.SendAsync(request);
        return $"{(int)answer.StatusCode} {await answer.Content.ReadAsStringAsync()}";
    }

    private async Task Echo(HttpContext http)
    {
        var (request, buffer) = (http.Request, new byte[9]);
        if (http.WebSockets.IsWebSocketRequest)
        {
            using var socket = await http.WebSockets.AcceptWebSocketAsync();
            await socket.SendAsync(buffer[..(await socket.ReceiveAsync(buffer, default)).Count], WebSocketMessageType.Text, true, default);
            await socket.ReceiveAsync(buffer, default);
            return;
        }

        if (request.Path == "/hold" && _arrived.TrySetResult()) await _release.Task;
        await http.Response.WriteAsync($"{http.Connection.LocalPort} {request.Protocol} {request.Host} {request.Path}{request.QueryString} "
            + $"{request.Headers["X-Forwarded-For"]} {request.Headers["X-Forwarded-Proto"]} "
            + await new StreamReader(request.Body).ReadToEndAsync());
    }
}
