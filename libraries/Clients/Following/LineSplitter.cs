namespace MesosOrleans.Following;

/// <summary>Makes whole lines of a log's chunks, so that the lines of several logs can be merged. The lines have no newline.</summary>
/// <param name="maxPendingBytes">A longer unfinished line is cut, so that a task without newlines cannot fill the memory.</param>
internal sealed class LineSplitter(int maxPendingBytes)
{
    private const int MaxContinuationBytes = 3;

    private byte[] _pending = [];

    /// <summary>Returns the lines that the chunk completes. A break ends the unfinished line, because its rest is lost.</summary>
    public List<byte[]> Append(LogChunk chunk)
    {
        var lines = chunk.Break == LogBreak.None ? [] : Flush();
        ReadOnlySpan<byte> rest = [.. _pending, .. chunk.Bytes];
        for (var end = rest.IndexOf((byte)'\n'); end >= 0; end = rest.IndexOf((byte)'\n'))
        {
            lines.Add(rest[..end].ToArray());
            rest = rest[(end + 1)..];
        }

        while (rest.Length > maxPendingBytes)
        {
            var cut = FindCut(rest);
            lines.Add(rest[..cut].ToArray());
            rest = rest[cut..];
        }

        _pending = rest.ToArray();
        return lines;
    }

    /// <summary>Returns the unfinished line, if there is one. Call it at the end of the log.</summary>
    public List<byte[]> Flush()
    {
        List<byte[]> lines = _pending.Length == 0 ? [] : [_pending];
        _pending = [];
        return lines;
    }

    /// <summary>The cut moves back to the start of a UTF-8 character, so that both lines stay valid text.</summary>
    private int FindCut(ReadOnlySpan<byte> text)
    {
        for (var cut = maxPendingBytes; cut >= maxPendingBytes - MaxContinuationBytes; cut--)
        {
            var isContinuation = (text[cut] & 0b1100_0000) == 0b1000_0000;
            if (!isContinuation)
            {
                return cut;
            }
        }

        return maxPendingBytes;
    }
}
