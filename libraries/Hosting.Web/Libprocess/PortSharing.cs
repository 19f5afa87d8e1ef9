using System.Buffers;
using System.Net;
using System.Net.Sockets;
using MesosOrleans.Web;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace MesosOrleans.Libprocess;

/// <summary>
/// Serves libprocess on an HTTP port. Kestrel refuses the bodiless HTTP/1.0 messages of old releases and closes idle connections, so it
/// gets a connection only from its first ordinary request on. From then on nothing stands between Kestrel and the socket.
/// </summary>
internal sealed class PortSharing(LibprocessTransport transport, TimeProvider time)
{
    public const byte TlsHandshake = 0x16;

    /// <summary>Adds libprocess, and TLS if the options have it, to a listener.</summary>
    public static void Use(ListenOptions listen)
    {
        var transport = listen.ApplicationServices.GetRequiredService<LibprocessTransport>();
        if (!transport.Options.IsEnabled)
        {
            listen.UseTls(transport.Options.Tls);
            return;
        }

        var sharing = new PortSharing(transport, listen.ApplicationServices.GetRequiredService<TimeProvider>());
        if (transport.Options.Tls is { } tls)
        {
            listen.Use(next => connection => sharing.Serve(connection, next, isBeforeTls: true));
            listen.UseTls(tls);
        }

        listen.Use(next => connection => sharing.Serve(connection, next, isBeforeTls: false));
    }

    /// <summary>Takes the messages that follow an ordinary request on one connection, as they do from a client with a pool.</summary>
    public static void Use(WebApplication app)
    {
        var sharing = ActivatorUtilities.CreateInstance<PortSharing>(app.Services);
        app.Use(next => http => HttpMethods.IsPost(http.Request.Method) ? sharing.Serve(http, next) : next(http));
    }

    private async Task Serve(ConnectionContext connection, ConnectionDelegate next, bool isBeforeTls)
    {
        var source = Unmapped(((IPEndPoint)connection.RemoteEndPoint!).Address);
        var socket = connection.Features.Get<IConnectionSocketFeature>()?.Socket;
        var closing = connection.Features.Get<IConnectionLifetimeNotificationFeature>()?.ConnectionClosedRequested ?? default;
        var (input, isKeptAlive) = (connection.Transport.Input, false);
        using var parser = transport.NewParser(source);
        try
        {
            if (!await MessageReceiver.Run(input, connection.Transport.Output, parser, Handle, time, closing))
            {
                return;
            }

            // A peer that tries TLS first falls back to plain text only when its connection is closed.
            var unread = (await input.ReadAsync(closing)).Buffer;
            var isHandshake = new SequenceReader<byte>(unread).IsNext(TlsHandshake);
            input.AdvanceTo(unread.Start);
            if (isHandshake && !isBeforeTls)
            {
                return;
            }
        }
        catch (Exception e) when (e is InvalidDataException or IOException or OperationCanceledException)
        {
            if (e is InvalidDataException || (parser.IsWithinMessage && !closing.IsCancellationRequested))
            {
                transport.Warn(source, $"{(e is InvalidDataException ? e.Message : "its end did not arrive")}; the connection is closed");
            }

            return;
        }

        await next(connection);

        ValueTask<HttpStatusCode> Handle(MessageHead head, ReadOnlyMemory<byte>? body)
        {
            if (isBeforeTls && !transport.Options.Downgrades)
            {
                throw new InvalidDataException($"{head.From} uses no TLS; set its LIBPROCESS_SSL_ENABLED, or give --libprocess_downgrade");
            }

            isKeptAlive = isKeptAlive || TryKeepAlive(socket);
            return transport.Dispatch(new Sender(head.From, source, socket), head, body);
        }
    }

    private Task Serve(HttpContext http, RequestDelegate next)
    {
        if (http.Connection.RemoteIpAddress is not { } source || http.Request.Headers.Origin.Count > 0)
        {
            return next(http);
        }

        MessageHead? head;
        try
        {
            head = MessageHead.Of(http.Request.Path.Value!, http.Request.Headers["Libprocess-From"], http.Request.Headers.UserAgent);
        }
        catch (InvalidDataException e)
        {
            transport.Warn(source, e.Message);
            return ApiCall.Refuse(http, StatusCodes.Status400BadRequest, e.Message);
        }

        return head is null ? next(http) : Dispatch(http, head, Unmapped(source));
    }

    private async Task Dispatch(HttpContext http, MessageHead head, IPAddress source)
    {
        using var body = new MemoryStream();
        head = head with { From = await transport.Resolve(source, head.From) };
        if (transport.MayConnect(source, head.From) || transport.FindKey(head) is not null)
        {
            await http.Request.Body.CopyToAsync(body, http.RequestAborted);
        }

        var sender = new Sender(head.From, source, http.Features.Get<IConnectionSocketFeature>()?.Socket);
        http.Response.StatusCode = (int)await transport.Dispatch(sender, head, body.ToArray());
    }

    private static bool TryKeepAlive(Socket? socket)
    {
        try
        {
            if (socket is not null)
            {
                Connector.KeepAlive(socket);
            }

            return true;
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // Senders without a link close right after their last byte, and their messages still count.
            return false;
        }
    }

    private static IPAddress Unmapped(IPAddress address) => address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;
}
