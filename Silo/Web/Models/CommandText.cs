namespace MesosOrleans.Pages;

internal static class CommandText
{
    /// <summary>Joins arguments as a shell would need them.</summary>
    public static string Join(IEnumerable<string> arguments) => string.Join(' ', arguments.Select(word =>
        word.Length > 0 && word.All(c => char.IsAsciiLetterOrDigit(c) || "-_./:=,@%+".Contains(c, StringComparison.Ordinal))
            ? word
            : $"'{word.Replace("'", @"'\''", StringComparison.Ordinal)}'"));
}
