using System.Buffers;
using System.Globalization;
using System.Net;

namespace MesosOrleans.Libprocess;

public enum ParseResult
{
    NeedMore,
    Message,

    /// <summary>A message was skipped, because its body exceeded the size limit or the budget.</summary>
    TooLarge,

    /// <summary>The input does not begin with a message, and none of it was consumed.</summary>
    OtherProtocol,
}

/// <summary>
/// Parses the messages of one connection from input in pieces of any size. Memory is taken only for bytes that have arrived.
/// <see cref="Head"/> and <see cref="Body"/> describe a result until the next call.
/// </summary>
public sealed class MessageParser(long maxBodyBytes, ByteBudget budget, IPAddress source) : IDisposable
{
    private const int MaxLineBytes = 256;

    private State _state;
    private ArrayBufferWriter<byte>? _body;
    private long _remaining;

    private enum State
    {
        Head,
        ChunkSize,
        Data,
        ChunkEnd,
        Trailer,
    }

    public MessageHead? Head { get; private set; }

    public ReadOnlyMemory<byte> Body => _body?.WrittenMemory ?? default;

    public bool IsWithinMessage => _state != State.Head;

    /// <summary>Reads at most one message, and removes what it consumed from the input.</summary>
    /// <exception cref="InvalidDataException">The framing is broken, so the connection cannot go on.</exception>
    public ParseResult Read(ref ReadOnlySequence<byte> input)
    {
        var reader = new SequenceReader<byte>(input);
        var result = Read(ref reader);
        input = reader.UnreadSequence;
        return result;
    }

    public void Dispose() => ReleaseBody();

    private ParseResult Read(ref SequenceReader<byte> reader)
    {
        if (_state == State.Head)
        {
            ReleaseBody();
            if (MessageHead.Read(ref reader, out var head) is not ParseResult.Message and var result)
            {
                return result;
            }

            (Head, _body, _remaining, _state) = (head, new(), head!.Length ?? 0, head.Length is null ? State.ChunkSize : State.Data);
        }

        while (_state != State.Head)
        {
            if (!(_state == State.Data ? TryReadData(ref reader) : TryReadLine(ref reader)))
            {
                return ParseResult.NeedMore;
            }
        }

        return _body is null ? ParseResult.TooLarge : ParseResult.Message;
    }

    private bool TryReadData(ref SequenceReader<byte> reader)
    {
        var (held, count) = (Body.Length, (int)Math.Min(_remaining, reader.Remaining));
        if (_body is not null && _remaining <= maxBodyBytes - held && budget.TryResize(source, held, held + count))
        {
            reader.TryCopyTo(_body.GetSpan(count)[..count]);
            _body.Advance(count);
        }
        else
        {
            ReleaseBody();
        }

        reader.Advance(count);
        _remaining -= count;
        _state = _remaining > 0 ? State.Data : Head!.Length is null ? State.ChunkEnd : State.Head;
        return _remaining == 0;
    }

    private bool TryReadLine(ref SequenceReader<byte> reader)
    {
        var isWhole = reader.TryReadTo(out ReadOnlySpan<byte> line, (byte)'\n');
        if ((isWhole ? line.Length : reader.Remaining) > MaxLineBytes)
        {
            throw BadChunk();
        }

        _state = _state switch
        {
            _ when !isWhole => _state,
            State.ChunkEnd when line is [(byte)'\r'] => State.ChunkSize,
            State.Trailer when line is [(byte)'\r'] => State.Head,
            State.Trailer when line.Contains((byte)':') => State.Trailer,
            State.ChunkSize when line is [.., (byte)'\r'] && line[..line.IndexOfAny("; \r"u8)] is var size
                && long.TryParse(size, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out _remaining) && _remaining >= 0
                => _remaining == 0 ? State.Trailer : State.Data,
            _ => throw BadChunk(),
        };
        return isWhole;
    }

    private void ReleaseBody()
    {
        budget.TryResize(source, Body.Length, 0);
        _body = null;
    }

    private static InvalidDataException BadChunk() => new("a chunk of the body is malformed");
}
