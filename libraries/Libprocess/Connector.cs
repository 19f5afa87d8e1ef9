using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;

namespace MesosOrleans.Libprocess;

/// <summary>Opens the connections of links.</summary>
public sealed class Connector
{
    private const int KeepAliveIdleSeconds = 60, KeepAliveIntervalSeconds = 15, KeepAliveProbes = 8;

    /// <summary>Performs the TLS handshake. Null for plain text.</summary>
    public Func<SslStream, CancellationToken, Task>? Handshake { get; init; }

    /// <summary>After a failed handshake, connects again in plain text, as <c>LIBPROCESS_SSL_SUPPORT_DOWNGRADE</c> does.</summary>
    public bool Downgrades { get; init; }

    /// <summary>libprocess has no heartbeats, so only TCP can notice a host that has vanished. This takes three minutes.</summary>
    public static void KeepAlive(Socket socket)
    {
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, KeepAliveIdleSeconds);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, KeepAliveIntervalSeconds);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount, KeepAliveProbes);
    }

    internal async Task<(Socket Socket, Stream Stream)> Connect(IPEndPoint endpoint, CancellationToken cancel)
    {
        try
        {
            return await Connect(endpoint, Handshake, cancel);
        }
        catch (Exception e) when (Downgrades && e is IOException or AuthenticationException)
        {
            return await Connect(endpoint, null, cancel);
        }
    }

    private static async Task<(Socket, Stream)> Connect(
        IPEndPoint endpoint, Func<SslStream, CancellationToken, Task>? handshake, CancellationToken cancel)
    {
        var socket = new Socket(endpoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        Stream? stream = null;
        try
        {
            KeepAlive(socket);
            await socket.ConnectAsync(endpoint, cancel);
            stream = new NetworkStream(socket, ownsSocket: true);
            if (handshake is not null)
            {
                stream = new SslStream(stream);
                await handshake((SslStream)stream, cancel);
            }

            return (socket, stream);
        }
        catch
        {
            stream?.Dispose();
            socket.Dispose();
            throw;
        }
    }
}
