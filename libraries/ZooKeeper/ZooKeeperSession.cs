using System.Net;
using System.Net.Sockets;

namespace MesosOrleans.ZooKeeper;

/// <summary>
/// One session, for one caller at a time. A call after a failure resumes the session on any server, or opens a new one if it has expired.
/// The session sends no pings, so its owner must call more often than <see cref="Timeout"/>.
/// </summary>
internal sealed class ZooKeeperSession(ZooKeeperUrl url, TimeSpan timeout) : IAsyncDisposable
{
    private const int MaxPacket = 4 << 20, PasswordLength = 16, AuthXid = -4, AuthOperation = 100, CloseOperation = -11;

    private NetworkStream? _stream;
    private byte[] _password = new byte[PasswordLength];
    private long _id;
    private long _lastZxid;
    private int _xid;
    private int _server;

    /// <summary>The timeout that the server has granted.</summary>
    public TimeSpan Timeout { get; private set; } = timeout;

    /// <summary>Sends a request, and returns ZooKeeper's error code and the rest of its answer.</summary>
    /// <exception cref="IOException">No server answers. The request may or may not have taken effect.</exception>
    public async Task<(int Error, JuteReader Body)> Call(int operation, JuteWriter body, CancellationToken cancel)
    {
        for (var attempt = 1; _stream is null; attempt++)
        {
            try
            {
                _server = (_server + 1) % url.Servers.Count;
                await WithDeadline(deadline => Connect(url.Servers[_server], deadline), cancel);
            }
            catch (IOException) when (attempt < url.Servers.Count)
            {
                // The next server may answer.
            }
            catch (IOException)
            {
                // Servers that were restored from a backup refuse a client that has seen later transactions.
                _lastZxid = 0;
                throw;
            }
        }

        _xid = (_xid % int.MaxValue) + 1;
        return await WithDeadline(deadline => Request(_xid, operation, body, deadline), cancel);
    }

    /// <summary>Ends the session, which deletes its ephemeral nodes at once.</summary>
    public async ValueTask DisposeAsync()
    {
        try
        {
            if (_stream is not null)
            {
                await Call(CloseOperation, new JuteWriter(), CancellationToken.None);
            }
        }
        catch (IOException)
        {
            // The session expires by itself.
        }

        Disconnect();
    }

    private async Task<T> WithDeadline<T>(Func<CancellationToken, Task<T>> work, CancellationToken cancel)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        deadline.CancelAfter(Timeout / 2);
        try
        {
            return await work(deadline.Token);
        }
        catch (Exception e) when (e is IOException or SocketException or OperationCanceledException)
        {
            Disconnect();
            cancel.ThrowIfCancellationRequested();
            throw new IOException(e is OperationCanceledException ? "ZooKeeper does not answer in time" : e.Message, e);
        }
    }

    private async Task<long> Connect(DnsEndPoint server, CancellationToken cancel)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(server.Host, server.Port, cancel);
            _stream = new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }

        var hello = new JuteWriter().Int(0).Long(_lastZxid).Int((int)Timeout.TotalMilliseconds).Long(_id).Buffer(_password).Bool(false);
        var answer = await Exchange(hello, cancel);
        (_, var granted, _id, _password) = (answer.Int(), answer.Int(), answer.Long(), answer.Buffer());
        if (granted <= 0)
        {
            _id = 0;
            throw new IOException("the ZooKeeper session has expired");
        }

        Timeout = TimeSpan.FromMilliseconds(granted);
        if (url.Login is not null
            && await Request(AuthXid, AuthOperation, new JuteWriter().Int(0).Text("digest").Text(url.Login), cancel) is not (0, _))
        {
            throw new IOException("ZooKeeper refuses digest authentication");
        }

        return _id;
    }

    private async Task<(int Error, JuteReader Body)> Request(int xid, int operation, JuteWriter body, CancellationToken cancel)
    {
        var answer = await Exchange(new JuteWriter().Int(xid).Int(operation).Raw(body.ToArray()), cancel);
        if (answer.Int() != xid)
        {
            throw new IOException("ZooKeeper has answered another request");
        }

        _lastZxid = Math.Max(_lastZxid, answer.Long());
        return (answer.Int(), answer);
    }

    private async Task<JuteReader> Exchange(JuteWriter request, CancellationToken cancel)
    {
        await _stream!.WriteAsync(new JuteWriter().Buffer(request.ToArray()).ToArray(), cancel);
        var head = new byte[sizeof(int)];
        await _stream.ReadExactlyAsync(head, cancel);
        var packet = new JuteReader(head).Int() is >= 0 and <= MaxPacket and var length
            ? new byte[length]
            : throw new IOException("the server does not speak ZooKeeper's protocol");
        await _stream.ReadExactlyAsync(packet, cancel);
        return new JuteReader(packet);
    }

    private void Disconnect()
    {
        _stream?.Dispose();
        _stream = null;
    }
}
