using System.Net;
using System.Net.Sockets;

namespace MesosOrleans.Router.Network;

/// <summary>Accepts TCP connections up to a limit. Disposing it frees the port, and lets open connections finish.</summary>
internal sealed class Listener : IDisposable
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(50);

    private readonly Socket _socket;
    private int _open;

    public Listener(IPEndPoint address, Func<Socket, Task> serve, int limit = int.MaxValue)
    {
        _socket = Sockets.Bind(address, SocketType.Stream);
        _ = Task.Run(() => Accept(serve, limit));
    }

    /// <summary>The clients that are served beyond the limit too, so that strangers cannot shut them out.</summary>
    public Func<Socket, bool>? IsExempt { get; init; }

    public void Dispose() => _socket.Dispose();

    private async Task Accept(Func<Socket, Task> serve, int limit)
    {
        while (true)
        {
            try
            {
                _ = Serve(await _socket.AcceptAsync(), serve, limit);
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

    private async Task Serve(Socket client, Func<Socket, Task> serve, int limit)
    {
        try
        {
            if (Interlocked.Increment(ref _open) <= limit || IsExempt?.Invoke(client) == true) await serve(client);
        }
        catch (Exception e) when (Sockets.IsBroken(e))
        {
            // The client has gone away.
        }
        finally
        {
            Interlocked.Decrement(ref _open);
            client.Dispose();
        }
    }
}
