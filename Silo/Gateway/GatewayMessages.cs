using System.Buffers;
using System.Buffers.Binary;
using System.IO.Pipelines;

namespace MesosOrleans.Authentication;

/// <summary>
/// Reads what clients send to a gateway message by message, and passes on what <see cref="FrameHead"/> lets pass: none that is too long, or not whole in time, and not too many at once. One for all connections of a silo.
/// </summary>
internal sealed class GatewayMessages(Turnstile turnstile, TimeProvider time)
{
    private const int PreambleMax = 1024;

    /// <summary>As Orleans's own limits.</summary>
    private const int HeadMax = 10 << 20, BodyMax = 100 << 20;

    /// <summary>All that waits for the rest of a message, of all connections.</summary>
    private const long HeldMax = 512 << 20;

    /// <summary>A message that has begun, the first one included, has to end within this time.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly HeldMessages _held = new(HeldMax);

    /// <summary>Passes one connection's messages on until it ends.</summary>
    /// <exception cref="RefusedFrameException">One may not pass: the connection is to end.</exception>
    public async Task Pass(PipeReader from, PipeWriter to)
    {
        var held = 0L;
        using var patience = new CancellationTokenSource(Patience, time);
        try
        {
            await Pass(from, new GatewayLane(turnstile, to, time), patience, now =>
            {
                var before = held;
                held = now;
                if (!_held.TryHold(before, now))
                {
                    throw new RefusedFrameException($"it is incomplete, and incomplete messages already fill {HeldMax >> 20} MiB");
                }
            });
        }
        catch (OperationCanceledException) when (patience.IsCancellationRequested)
        {
            throw new RefusedFrameException($"it was still incomplete after {Patience.TotalSeconds:0} seconds");
        }
        finally
        {
            _held.TryHold(held, 0);
        }
    }

    private async Task Pass(PipeReader from, GatewayLane lane, CancellationTokenSource patience, Action<long> hold)
    {
        var (hasPreamble, isPartial) = (false, true);
        byte[]? client = null;
        // Each message that is too many pays with its own short wait: a busy client's batches grow meanwhile, and none of its tasks stands still.
        var pace = new TokenBucket(burst: 5_000, perSecond: 5_000, time);
        while (!lane.IsClosed)
        {
            var (rest, limit) = (pace.Wait, isPartial ? patience.Token : CancellationToken.None);
            var read = await lane.During(rest > TimeSpan.Zero ? ReadAfter(rest, from, limit) : from.ReadAsync(limit));
            var (waiting, messages) = (read.Buffer, 0);
            for (; Size(waiting, hasPreamble) is { } size && waiting.Length >= size.Total; messages++)
            {
                if (hasPreamble && IsCall(InOnePiece(waiting.Slice(size.Prefix, size.Head)), ref client))
                {
                    lane.Add(waiting.Slice(0, size.Total));
                }
                else
                {
                    lane.Overtake(waiting.Slice(0, size.Total));
                }

                hasPreamble = true;
                waiting = waiting.Slice(size.Total);
            }

            hold(waiting.Length);
            var beginsMessage = !waiting.IsEmpty && (messages > 0 || !isPartial);
            if (messages > 0)
            {
                // The time that the silo takes is not the client's.
                isPartial = false;
                patience.CancelAfter(Timeout.InfiniteTimeSpan);
            }

            from.AdvanceTo(waiting.Start, read.Buffer.End);
            if (read.IsCompleted || read.IsCanceled)
            {
                await lane.Flush(waitingMax: 0);
                return;
            }

            await lane.Flush(GatewayLane.WaitingMax);
            pace.Spend(messages);
            if (beginsMessage)
            {
                isPartial = true;
                patience.CancelAfter(Patience);
            }
        }
    }

    private async ValueTask<ReadResult> ReadAfter(TimeSpan rest, PipeReader from, CancellationToken limit)
    {
        await Task.Delay(rest, time, limit);
        return await from.ReadAsync(limit);
    }

    /// <exception cref="RefusedFrameException">It may not pass.</exception>
    private static bool IsCall(ReadOnlySpan<byte> head, ref byte[]? client) =>
        FrameHead.Judge(head, ref client) is { } refusal ? throw new RefusedFrameException(refusal) : !FrameHead.IsAnswer(head);

    private static ReadOnlySpan<byte> InOnePiece(ReadOnlySequence<byte> bytes) => bytes.IsSingleSegment ? bytes.FirstSpan : bytes.ToArray();

    /// <summary>How long the next message is; null if that is not there yet. The preamble has one length before it, a message two: of its head and of its body.</summary>
    private static (int Prefix, int Head, long Total)? Size(ReadOnlySequence<byte> waiting, bool hasPreamble)
    {
        var prefix = hasPreamble ? 2 * sizeof(int) : sizeof(int);
        if (waiting.Length < prefix)
        {
            return null;
        }

        Span<byte> lengths = stackalloc byte[prefix];
        waiting.Slice(0, prefix).CopyTo(lengths);
        var head = BinaryPrimitives.ReadInt32LittleEndian(lengths);
        var body = hasPreamble ? BinaryPrimitives.ReadInt32LittleEndian(lengths[sizeof(int)..]) : 0;
        return head < 0 || body < 0 || head > (hasPreamble ? HeadMax : PreambleMax) || body > BodyMax
            ? throw new RefusedFrameException($"it has impossible lengths ({head} and {body} bytes)")
            : (prefix, head, (long)prefix + head + body);
    }
}

/// <summary>A client sent what a gateway does not take; the message says what.</summary>
internal sealed class RefusedFrameException(string reason) : Exception(reason);
