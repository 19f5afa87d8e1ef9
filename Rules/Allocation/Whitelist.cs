using System.Collections.Frozen;
using MesosOrleans.Flags;

namespace MesosOrleans.Allocation;

/// <summary>Which slaves may be offered at all, by host name (<c>--whitelist</c>, rule 7.10).</summary>
public sealed class Whitelist
{
    private readonly FrozenSet<string>? _hostnames;

    private Whitelist(FrozenSet<string>? hostnames) => _hostnames = hostnames;

    /// <summary>Every slave.</summary>
    public static Whitelist Everybody { get; } = new(null);

    /// <summary>No slave. Applies until the file can be read.</summary>
    public static Whitelist Nobody { get; } = Parse("");

    /// <summary>Reads a list: one host name a line; blanks, comments and empty lines do not count. An empty list allows nobody.</summary>
    public static Whitelist Parse(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        var hostnames = CommentedText.Entries(text).Select(entry => entry.Text.Split([";", "//"], StringSplitOptions.TrimEntries)[0]);
        return new Whitelist(hostnames.Select(name => name.TrimEnd('.')).ToFrozenSet(StringComparer.OrdinalIgnoreCase));
    }

    /// <summary>As in DNS, letter case and a final dot do not count.</summary>
    public bool Allows(string hostname) => _hostnames?.Contains(hostname.TrimEnd('.')) ?? true;
}
