using System.Buffers;
using System.Net.Sockets;
using System.Security.Cryptography;
using MesosOrleans.Router.Network;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace MesosOrleans.Router.Proxy.Http1;

/// <summary>A request to leave HTTP: by <c>Upgrade</c>, or for a WebSocket over HTTP/2 by an extended CONNECT (RFC 8441).</summary>
internal sealed class Upgrade
{
    private const int BufferBytes = 16 << 10;

    private readonly HttpContext _http;
    private readonly IHttpExtendedConnectFeature? _connect;

    private Upgrade(HttpContext http, string protocol, IHttpExtendedConnectFeature? connect)
    {
        _http = http;
        _connect = connect;
        Fields = [("Connection", "Upgrade"), ("Upgrade", protocol)];
        if (connect is not null) Fields.Add(("Sec-WebSocket-Key", Convert.ToBase64String(RandomNumberGenerator.GetBytes(16))));
    }

    public string Method => _connect is null ? _http.Request.Method : HttpMethods.Get;

    public List<(string Name, string Value)> Fields { get; }

    /// <summary>Over HTTP/2 a status of 2xx would tell the client that it has a WebSocket.</summary>
    public bool MustSucceedOrFail => _connect is not null;

    public static Upgrade? Of(HttpContext http)
    {
        if (http.Features.Get<IHttpExtendedConnectFeature>() is { IsExtendedConnect: true } connect) return new(http, "websocket", connect);
        if (http.Features.Get<IHttpUpgradeFeature>() is not { IsUpgradableRequest: true }) return null;

        // After these the client would speak HTTP to the copy, past the router's paths and forwarded headers.
        var protocol = http.Request.Headers.Upgrade.ToString();
        var staysHttp = ((string[])["h2", "HTTP/", "TLS/"]).Any(name => protocol.Contains(name, StringComparison.OrdinalIgnoreCase));
        return protocol == "" || staysHttp ? null : new(http, protocol, null);
    }

    /// <summary>Completes the client's handshake, whose headers are set, and copies bytes until the copy ends.</summary>
    public async Task Run(ResponseHead head, Http1Connection connection)
    {
        var client = await Accept(head);
        connection.Transport.BecomeSession();
        using var ended = new CancellationTokenSource();
        var sending = Send(client, connection, ended.Token);
        try
        {
            await Receive(connection, client);
        }
        finally
        {
            await ended.CancelAsync();
            connection.Transport.Dispose();
            await sending;
        }
    }

    private static async Task Receive(Http1Connection connection, Stream client)
    {
        do
        {
            await client.WriteAsync(connection.Unread);
            await client.FlushAsync();
            connection.Consume(connection.Unread.Length);
        }
        while (await connection.Receive());
    }

    private static async Task Send(Stream client, Http1Connection connection, CancellationToken cancel)
    {
        using var buffer = MemoryPool<byte>.Shared.Rent(BufferBytes);
        try
        {
            while (await client.ReadAsync(buffer.Memory, cancel) is > 0 and var count)
            {
                if (!await connection.TrySend(buffer.Memory[..count])) return;
            }

            connection.Transport.Socket.Shutdown(SocketShutdown.Send);
        }
        catch (Exception e) when (Sockets.IsBroken(e))
        {
            connection.Transport.Abort();
        }
    }

    private async Task<Stream> Accept(ResponseHead head)
    {
        var response = _http.Response;
        if (_connect is not null)
        {
            response.StatusCode = StatusCodes.Status200OK;
            response.Headers.Remove("Sec-WebSocket-Accept");
            return await _connect.AcceptAsync();
        }

        response.Headers.Upgrade = head.Fields.Find(field => field.Name.Equals("Upgrade", StringComparison.OrdinalIgnoreCase)).Value;
        return await _http.Features.GetRequiredFeature<IHttpUpgradeFeature>().UpgradeAsync();
    }
}
