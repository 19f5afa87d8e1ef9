using System.Net;
using System.Net.Sockets;
using MesosOrleans.Router.Logs;

namespace MesosOrleans.Router.Network;

/// <summary>The load balancers whose word about a client counts.</summary>
internal sealed class TrustedProxies(IPNetwork[] networks, bool sendProxyHeader)
{
    private static readonly TimeSpan HeaderTimeout = TimeSpan.FromSeconds(10);

    public static TrustedProxies None { get; } = new([], sendProxyHeader: false);

    public bool Contains(IPAddress address)
    {
        foreach (var network in networks)
        {
            if (network.Contains(address)) return true;
        }

        return false;
    }

    /// <summary>Finds out who is behind a new connection.</summary>
    /// <exception cref="IOException">A balancer has not sent the header that it should.</exception>
    public async ValueTask<ClientConnection> Identify(Socket socket)
    {
        var direct = ClientConnection.Of(socket);
        if (!sendProxyHeader || !Contains(direct.Source.Address)) return direct;

        using var timeout = new CancellationTokenSource(HeaderTimeout);
        await using var stream = new NetworkStream(socket);
        try
        {
            return await ProxyProtocol.Read(stream, direct, timeout.Token);
        }
        catch (InvalidDataException e)
        {
            FailureLog.Write("proxy header", $"{direct.Source.Address} is a trusted proxy: {e.Message}; see --router_proxy_protocol");
            throw new IOException(e.Message, e);
        }
    }
}
