using System.Text.RegularExpressions;

namespace MesosOrleans.Services;

/// <summary>Chooses the lines of a failed task's output that say why it has failed.</summary>
internal static partial class OutputExcerpt
{
    public const int MaxLines = 5;

    private const int MaxLineLength = 500;

    /// <summary>The last lines without stack frames. If none names an error, the last earlier line that does comes first.</summary>
    public static string[]? Of(string text)
    {
        var all = text.Split(['\r', '\n'], StringSplitOptions.RemoveEmptyEntries).Where(line => !string.IsNullOrWhiteSpace(line)).ToList();
        var lines = all.FindAll(line => !StackFrame().IsMatch(line));
        var chosen = (lines is [] ? all : lines).TakeLast(MaxLines).ToArray();
        if (chosen is []) return null;

        if (!NamesError(chosen) && lines.FindLast(ErrorWord().IsMatch) is { } reason) chosen[0] = reason;

        return Array.ConvertAll(chosen, Shorten);
    }

    /// <summary>Many programs log everything to standard output, and others only their requests, which explain nothing.</summary>
    public static bool AddsTo(string[] stdout, string[]? stderr) => stderr is null || (NamesError(stdout) && !NamesError(stderr));

    public static bool IsLogFile(string name) => Path.GetExtension(name) is ".log" or ".err" or ".out";

    private static bool NamesError(string[] lines) => Array.Exists(lines, ErrorWord().IsMatch);

    /// <summary>A long line often ends with its reason, so the middle goes.</summary>
    private static string Shorten(string line) => line.Length <= MaxLineLength
        ? line
        : $"{line[..(MaxLineLength / 2)].TrimEnd(Surrogates(line))}…{line[^(MaxLineLength / 2)..].TrimStart(Surrogates(line))}";

    private static char[] Surrogates(string line) => [' ', .. line.Where(char.IsSurrogate).Distinct()];

    /// <summary>Matches the frames of .NET, Java, Node, Python, Ruby and Go.</summary>
    [GeneratedRegex(@"^\s+(at \S|File "".*"", line \d|from \S+:\d|\.\.\. \d+ |--- End of |/\S+\.go:\d)")]
    private static partial Regex StackFrame();

    [GeneratedRegex(@"error|exception|fatal|panic|emerg|denied|refused|failed|cannot|no such|not found",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex ErrorWord();
}
