using System.IO.Pipelines;
using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Threading.Channels;

namespace MesosOrleans.Libprocess;

/// <summary>
/// A lasting outgoing connection to one process. <see cref="Send"/> queues and never waits. A link that breaks stays broken and loses
/// its queue, which libprocess takes for the peer's exit. <see cref="Dispose"/> sends the queue first. Safe for several threads.
/// </summary>
public sealed class Link : IDisposable
{
    private const int BehindBytes = 1 << 20, FlushBytes = 64 << 10;

    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(20), DrainTimeout = TimeSpan.FromSeconds(10);

    private readonly Channel<byte[]> _queue = Channel.CreateUnbounded<byte[]>(new() { SingleReader = true });
    private readonly TaskCompletionSource<string?> _closed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _connected = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Lock _gate = new();
    private readonly IPEndPoint _endpoint;
    private readonly ByteBudget _budget;
    private readonly TimeProvider _time;
    private long _queuedBytes;

    public Link(IPEndPoint endpoint, Connector connector, ByteBudget budget, TimeProvider time)
    {
        (_endpoint, _budget, _time) = (endpoint, budget, time);
        Finished = Task.Run(() => Run(connector));
    }

    /// <summary>Never completes if the peer cannot be reached.</summary>
    public Task Connected => _connected.Task;

    /// <summary>Completes with the reason when the link breaks, or with null when it is disposed.</summary>
    public Task<string?> Closed => _closed.Task;

    /// <summary>Completes when the connection is gone.</summary>
    public Task Finished { get; }

    /// <summary>A sender that can wait should do so now. The link breaks when its queue exceeds the budget.</summary>
    public bool IsBehind => Volatile.Read(ref _queuedBytes) > BehindBytes;

    public void Send(Message message)
    {
        var bytes = message.Encode();
        lock (_gate)
        {
            if (Closed.IsCompleted)
            {
                return;
            }

            if (TryCount(bytes.Length))
            {
                _queue.Writer.TryWrite(bytes);
            }
            else
            {
                Close("the peer does not read its messages");
            }
        }
    }

    public void Dispose() => Close(null);

    private void Close(string? reason)
    {
        lock (_gate)
        {
            _closed.TrySetResult(reason);
            _queue.Writer.TryComplete();
        }
    }

    private bool TryCount(long bytes)
    {
        lock (_gate)
        {
            var fits = _budget.TryResize(_endpoint.Address, _queuedBytes, _queuedBytes + bytes);
            _queuedBytes += fits ? bytes : 0;
            return fits;
        }
    }

    private async Task Run(Connector connector)
    {
        await CloseOnFailure(Transfer(connector));
        while (_queue.Reader.TryRead(out var unsent))
        {
            TryCount(-unsent.Length);
        }
    }

    private async Task Transfer(Connector connector)
    {
        using var deadline = new CancellationTokenSource(ConnectTimeout, _time);
        var (socket, stream) = await connector.Connect(_endpoint, deadline.Token);
        await using (stream)
        {
            deadline.CancelAfter(Timeout.InfiniteTimeSpan);
            _connected.SetResult();
            var both = Task.WhenAll(CloseOnFailure(Write(socket, stream, deadline.Token)), CloseOnFailure(Discard(stream, deadline.Token)));
            deadline.CancelAfter(await Closed is null ? DrainTimeout : TimeSpan.Zero);
            await both;
        }
    }

    private async Task Write(Socket socket, Stream stream, CancellationToken cancel)
    {
        var writer = PipeWriter.Create(stream, new(minimumBufferSize: FlushBytes, leaveOpen: true));
        while (await _queue.Reader.WaitToReadAsync(cancel))
        {
            while (writer.UnflushedBytes < FlushBytes && _queue.Reader.TryRead(out var bytes))
            {
                bytes.CopyTo(writer.GetSpan(bytes.Length));
                writer.Advance(bytes.Length);
                TryCount(-bytes.Length);
            }

            await writer.FlushAsync(cancel);
        }

        // Closing with responses unread would reset the connection and could lose the last messages.
        socket.Shutdown(SocketShutdown.Send);
    }

    /// <summary>Mesos 1.4 and later answer each message with a response that says nothing.</summary>
    private async Task Discard(Stream stream, CancellationToken cancel)
    {
        await stream.CopyToAsync(Stream.Null, bufferSize: 2048, cancel);
        Close("the peer closed the connection");
    }

    private async Task CloseOnFailure(Task work)
    {
        try
        {
            await work;
        }
        catch (Exception e) when (e is IOException or SocketException or AuthenticationException or OperationCanceledException)
        {
            Close(e is OperationCanceledException ? "the peer did not accept the connection in time" : e.Message);
        }
    }
}
