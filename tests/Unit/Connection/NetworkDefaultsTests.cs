using System.Diagnostics;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using MesosOrleans.Connection;
using MesosOrleans.Storage;
using MesosOrleans.Tests.Support;
using MesosOrleans.Web;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Xunit;

namespace MesosOrleans.Tests.Unit.Connection;

/// <summary>What the product's TLS settings and HTTP clients do not do, over real connections.</summary>
public sealed class NetworkDefaultsTests : IDisposable
{
    private readonly ForeignCertificate _foreign = new(), _ours = new();
    private readonly TemporaryFolder _folder = new();
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly TlsIdentity _tls;

    public NetworkDefaultsTests()
    {
        _listener.Start();
        _tls = TlsIdentity.Load(_folder.File("own.pem", _ours.Pem), $"{_folder.Path}/own.pem", _folder.File("ca.pem", _ours.AuthorityPem));
    }

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    public void Dispose()
    {
        _listener.Dispose();
        _tls.Dispose();
        _foreign.Dispose();
        _ours.Dispose();
        _folder.Dispose();
    }

    [Theory]
    [InlineData("as .NET makes it", true)]
    [InlineData("cluster", false), InlineData("command", false), InlineData("check", false), InlineData("download", false)]
    [InlineData("SDK", false)]
    public async Task No_HTTP_client_of_the_product_downloads_anything_for_a_servers_certificate(string kind, bool downloads)
    {
        using var http = new HttpClient(kind switch
        {
            "cluster" => HttpClients.Direct(_tls.ToSilo()),
            "command" => HttpClients.ForCommands(null),
            "check" => HttpClients.ForChecks(),
            "download" => HttpClients.ForDownloads(Timeout.InfiniteTimeSpan),
            "SDK" => _tls.Handler(),
            _ => new SocketsHttpHandler(),
        });
        var serving = ShowForeignCertificate();

        await Assert.ThrowsAsync<HttpRequestException>(() => http.GetAsync(new Uri($"https://127.0.0.1:{Port}"), Cancel));

        await serving;
        Assert.Equal(downloads, _foreign.Downloads.Count > 0);
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task Orleans_and_libprocess_refuse_a_foreign_server_and_download_nothing(bool isOrleans)
    {
        var serving = ShowForeignCertificate();
        await using var stream = await Connect();

        await Assert.ThrowsAsync<AuthenticationException>(() => isOrleans ? _tls.AsClient(stream, Cancel) : _tls.AsPeer(stream, Cancel));

        await serving;
        Assert.Empty(_foreign.Downloads);
    }

    [Fact]
    public async Task A_silo_refuses_a_foreign_client_and_downloads_nothing()
    {
        await using var client = await Connect();
        await using var server = new SslStream(await Accept());
        var options = TlsSettings.UnverifiedClient();
        options.ClientCertificateContext = _foreign.Context;
        var showing = client.AuthenticateAsClientAsync(options, Cancel);

        await Assert.ThrowsAsync<AuthenticationException>(() => _tls.AsServer(server, silosOnly: false, Cancel));

        await showing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        Assert.Empty(_foreign.Downloads);
    }

    [Theory, InlineData("Prefer"), InlineData("VerifyFull"), InlineData("VerifyCA;Root Certificate=FOLDER/ca.pem")]
    public async Task A_connection_to_PostgreSQL_downloads_nothing(string mode)
    {
        var settings = $"Host=127.0.0.1;Port={Port};Username=u;GSS Encryption Mode=Disable;SSL Mode={mode}";
        await using var database = new PostgresDatabase(
            settings.Replace("FOLDER", _folder.Path, StringComparison.Ordinal), new PostgresOptions("test", TimeSpan.FromSeconds(30)));
        var serving = ShowForeignCertificate(async plain =>
        {
            await plain.ReadExactlyAsync(new byte[8], Cancel);
            await plain.WriteAsync("S"u8.ToArray(), Cancel);
        });

        await Assert.ThrowsAnyAsync<Exception>(() => database.Use(_ => Task.FromResult(0), Cancel));

        await serving;
        Assert.Empty(_foreign.Downloads);
    }

    [Fact]
    public async Task A_web_server_downloads_nothing_for_its_own_certificate()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        var port = FreePorts.Next();
        builder.WebHost.UseKestrelHttpsConfiguration()
            .ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, port, listen => listen.UseTls(_tls)));
        await using var app = builder.Build();
        await app.StartAsync(Cancel);
        using var http = new HttpClient(_tls.Handler()) { DefaultRequestVersion = HttpVersion.Version20 };

        using var answer = await http.GetAsync(new Uri($"https://127.0.0.1:{port}"), Cancel);

        Assert.Equal(HttpVersion.Version20, answer.Version);
        Assert.Empty(_ours.Downloads);
    }

    [Fact]
    public async Task A_call_within_the_cluster_follows_no_redirect_and_sends_no_cookie_or_trace()
    {
        using var server = new HttpFileServer();
        server.Put("/", "302 Found", "Location: /next\r\nSet-Cookie: a=b\r\nContent-Length: 0", []);
        using var activity = new Activity("request").AddBaggage("team", "shop").Start();
        using var http = HttpClients.Create(HttpClients.Direct(), Timeout.InfiniteTimeSpan);

        using var first = await http.GetAsync(new Uri($"http://{server.Address}/"), Cancel);
        using var second = await http.GetAsync(new Uri($"http://{server.Address}/"), Cancel);

        Assert.Equal(2, server.Requests.Count);
        Assert.All(server.Requests, request => Assert.DoesNotMatch("(?i)next|cookie|trace|shop|accept-encoding", request));
    }

    private async Task<SslStream> Connect()
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(IPAddress.Loopback, Port, Cancel);
        return new(new NetworkStream(socket, ownsSocket: true));
    }

    private async Task<Stream> Accept() => new NetworkStream(await _listener.AcceptSocketAsync(Cancel), ownsSocket: true);

    /// <summary>Takes one connection, and closes it after the handshake.</summary>
    private async Task ShowForeignCertificate(Func<Stream, Task>? first = null)
    {
        await using var plain = await Accept();
        _listener.Stop();
        if (first is not null) await first(plain);
        try
        {
            await using var encrypted = await _foreign.Serve(plain, Cancel);
        }
        catch (Exception e) when (e is AuthenticationException or IOException)
        {
            // The client has refused the certificate.
        }
    }
}
