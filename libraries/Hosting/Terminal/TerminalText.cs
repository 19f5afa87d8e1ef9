using System.Globalization;

namespace MesosOrleans.Terminal;

/// <summary>Escapes the characters in users' text that a terminal would obey instead of showing.</summary>
internal static class TerminalText
{
    /// <summary>The text on one line, with ESC as <c>\x1b</c>, a newline as <c>\x0a</c>, and so on.</summary>
    public static string Escape(string text) => text.Any(IsControl) ? string.Concat(text.Select(Escape)) : text;

    /// <summary>The same for a message that may have several lines.</summary>
    public static string EscapeLines(string text) => string.Join('\n', text.Split('\n').Select(Escape));

    /// <summary>The text with a space for each control character, for a cell of a table.</summary>
    public static string Blank(string text) => string.Concat(text.Select(c => IsControl(c) ? ' ' : c));

    /// <summary>Includes Unicode's line separators and bidirectional overrides, which break or reorder the rest of a line.</summary>
    public static bool IsControl(char c) => char.IsControl(c) || c is (>= '\u2028' and <= '\u202e') or (>= '\u2066' and <= '\u2069');

    private static string Escape(char c) => !IsControl(c) ? new string(c, 1)
        : c <= 0xff ? string.Create(CultureInfo.InvariantCulture, $"\\x{(int)c:x2}")
        : string.Create(CultureInfo.InvariantCulture, $"\\u{(int)c:x4}");
}
