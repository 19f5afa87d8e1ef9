namespace MesosOrleans.Cli.SandboxFiles;

/// <summary>
/// Merges logs that are printed without a prefix. A log that writes alone passes unchanged and at once. While one log's line is
/// unfinished the others are held back, so that no line has parts of two.
/// </summary>
/// <param name="maxHeldBytes">A log that has more held back does not wait any longer for the unfinished line.</param>
internal sealed class LineMerger(int maxHeldBytes)
{
    private const byte Newline = (byte)'\n';

    private readonly Dictionary<string, byte[]> _held = [];

    /// <summary>The log whose line is unfinished in the output.</summary>
    private string? _writer;

    private bool _hasWriterEnded;

    /// <summary>Returns what to print now.</summary>
    public byte[] Append(string log, ReadOnlySpan<byte> text)
    {
        List<byte> output = [];
        if (log == _writer)
        {
            var newline = text.IndexOf(Newline);
            var restOfLine = newline < 0 ? text.Length : newline + 1;
            Print(log, text[..restOfLine], output);
            text = text[restOfLine..];
        }

        byte[] held = [.. _held.GetValueOrDefault(log, []), .. text];
        Hold(log, held);
        if (_writer is null || _hasWriterEnded || held.Length > maxHeldBytes)
        {
            Release(log, output);
        }

        return [.. output];
    }

    /// <summary>Returns what to print now that the log has ended.</summary>
    public byte[] End(string log)
    {
        List<byte> output = [];
        if (_held.ContainsKey(log))
        {
            Release(log, output);
        }

        if (log == _writer)
        {
            _hasWriterEnded = true;
            Release(log, output);
        }

        return [.. output];
    }

    /// <summary>Prints all whole lines, and then one unfinished line. That is the preferred log's, if it has one.</summary>
    private void Release(string preferred, List<byte> output)
    {
        foreach (var (log, text) in _held.ToList())
        {
            var wholeLines = text.AsSpan().LastIndexOf(Newline) + 1;
            Print(log, text.AsSpan(0, wholeLines), output);
            Hold(log, text[wholeLines..]);
        }

        var next = _held.ContainsKey(preferred) ? preferred : _held.Keys.FirstOrDefault();
        if (next is not null)
        {
            Print(next, _held[next], output);
            _held.Remove(next);
        }
    }

    private void Hold(string log, byte[] text)
    {
        if (text.Length == 0)
        {
            _held.Remove(log);
        }
        else
        {
            _held[log] = text;
        }
    }

    private void Print(string log, ReadOnlySpan<byte> text, List<byte> output)
    {
        if (text.IsEmpty)
        {
            return;
        }

        if (_writer is not null && _writer != log)
        {
            output.Add(Newline);
        }

        output.AddRange(text);
        _writer = text[^1] == Newline ? null : log;
        _hasWriterEnded = false;
    }
}
