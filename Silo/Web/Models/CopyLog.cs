using System.Text;
using MesosOrleans.Following;

namespace MesosOrleans.Pages;

/// <summary>The new lines of one log of a service's copy, as the service's page shows them.</summary>
internal sealed class CopyLog(AgentLog log)
{
    public const int MaxLineChars = 2000;

    public const int WindowBytes = 16 << 10;

    private const string GapMark = "…";

    private readonly LogTail _tail = new(log, WindowBytes);
    private readonly LineSplitter _splitter = new(WindowBytes);
    private bool _isInsideLine;

    /// <param name="hasEnded">The copy writes no more, so a last line without a newline is shown too.</param>
    /// <param name="show">Takes each line at once, so that a read that fails later loses none.</param>
    /// <param name="cancel">Ends the reading.</param>
    public async Task ReadNew(bool hasEnded, Action<string> show, CancellationToken cancel)
    {
        await foreach (var chunk in _tail.ReadNew(cancel))
        {
            if (chunk.Break != LogBreak.None)
            {
                Show(_splitter.Flush(), show);
                _isInsideLine = chunk.Offset > 0;
            }

            if (chunk.Break == LogBreak.Gap)
            {
                show(GapMark);
            }

            Show(_splitter.Append(chunk), show);
        }

        if (hasEnded)
        {
            Show(_splitter.Flush(), show);
        }
    }

    private static string Shorten(string line)
    {
        if (line.Length <= MaxLineChars)
        {
            return line;
        }

        var splitsCharacter = char.IsLowSurrogate(line[MaxLineChars]);
        return line[..(splitsCharacter ? MaxLineChars - 1 : MaxLineChars)];
    }

    private void Show(List<byte[]> lines, Action<string> show)
    {
        foreach (var line in lines)
        {
            // After a skip, the first line lacks its start.
            if (!_isInsideLine)
            {
                show(Shorten(Encoding.UTF8.GetString(line)));
            }

            _isInsideLine = false;
        }
    }
}
