using System.Net.Sockets;
using System.Runtime.CompilerServices;

namespace MesosOrleans.Router.Proxy;

/// <summary>
/// An HTTP/1 connection on which no request is repeated. SocketsHttpHandler resends a request without a body if the connection ends before
/// the answer, though the server may have processed it. This stream turns that end into an error, after which the handler gives up.
/// </summary>
internal sealed class AtMostOnceStream(Socket socket) : NetworkStream(socket, ownsSocket: true)
{
    private volatile bool _awaitsAnswer;
    private bool _hasRead;
    private ReadOnlyMemory<byte> _unread;

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        _awaitsAnswer = true;
        return base.WriteAsync(buffer, cancellationToken);
    }

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        !_unread.IsEmpty ? new(TakeUnread(buffer))
        : buffer.IsEmpty ? base.ReadAsync(buffer, cancellationToken)
        : Receive(buffer, cancellationToken);

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<int> Receive(Memory<byte> buffer, CancellationToken cancel)
    {
        var count = await base.ReadAsync(buffer, cancel);
        if (count == 0 && _awaitsAnswer) throw new IOException("the copy closed the connection before it answered");
        (var isFirst, _hasRead, _awaitsAnswer) = (!_hasRead, true, false);
        var data = buffer.Span[..count];
        if (!isFirst || !data.StartsWith("HTTP/1.0 "u8) || data.IndexOf((byte)'\n') + 1 is not (> 0 and var end)) return count;

        // An HTTP/1.0 server closes without saying so. The handler would reuse the connection, and rely on its resending.
        _unread = (byte[])[.. data[..end], .. "Connection: close\r\n"u8, .. data[end..]];
        return TakeUnread(buffer);
    }

    private int TakeUnread(Memory<byte> buffer)
    {
        var count = Math.Min(buffer.Length, _unread.Length);
        _unread[..count].CopyTo(buffer);
        _unread = _unread[count..];
        return count;
    }
}
