using System.Globalization;
using MesosOrleans.Storage;
using Npgsql;

namespace MesosOrleans.Log;

/// <summary>
/// The name of a replica in PostgreSQL, <c>host:port/database</c>, and the connection string that leads there. The name stands in the
/// ensemble, the rest (user, password, TLS) is for each process to know. A replica with standbys is named after its first host.
/// </summary>
internal static class PostgresReplicaAddressStore
{
    /// <exception cref="StoreException">It is none, or names no server.</exception>
    public static NpgsqlConnectionStringBuilder Words(string connection)
    {
        var words = PostgresDatabase.Parse(connection);
        _ = PostgresAddress.AllOf(words);
        return words;
    }

    public static string Name(NpgsqlConnectionStringBuilder words)
    {
        // The name of a single host is stored in ensembles, so its spelling must not change.
        var (host, port) = PostgresAddress.AllOf(words) is [var first, _, ..] ? first : new PostgresAddress(words.Host!, words.Port);
        host = host.ToLowerInvariant();
        if (host.Contains(':', StringComparison.Ordinal) && !host.StartsWith('['))
            host = $"[{host}]";
        return string.Create(CultureInfo.InvariantCulture, $"{host}:{port}/{words.Database ?? words.Username}");
    }

    /// <summary>Every name that the replica can have in an ensemble, each with a connection string that has that host first.</summary>
    public static IEnumerable<(string Name, string Connection)> Aliases(string connection)
    {
        var words = Words(connection);
        var hosts = words.Host!.Split(',');
        for (var first = 0; first < hosts.Length; first++)
        {
            words.Host = string.Join(',', hosts[first..].Concat(hosts[..first]));
            yield return (Name(words), words.ConnectionString);
        }
    }

    /// <summary>The same user, password and options, and the server and database of the name.</summary>
    /// <exception cref="StoreException">The name is none.</exception>
    public static string Lead(string name, string credentials)
    {
        var slash = name.LastIndexOf('/');
        var colon = slash < 0 ? -1 : name.LastIndexOf(':', slash);
        if (colon <= 0 || slash == name.Length - 1
            || !ushort.TryParse(name.AsSpan(colon + 1, slash - colon - 1), NumberStyles.None, CultureInfo.InvariantCulture, out var port))
        {
            throw new StoreException($"'{name}' is not a log replica in PostgreSQL: expected host:port/database, for example 10.0.0.1:5432/mesos.");
        }

        var words = credentials.Length == 0 ? [] : Words(credentials);
        (words.Host, words.Port, words.Database) = (name[..colon].Trim('[', ']'), port, name[(slash + 1)..]);
        return words.ConnectionString;
    }
}
