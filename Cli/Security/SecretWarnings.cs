namespace MesosOrleans.Cli.Security;

/// <summary>Names what an editor adds to a password unseen. The value is stored unchanged, because a file may need those bytes.</summary>
internal static class SecretWarnings
{
    public static IEnumerable<string> Of(byte[] value)
    {
        if (value is [0xEF, 0xBB, 0xBF, ..] or [0xFF, 0xFE, ..] or [0xFE, 0xFF, ..])
        {
            yield return "the value begins with a byte order mark, which tasks get too; for a password, save it as UTF-8 without one";
        }

        var line = value.AsSpan().TrimEnd("\r\n"u8);
        if (line.Length < value.Length && !line.Contains((byte)'\n') && System.Text.Unicode.Utf8.IsValid(line))
        {
            yield return "the value is one line with a line end, which tasks get too; for a password, pipe it in with printf %s";
        }
    }
}
