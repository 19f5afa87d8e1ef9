using System.Text;

namespace MesosOrleans.Pages;

/// <summary>
/// The last lines of a growing file that match a search, like <c>tail -f | grep -iF</c>. An empty search matches all lines.
/// Bytes that are not UTF-8 become replacement characters. Not thread-safe.
/// </summary>
internal sealed class FollowedLog
{
    /// <summary>Bounds the page. See <see cref="LogLine.Weight"/>.</summary>
    public const int WeightMax = 384 << 10;

    private readonly Decoder _decoder = Encoding.UTF8.GetDecoder();
    private readonly Queue<LogLine> _lines = new();
    private readonly AnsiParser _parser;
    private LogLine? _open;
    private bool _skipsLine;
    private int _weight;
    private long _matches;

    /// <param name="offset">The byte at which reading starts. Unless it is 0, the first line is incomplete and is left out.</param>
    /// <param name="search">What a line must contain, in any case.</param>
    public FollowedLog(long offset, string search)
    {
        (Start, Offset, Search, _skipsLine) = (offset, offset, search, offset > 0);
        _parser = new(Keep);
    }

    public string Search { get; }

    public long Start { get; }

    /// <summary>The next byte to read.</summary>
    public long Offset { get; private set; }

    public IEnumerable<LogLine> Lines => _open is null ? _lines : _lines.Append(_open);

    /// <summary>The matching lines, including those that were dropped.</summary>
    public long Matches => _matches + (_open is null ? 0 : 1);

    public bool HasDroppedLines => _matches > _lines.Count;

    public void Append(ReadOnlySpan<byte> bytes)
    {
        Offset += bytes.Length;
        var characters = new char[_decoder.GetCharCount(bytes, flush: false)];
        _decoder.GetChars(bytes, characters, flush: false);
        _parser.Append(characters);
        _open = _parser.OpenLine() is { Text.Length: > 0 } open && open.Matches(Search) ? open : null;
    }

    private void Keep(LogLine line)
    {
        if (!_skipsLine && line.Matches(Search))
        {
            _matches++;
            _lines.Enqueue(line);
            _weight += line.Weight;
        }

        _skipsLine = false;
        while (_weight > WeightMax)
        {
            _weight -= _lines.Dequeue().Weight;
        }
    }
}
