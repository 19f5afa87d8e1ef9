using MesosOrleans.Terminal;

namespace MesosOrleans.Cli.Listings;

/// <summary>A table whose long cells wrap within their columns on a terminal, so nothing is cut. A pipe gets a line for a row.</summary>
internal sealed class TerminalTable(params string[] header)
{
    private const int Gap = 2;

    /// <summary>Narrower text is harder to read than a line that is too long.</summary>
    private const int MinTextWidth = 20, MinWordWidth = 12;

    private readonly List<string[]> _rows = [];

    public int RowCount => _rows.Count;

    public void Add(params string[] cells) => _rows.Add(Array.ConvertAll(cells, TerminalText.Blank));

    /// <param name="paintRow">Colours a line, given the number of its row.</param>
    public string Render(Func<int, string, string>? paintRow = null)
    {
        var hasWidth = !Console.IsOutputRedirected && Console.WindowWidth > 0;
        return Render(hasWidth ? Console.WindowWidth : int.MaxValue, paintRow);
    }

    public string Render(int width, Func<int, string, string>? paintRow = null)
    {
        var widths = Fit(width);
        var table = new TextTable(header);
        List<int> rowOfLine = [];
        foreach (var (index, row) in _rows.Index())
        {
            var cells = row.Zip(widths, Wrap).ToList();
            for (var line = 0; line < cells.Max(cell => cell.Count); line++)
            {
                table.Add([.. cells.Select(cell => cell.ElementAtOrDefault(line) ?? "")]);
                rowOfLine.Add(index);
            }
        }

        return table.Render(paintRow is null ? null : (line, text) => paintRow(rowOfLine[line], text));
    }

    private static List<string> Wrap(string text, int width)
    {
        List<string> lines = [];
        while (text.Length > width)
        {
            var end = text.LastIndexOf(' ', width);
            if (end <= 0) end = char.IsLowSurrogate(text[width]) ? width - 1 : width;

            lines.Add(text[..end]);
            text = text[end..].TrimStart(' ');
        }

        lines.Add(text);
        return lines;
    }

    /// <summary>Text with blanks wraps first, because people copy IDs and names.</summary>
    private int[] Fit(int width)
    {
        var columns = Enumerable.Range(0, header.Length).ToList();
        var widths = columns.Select(column => Longest(column, cell => cell.Length)).ToArray();
        var words = columns.Select(column => Longest(column, cell => cell.Split(' ').Max(word => word.Length))).ToArray();
        Shrink(column => Math.Max(words[column], MinTextWidth));
        Shrink(column => Math.Max(header[column].Length, MinTextWidth));
        Shrink(column => Math.Max(header[column].Length, MinWordWidth));
        return widths;

        void Shrink(Func<int, int> leastOf)
        {
            for (var excess = widths.Sum() + (Gap * (widths.Length - 1)) - width; excess > 0; excess--)
            {
                var widest = columns.MaxBy(column => widths[column] - leastOf(column));
                if (widths[widest] <= leastOf(widest)) return;

                widths[widest]--;
            }
        }
    }

    private int Longest(int column, Func<string, int> measure) =>
        _rows.Select(row => measure(row[column])).Append(header[column].Length).Max();
}
