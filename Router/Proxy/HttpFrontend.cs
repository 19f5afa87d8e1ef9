using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Threading.Channels;
using MesosOrleans.Connection;
using MesosOrleans.Router.Table;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging.Abstractions;
using Yarp.ReverseProxy.Forwarder;

namespace MesosOrleans.Router.Proxy;

/// <summary>
/// One Kestrel server for all published ports. It gets its connections through queues, so ports come and go without a restart. A
/// connection's first bytes choose TLS, HTTP/2 or HTTP/1, so the services on a shared port need not agree on a protocol.
/// </summary>
internal sealed class HttpFrontend : IConnectionListenerFactory, IHostLifetime, IDisposable
{
    private const byte TlsHandshake = 0x16;
    private const int BufferBytes = 64 << 10;

    private static readonly TimeSpan FirstByteTimeout = TimeSpan.FromSeconds(30);

    private readonly ConnectionQueue _http1 = new(), _http2 = new(), _tls = new();
    private readonly SocketConnectionContextFactory _connections = new(
        new() { MaxReadBufferSize = BufferBytes, MaxWriteBufferSize = BufferBytes, UnsafePreferInlineScheduling = true },
        NullLogger.Instance);

    private readonly WebApplication _app;

    public HttpFrontend(RouteTable table)
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().UseKestrelHttpsConfiguration().ConfigureKestrel(kestrel =>
        {
            (kestrel.AddServerHeader, kestrel.Limits.MaxRequestBodySize) = (false, null);
            kestrel.RequestHeaderEncodingSelector = kestrel.ResponseHeaderEncodingSelector = _ => System.Text.Encoding.Latin1;
            kestrel.Limits.Http2.InitialConnectionWindowSize = 4 * BufferBytes;
            kestrel.Limits.Http2.InitialStreamWindowSize = 2 * BufferBytes;
            kestrel.Listen(_http1, listen => listen.Protocols = HttpProtocols.Http1);
            kestrel.Listen(_http2, listen => listen.Protocols = HttpProtocols.Http2);
            kestrel.Listen(_tls, listen => listen.UseHttps(new TlsHandshakeCallbackOptions { OnConnection = ChooseCertificate }));
        });
        builder.Services.AddSingleton<IConnectionListenerFactory>(this).AddSingleton<IHostLifetime>(this).AddHttpForwarder();
        _app = builder.Build();
        _app.Run(new HttpProxy(table, _app.Services.GetRequiredService<IHttpForwarder>()).Forward);
        _app.Start();

        ValueTask<SslServerAuthenticationOptions> ChooseCertificate(TlsHandshakeCallbackContext hello) =>
            table.FindCertificate(((IPEndPoint)hello.Connection.LocalEndPoint!).Port, hello.ClientHelloInfo.ServerName) is { } found
                ? new(TlsSettings.Server(found))
                : throw new AuthenticationException("no service has a certificate for this name");
    }

    public async Task Serve(Socket client)
    {
        var first = new byte[3];
        using (var timeout = new CancellationTokenSource(FirstByteTimeout))
        {
            if (await client.ReceiveAsync(first, SocketFlags.Peek, timeout.Token) == 0) return;
        }

        var connection = _connections.Create(client);
        var closed = Task.Delay(Timeout.Infinite, connection.ConnectionClosed);
        (first[0] == TlsHandshake ? _tls : first.SequenceEqual("PRI"u8) ? _http2 : _http1).Add(connection);
        await closed.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        // Kestrel may still be closing the socket. Disposing of it in that moment would send a reset, and cut off the end of the answer.
        client.Shutdown(SocketShutdown.Send);
    }

    public ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken) =>
        new((ConnectionQueue)endpoint);

    // The default lifetime would take SIGTERM for itself, and leave the rest of the router running.
    Task IHostLifetime.WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    Task IHostLifetime.StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public void Dispose()
    {
        ((IDisposable)_app).Dispose();
        _connections.Dispose();
    }

    private sealed class ConnectionQueue : EndPoint, IConnectionListener
    {
        private readonly Channel<ConnectionContext?> _accepted = Channel.CreateUnbounded<ConnectionContext?>();

        public EndPoint EndPoint => this;

        public void Add(ConnectionContext connection) => _accepted.Writer.TryWrite(connection);

        public ValueTask<ConnectionContext?> AcceptAsync(CancellationToken cancellationToken) =>
            _accepted.Reader.ReadAsync(cancellationToken);

        public ValueTask UnbindAsync(CancellationToken cancellationToken) => _accepted.Writer.WriteAsync(null, CancellationToken.None);

        public ValueTask DisposeAsync() => default;
    }
}
