using System.Net;
using System.Net.Sockets;

namespace MesosOrleans.Router;

internal static class Sockets
{
    private const int TcpUserTimeout = 18, UnacknowledgedMilliseconds = 60_000;

    /// <summary>This allows for one lost SYN.</summary>
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(1.5);

    public static bool IsBroken(Exception e) =>
        e is SocketException or IOException or ObjectDisposedException or OperationCanceledException;

    public static Socket Bind(IPEndPoint address, SocketType type)
    {
        var socket = new Socket(address.AddressFamily, type, type == SocketType.Stream ? ProtocolType.Tcp : ProtocolType.Udp);
        try
        {
            if (address.Address.Equals(IPAddress.IPv6Any)) socket.DualMode = true;
            socket.Bind(address);

            // Accepted connections inherit the options.
            if (type == SocketType.Stream) Configure(socket).Listen();
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <exception cref="SocketException">The peer has refused, or has not answered in time.</exception>
    public static async Task<Socket> Connect(string host, int port)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        using var timeout = new CancellationTokenSource(ConnectTimeout);
        try
        {
            await socket.ConnectAsync(host, port, timeout.Token);
            socket.SetRawSocketOption((int)ProtocolType.Tcp, TcpUserTimeout, BitConverter.GetBytes(UnacknowledgedMilliseconds));
            return Configure(socket);
        }
        catch (Exception e) when (IsBroken(e))
        {
            socket.Dispose();
            throw e as SocketException ?? new SocketException((int)SocketError.TimedOut);
        }
    }

    /// <summary>Idle connections have no time limit, so only keepalive probes find a machine that has vanished.</summary>
    private static Socket Configure(Socket socket)
    {
        socket.NoDelay = true;
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, 15);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, 5);
        return socket;
    }
}
