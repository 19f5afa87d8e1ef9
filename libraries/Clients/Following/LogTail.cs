using System.Runtime.CompilerServices;

namespace MesosOrleans.Following;

/// <summary>Follows the end of a log for a view that shows only the newest output. It skips ahead when the writer outruns it.</summary>
/// <param name="log">The log.</param>
/// <param name="windowBytes">The most output that the view wants to catch up on, in the newest file and in the rotated ones.</param>
internal sealed class LogTail(AgentLog log, int windowBytes)
{
    private readonly LogReader _reader = new(log, Math.Min(windowBytes, LogReader.LargestChunkBytes));

    /// <summary>What was written since the last call. It ends even if the writer never pauses.</summary>
    public async IAsyncEnumerable<LogChunk> ReadNew([EnumeratorCancellation] CancellationToken cancel)
    {
        var end = await log.FindEnd(cancel);
        var windowStart = end with { Offset = Math.Max(0, end.Offset - windowBytes) };
        if (_reader.Position == LogPosition.First)
        {
            _reader.Position = end with { Offset = 0 };
        }

        if (_reader.Position.File == end.File && _reader.Position.Offset > end.Offset)
        {
            yield return SkipTo(windowStart, LogBreak.Truncation);
        }

        await foreach (var chunk in ReadRotated(windowStart, cancel))
        {
            yield return chunk;
        }

        if (_reader.Position.File != end.File || _reader.Position.Offset < windowStart.Offset)
        {
            yield return SkipTo(windowStart, LogBreak.Gap);
        }

        while (_reader.Position.File == end.File && _reader.Position.Offset < end.Offset)
        {
            if (await _reader.Next(cancel) is not { } chunk)
            {
                break;
            }

            yield return chunk;
        }
    }

    /// <summary>Reads up to a window of what was rotated away since the last call.</summary>
    private async IAsyncEnumerable<LogChunk> ReadRotated(LogPosition windowStart, [EnumeratorCancellation] CancellationToken cancel)
    {
        var bytesLeft = windowBytes;
        while (_reader.Position.File != windowStart.File && bytesLeft > 0)
        {
            if (await _reader.Next(cancel) is not { } chunk)
            {
                break;
            }

            // The file was deleted or replaced. The oldest file that is left may be far from the end, or not be a log at all.
            if (chunk.Break == LogBreak.Gap)
            {
                yield return SkipTo(windowStart, LogBreak.Gap);
                break;
            }

            bytesLeft -= chunk.Bytes.Length;
            yield return chunk;
        }
    }

    private LogChunk SkipTo(LogPosition position, LogBreak reason)
    {
        _reader.Position = position;
        return new(position.Offset, [], reason);
    }
}
