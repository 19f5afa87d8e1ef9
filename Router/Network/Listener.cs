using System.Net;
using System.Net.Sockets;
using MesosOrleans.Router.Logs;

namespace MesosOrleans.Router.Network;

/// <summary>Accepts TCP connections up to a limit. Disposing it frees the port, and lets open connections finish.</summary>
internal sealed class Listener : IDisposable
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(50);

    private readonly Socket _socket;
    private readonly int _port;
    private readonly ConnectionLimit _limit;

    public Listener(IPEndPoint address, Func<Socket, Task> serve, int limit = int.MaxValue)
    {
        _socket = Sockets.Bind(address, SocketType.Stream);
        _port = address.Port;
        _limit = new(limit);
        _ = Task.Run(() => Accept(serve));
    }

    /// <summary>The clients that are served beyond the limit too, so that strangers cannot shut them out.</summary>
    public Func<Socket, bool>? IsExempt { get; init; }

    public void Dispose() => _socket.Dispose();

    private async Task Accept(Func<Socket, Task> serve)
    {
        while (true)
        {
            try
            {
                _ = Serve(await _socket.AcceptAsync(), serve);
            }
            catch (SocketException)
            {
                // The process may be out of file descriptors.
                await Task.Delay(RetryPause);
            }
            catch (ObjectDisposedException)
            {
                return;
            }
        }
    }

    private async Task Serve(Socket client, Func<Socket, Task> serve)
    {
        try
        {
            await (IsExempt?.Invoke(client) == true ? serve(client) : ServeWithinLimit(client, serve));
        }
        catch (Exception e) when (Sockets.IsBroken(e))
        {
            // The client has gone away.
        }
        finally
        {
            client.Dispose();
        }
    }

    private async Task ServeWithinLimit(Socket client, Func<Socket, Task> serve)
    {
        var address = ClientConnection.Of(client).Source.Address;
        if (!_limit.TryEnter(address))
        {
            FailureLog.Write($"full {_port}", $"port {_port} has all the connections that it takes, and has closed a new one of {address}");
            return;
        }

        try
        {
            await serve(client);
        }
        finally
        {
            _limit.Leave(address);
        }
    }
}
