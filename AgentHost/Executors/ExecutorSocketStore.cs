using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;
using MesosOrleans.AgentHost.Checkpoints;
using MesosOrleans.FileTrees;

namespace MesosOrleans.AgentHost.Executors;

/// <summary>
/// Gives each executor a Unix socket of its own in its sandbox, for the executor API. An executor may change or delete that file, and
/// harms only itself. A restarted agent puts a new socket in the former one's place.
/// </summary>
internal sealed class ExecutorSocketStore(string workDirectory)
{
    /// <summary>What tells an executor of it.</summary>
    public const string Variable = "MESOS_EXECUTOR_SOCKET";

    /// <summary>In the sandbox.</summary>
    public const string Name = "executor.sock";

    // The sandbox decides who gets to the socket. An image's user need not own it.
    private const UnixFileMode ForAll = (UnixFileMode)0b110_110_110;

    private static readonly TimeSpan AcceptRetryDelay = TimeSpan.FromMilliseconds(100);

    private readonly string _privateDirectory = new CheckpointLayout(workDirectory).Meta;
    private readonly ConcurrentDictionary<string, Socket> _listeners = new();
    private readonly Channel<Socket> _accepted = Channel.CreateBounded<Socket>(1);

    /// <summary>The connections of all executors.</summary>
    public ChannelReader<Socket> Accepted => _accepted.Reader;

    /// <summary>Puts a new socket into a sandbox.</summary>
    /// <returns>Why it is not there; null if it is.</returns>
    public string? Open(string sandbox)
    {
        Close(sandbox);
        var listener = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            Bind(listener, sandbox);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or SocketException)
        {
            listener.Dispose();
            return e.Message;
        }

        _listeners[sandbox] = listener;
        _ = Accept(listener);
        return null;
    }

    /// <summary>Does nothing for a sandbox without a socket.</summary>
    public void Close(string sandbox)
    {
        if (_listeners.TryRemove(sandbox, out var listener)) listener.Dispose();
    }

    // A running executor can change its sandbox, so the socket is finished in a private directory and then moved.
    private void Bind(Socket listener, string sandbox)
    {
        using var directory = DirectoryHandle.Open(_privateDirectory);
        using var destination = DirectoryHandle.Open(sandbox);
        var draft = $"{Guid.NewGuid():N}.sock";

        // The directory's own path may be too long for a socket address.
        EndPoint address = new UnixDomainSocketEndPoint($"{directory.ProcPath}/{draft}");
        listener.Bind(address);
        try
        {
            listener.Listen();
            directory.SetMode(RawName.Of(draft), ForAll);
            destination.MoveHere(directory, RawName.Of(draft), RawName.Of(Name));
        }
        finally
        {
            directory.TryUnlink(RawName.Of(draft));
        }
    }

    private async Task Accept(Socket listener)
    {
        while (!listener.SafeHandle.IsClosed)
        {
            try
            {
                await _accepted.Writer.WriteAsync(await listener.AcceptAsync());
            }
            catch (Exception e) when (e is SocketException or ObjectDisposedException)
            {
                // The listener was closed, or the agent is out of descriptors for now.
                await Task.Delay(AcceptRetryDelay);
            }
        }
    }
}
