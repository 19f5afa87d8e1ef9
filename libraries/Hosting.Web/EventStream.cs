using System.Threading.Channels;
using MesosOrleans.Http;
using MesosOrleans.Wire;

namespace MesosOrleans.Web;

/// <summary>
/// The events of one subscription to an API of Mesos 1.x on their way to who reads them. Each is one record, and each record one write: there are clients that lose an event which comes in two chunks, or two
/// that come in one. Whoever sends never waits: what was not read is held up to a limit, beyond which the stream is cut off.
/// </summary>
/// <param name="codec">Of the API's events.</param>
/// <param name="format">In which they are wanted.</param>
/// <param name="together">With which other streams it shares the memory of the process.</param>
/// <param name="eventsMax">So many events may wait.</param>
internal sealed class EventStream<T>(MessageCodec<T> codec, MessageFormat format, StreamMemory together, int eventsMax = EventStream<T>.EventsMax)
{
    /// <summary>So many bytes may wait.</summary>
    private const long BytesMax = 64 << 20;

    /// <summary>So many events may wait where nothing else is said.</summary>
    public const int EventsMax = 16_384;

    private readonly Channel<byte[]> _records = Channel.CreateBounded<byte[]>(new BoundedChannelOptions(eventsMax) { SingleReader = true });
    private readonly TaskCompletionSource _overrun = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly StreamMemory.Share _share = new();

    /// <summary>True once the reader was too slow: what follows is lost.</summary>
    public bool IsOverrun => _overrun.Task.IsCompleted;

    /// <summary>So many events wait for the reader.</summary>
    public int Waiting => _records.Reader.Count;

    /// <summary>Nothing happens once the stream is closed.</summary>
    public void Send(T happening)
    {
        var record = codec.ToRecord(happening, format, Dialect.V1);
        var waiting = together.Add(_share, record.Length);
        // One record alone may be larger: the state of a whole cluster.
        if ((waiting <= BytesMax || waiting == record.Length) && _records.Writer.TryWrite(record))
            return;
        if (_records.Writer.TryComplete())
            _overrun.TrySetResult();
    }

    /// <summary>What was sent still arrives.</summary>
    public void Close() => _records.Writer.TryComplete();

    /// <summary>Answers the request with the events. Ends when the stream was closed and everything is written, when the reader is gone, or when it was cut off.</summary>
    /// <param name="http">Answered with 200.</param>
    /// <param name="heartbeat">Sent now and then, so that what stands between does not end an idle stream.</param>
    /// <param name="interval">Between two heartbeats, and before the first.</param>
    /// <param name="time">Times them.</param>
    public async Task Answer(HttpContext http, T heartbeat, TimeSpan interval, TimeProvider time)
    {
        await using var heart = time.CreateTimer(_ => Send(heartbeat), null, interval, interval);
        http.Response.ContentType = format.ContentType();
        var writing = Write(http);
        if (await Task.WhenAny(writing, _overrun.Task) != writing)
            http.Abort();
        await writing;
    }

    /// <summary>Hands out one record after the other, each to be sent as one write, until the stream is closed and empty.</summary>
    public async Task CopyTo(Func<ReadOnlyMemory<byte>, CancellationToken, ValueTask> write, CancellationToken cancel)
    {
        together.Join(_share, CutOff);
        try
        {
            await foreach (var record in _records.Reader.ReadAllAsync(cancel))
            {
                await write(record, cancel);
                together.Take(_share, record.Length);
            }
        }
        finally
        {
            together.Leave(_share);
        }
    }

    private void CutOff()
    {
        _records.Writer.TryComplete();
        _overrun.TrySetResult();
    }

    private async Task Write(HttpContext http)
    {
        try
        {
            await http.Response.Body.FlushAsync(http.RequestAborted);
            await CopyTo(http.Response.Body.WriteAsync, http.RequestAborted);
        }
        catch (Exception e) when (e is OperationCanceledException or IOException)
        {
            // Nobody is left to be told.
        }
    }
}
