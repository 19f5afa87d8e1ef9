using MesosOrleans.Terminal;

namespace MesosOrleans.Cli.Listings;

/// <summary>
/// A table that fits a terminal and cuts nothing: text wraps within its column, and if that is not enough, each row becomes a list of
/// fields. A pipe gets a line for a row.
/// </summary>
internal sealed class TerminalTable(params string[] header)
{
    private const int Gap = 2;

    /// <summary>Narrower text is harder to read than a line that is too long.</summary>
    private const int MinTextWidth = 16;

    private readonly List<string[]> _rows = [];

    public int RowCount => _rows.Count;

    public static TerminalTable Of(string[] header, IEnumerable<string[]> rows)
    {
        var table = new TerminalTable(header);
        foreach (var row in rows) table.Add(row);
        return table;
    }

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
        if (_rows.Count > 0 && WidthOf(widths) > width) return string.Join('\n', _rows.Select(AsFields));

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
            // No column is narrower than its longest word.
            var end = text.LastIndexOf(' ', width);
            lines.Add(text[..end]);
            text = text[end..].TrimStart(' ');
        }

        lines.Add(text);
        return lines;
    }

    private static int WidthOf(int[] columns) => columns.Sum() + (Gap * (columns.Length - 1));

    private string AsFields(string[] row)
    {
        var indent = header.Max(name => name.Length) + Gap;
        return string.Concat(header.Zip(row, (name, cell) => $"{name.PadRight(indent)}{cell}".TrimEnd() + "\n"));
    }

    /// <summary>Only text with blanks wraps, because people copy IDs and names.</summary>
    private int[] Fit(int width)
    {
        var columns = Enumerable.Range(0, header.Length).ToList();
        var widths = columns.Select(column => Longest(column, cell => cell.Length)).ToArray();
        var least = columns.Select(column => Math.Max(Longest(column, LongestWord), MinTextWidth)).ToArray();
        for (var excess = WidthOf(widths) - width; excess > 0; excess--)
        {
            var widest = columns.MaxBy(column => widths[column] - least[column]);
            if (widths[widest] <= least[widest]) break;

            widths[widest]--;
        }

        return widths;

        static int LongestWord(string cell) => cell.Split(' ').Max(word => word.Length);
    }

    private int Longest(int column, Func<string, int> measure) =>
        _rows.Select(row => measure(row[column])).Append(header[column].Length).Max();
}
