using MesosOrleans.Api;

namespace MesosOrleans.Cli.Security;

/// <summary>Names what an editor adds to a password unseen. The value is stored unchanged, because a file may need those bytes.</summary>
internal static class SecretWarnings
{
    /// <summary>An operator who names no role sets the secret of *, and may have meant a team's.</summary>
    public static IEnumerable<string> OfNamesakes(SecretAnswer set, IEnumerable<SecretAnswer> all) =>
        from other in all
        where other.Name == set.Name && other.Role != set.Role
        select $"role {other.Role} has a secret {set.Name} of its own, which is unchanged; to set that one, add --role='{other.Role}'";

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
