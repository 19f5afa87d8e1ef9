using System.Collections.Immutable;
using System.Globalization;
using Npgsql;

namespace MesosOrleans.Storage;

/// <summary>One server of a connection string.</summary>
internal sealed record PostgresAddress(string Host, int Port)
{
    /// <summary>The servers in the order of the connection string.</summary>
    /// <exception cref="StoreException">A host is missing, or a port is invalid.</exception>
    public static ImmutableArray<PostgresAddress> AllOf(NpgsqlConnectionStringBuilder settings) =>
        [.. (settings.Host ?? "").Split(',', StringSplitOptions.TrimEntries).Select(host => Parse(host, settings.Port))];

    public override string ToString() => Host.Contains(':', StringComparison.Ordinal) ? $"[{Host}]:{Port}" : $"{Host}:{Port}";

    private static PostgresAddress Parse(string text, int port)
    {
        var host = text;
        var colon = text.LastIndexOf(':');
        // The colons of an IPv6 address without brackets do not introduce a port.
        if (colon >= 0 && (text.IndexOf(':', StringComparison.Ordinal) == colon || text[colon - 1] == ']'))
        {
            host = text[..colon];
            port = int.TryParse(text.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var own) ? own : 0;
        }

        return host.Length > 0 && port is > 0 and <= ushort.MaxValue
            ? new PostgresAddress(host.Trim('[', ']'), port)
            : throw new StoreException("The connection string lacks a host or has an invalid port: expected Host=HOST[:PORT],...");
    }
}
