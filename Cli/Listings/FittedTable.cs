using MesosOrleans.Terminal;

namespace MesosOrleans.Cli.Listings;

/// <summary>Shortens the widest columns of a table until its lines fit a terminal.</summary>
internal static class FittedTable
{
    private const int Gap = 2;
    private const int MinWidth = 8;
    private const int DefaultWidth = 100;

    /// <summary>The width of the terminal, up to 100 columns. A pipe has no limit.</summary>
    public static int OutputWidth => Console.IsOutputRedirected ? int.MaxValue
        : Console.WindowWidth is > 0 and < DefaultWidth and var columns ? columns
        : DefaultWidth;

    /// <param name="header">The names of the columns.</param>
    /// <param name="rows">The cells.</param>
    /// <param name="flexible">How many columns, from the left, may be shortened.</param>
    /// <param name="width">The longest line.</param>
    public static TextTable Of(string[] header, IReadOnlyList<string[]> rows, int flexible, int width)
    {
        var widths = header.Select((name, column) => rows.Select(row => row[column].Length).Append(name.Length).Max()).ToArray();
        for (var excess = widths.Sum() + Gap * (widths.Length - 1) - width; excess > 0; excess--)
        {
            var widest = Enumerable.Range(0, flexible).MaxBy(Spare);
            if (Spare(widest) <= 0) break;
            widths[widest]--;
        }

        var table = new TextTable(header);
        foreach (var row in rows)
        {
            table.Add([.. row.Zip(widths, Shorten)]);
        }

        return table;

        int Spare(int column) => widths[column] - Math.Max(MinWidth, header[column].Length);
    }

    // The middle goes, because IDs and names tend to differ at their end, and host names at their start.
    private static string Shorten(string text, int width)
    {
        if (text.Length <= width) return text;
        var (head, tail) = ((width - 1) / 2, width / 2);
        if (char.IsLowSurrogate(text[head])) head--;
        if (char.IsLowSurrogate(text[^tail])) tail--;
        return $"{text[..head]}…{text[^tail..]}";
    }
}
