using System.Buffers;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using MesosOrleans.Router.Network;
using MesosOrleans.Router.Table;

namespace MesosOrleans.Router.Proxy.Http1;

/// <summary>A connection to a copy that speaks HTTP/1, with the bytes that are not yet used. A send and a read may overlap.</summary>
internal sealed class Http1Connection(CopyConnection connection)
{
    private const int BufferBytes = 32 << 10, ReadsPerTurn = 32;

    private byte[] _buffer = [];
    private int _start, _end, _reads;

    public CopyConnection Transport => connection;

    /// <summary>Whether it has carried an exchange before.</summary>
    public bool IsReused { get; private set; }

    public long IdleSince { get; private set; }

    /// <summary>Whether any byte of the current answer has come.</summary>
    public bool HasAnswered { get; private set; }

    public ReadOnlyMemory<byte> Unread => _buffer.AsMemory(_start, _end - _start);

    /// <summary>False if the copy has closed the idle connection, or has sent bytes that would pass for the next client's answer.</summary>
    public bool IsQuiet()
    {
        try
        {
            return !connection.Socket.Poll(0, SelectMode.SelectRead);
        }
        catch (Exception e) when (Sockets.IsBroken(e))
        {
            return false;
        }
    }

    public void Consume(int count) => _start += count;

    /// <summary>Adds to <see cref="Unread"/>. Returns false at the end of the stream.</summary>
    /// <exception cref="FailureException">The connection is broken.</exception>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<bool> Receive()
    {
        // A fast download must let the other connections of its polling thread have their turn.
        _reads++;
        if (_reads % ReadsPerTurn == 0) await Task.Yield();

        MakeRoom();
        try
        {
            var count = await connection.Socket.ReceiveAsync(_buffer.AsMemory(_end));
            if (count == 0) return connection.Failure is null ? false : throw new IOException("the router has ended the connection");

            connection.EndAfter(HttpFrontend.IdleTimeout);
            HasAnswered = true;
            _end += count;
            return true;
        }
        catch (Exception e) when (Sockets.IsBroken(e))
        {
            throw Broken(e);
        }
    }

    /// <summary>Returns false if the copy takes nothing more. It may still have answered.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<bool> TrySend(ReadOnlyMemory<byte> data)
    {
        try
        {
            connection.EndAfter(HttpFrontend.IdleTimeout);
            await Sockets.SendAll(connection.Socket, data);
            return true;
        }
        catch (Exception e) when (Sockets.IsBroken(e))
        {
            return false;
        }
    }

    /// <summary>Describes an end that has come too early.</summary>
    public FailureException Broken(Exception? reason = null)
    {
        var failure = connection.Failure ?? (HasAnswered ? Failure.CutOff : Failure.Closed);
        var isIncidental = !HasAnswered && (failure == Failure.MachineSilent || (failure == Failure.Closed && IsReused));
        return new(failure, reason) { IsIncidental = isIncidental };
    }

    public void BeginIdle(long now)
    {
        ReleaseBuffer();
        IsReused = true;
        HasAnswered = false;
        IdleSince = now;
        _reads = 0;
    }

    /// <summary>No read may be under way.</summary>
    public void ReleaseBuffer()
    {
        if (_buffer.Length > 0) ArrayPool<byte>.Shared.Return(_buffer);
        _buffer = [];
        _start = 0;
        _end = 0;
    }

    private void MakeRoom()
    {
        var length = _end - _start;
        var target = length < _buffer.Length ? _buffer : ArrayPool<byte>.Shared.Rent(Math.Max(BufferBytes, 2 * length));
        Unread.CopyTo(target);
        if (target != _buffer) ReleaseBuffer();
        _buffer = target;
        _start = 0;
        _end = length;
    }
}
