namespace MesosOrleans.Pages;

/// <summary>A line without its escape sequences, and the positions at which its style changes.</summary>
internal sealed class LogLine(string text, (int Start, AnsiStyle Style)[] styles)
{
    // An element costs the browser about as much as this many characters.
    private const int ElementWeight = 16;

    public string Text => text;

    public int Weight => text.Length + (ElementWeight * (styles.Length + 1));

    public bool Matches(string search) => text.Contains(search, StringComparison.OrdinalIgnoreCase);

    /// <summary>Cuts the line wherever its style changes, and around each match.</summary>
    public IEnumerable<(string Text, AnsiStyle Style, bool IsMatch)> Runs(string search)
    {
        var match = Find(0);
        for (var i = 0; i < styles.Length; i++)
        {
            var styleEnd = i + 1 < styles.Length ? styles[i + 1].Start : text.Length;
            for (var at = styles[i].Start; at < styleEnd;)
            {
                var end = Math.Min(styleEnd, at < match ? match : match + search.Length);
                yield return (text[at..end], styles[i].Style, at >= match);
                (at, match) = (end, end == match + search.Length ? Find(end) : match);
            }
        }

        int Find(int from) =>
            search.Length > 0 && text.IndexOf(search, from, StringComparison.OrdinalIgnoreCase) is >= 0 and var found ? found : text.Length;
    }
}
