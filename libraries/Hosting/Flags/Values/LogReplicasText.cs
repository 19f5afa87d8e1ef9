using System.Collections.Immutable;
using System.Data.Common;

namespace MesosOrleans.Flags;

/// <summary>
/// The text of <c>--log_replicas</c>: databases of PostgreSQL, with commas between or one on each line. Each is a URI or a
/// connection string of Npgsql, and may list hosts. Any other comma is <c>%2C</c> in a URI, and needs lines in a connection string.
/// </summary>
public static class LogReplicasText
{
    private const string Expected = "databases of PostgreSQL with commas between or one on each line, for example "
        + "postgresql://mesos@10.0.0.1/mesos,postgresql://mesos@10.0.0.2/mesos,postgresql://mesos@10.0.0.3/mesos or Host=10.0.0.1;Database=mesos;Username=mesos";

    private const string ExpectedOne = "one replica as 'mesos log status' names it, HOST:PORT/DATABASE, or its database: "
        + "postgresql://mesos@10.0.0.4/mesos or Host=10.0.0.4;Database=mesos;Username=mesos";

    /// <summary>The kind of a flag that holds replicas; its values are connection strings of Npgsql, also of those that were given as URIs.</summary>
    public static FlagKind<ImmutableArray<string>> Kind { get; } = new("CONNECTIONS", Expected, Parse);

    /// <summary>The kind of a flag that holds one replica: its name, or a connection string of Npgsql, also if it was given as URI.</summary>
    public static FlagKind<string> One { get; } = new("REPLICA", ExpectedOne, ParseOne);

    /// <summary>Reads the connection strings. Whether their words are known is for Npgsql to say.</summary>
    /// <param name="text">At least one database.</param>
    /// <returns>Connection strings in the order of the text.</returns>
    /// <exception cref="FormatException">One is no URI and no connection string, or one database is named twice. The text itself is not in
    /// the message: it may hold a password.</exception>
    public static ImmutableArray<string> Parse(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        var lines = text.Contains('\n', StringComparison.Ordinal);
        var items = lines ? [.. text.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)] : Split(text);
        var words = items.Select((item, i) => ReadOne(item, i + 1)).ToList();
        var places = words.ConvertAll(Place);
        return places.GroupBy(place => place).FirstOrDefault(place => place.Count() > 1) is { } twice
            ? throw new FormatException($"{twice.Key} is named twice: give each replica its own database and server")
            : [.. words.Select(one => one.ConnectionString)];
    }

    private static string ParseOne(string text)
    {
        if (text.Contains('=', StringComparison.Ordinal) || text.Contains("://", StringComparison.Ordinal))
            return Parse(text) is [var one] ? one : throw new FormatException($"the value names several replicas: expected {ExpectedOne}");

        var slash = text.LastIndexOf('/');
        return slash > 0 && slash < text.Length - 1 && text.LastIndexOf(':', slash) is var colon and > 0 && ushort.TryParse(text.AsSpan(colon + 1, slash - colon - 1), out _)
            ? text : throw new FormatException($"the value is not a replica: expected {ExpectedOne}");
    }

    private static DbConnectionStringBuilder ReadOne(string item, int number)
    {
        try
        {
            var words = PostgresUri.IsUri(item) ? PostgresUri.Parse(item) : new DbConnectionStringBuilder { ConnectionString = item };
            if (Value(words, "Host", "Server") is { Length: > 0 } && Value(words, "Database", "DB") is { Length: > 0 })
                return words;
        }
        catch (RedactedFormatException exception)
        {
            throw new RedactedFormatException($"in its entry {number}, {exception.Message}");
        }
        catch (ArgumentException)
        {
            // Its message repeats the text.
        }

        throw new FormatException($"its entry {number} names no host and database: expected {Expected}");
    }

    /// <summary>Splits at commas, except at those within the list of one replica's hosts.</summary>
    private static List<string> Split(string text)
    {
        List<string> items = [];
        foreach (var piece in text.Split(',', StringSplitOptions.TrimEntries))
        {
            if (items.Count > 0 && EndsInHosts(items[^1]) && !StartsEntry(piece))
                items[^1] += $",{piece}";
            else
                items.Add(piece);
        }

        return items;
    }

    private static bool EndsInHosts(string item) =>
        !PostgresUri.IsUri(item) ? Keyword(item.Split(';')[^1]) is "host" or "server"
        : item.Contains('?', StringComparison.Ordinal) ? Keyword(item.Split('?', '&')[^1]) is "host" or "port"
        : item.AsSpan().Count('/') == 2;

    private static bool StartsEntry(string piece) => piece.Length == 0 || PostgresUri.IsUri(piece) || Keyword(piece) is not null;

    private static string? Keyword(string text) =>
        text.Split('=', 2) is [var name, _] && name.All(c => char.IsAsciiLetter(c) || c == ' ') ? name.Trim().ToLowerInvariant() : null;

    private static string Place(DbConnectionStringBuilder words) =>
        $"{Value(words, "Host", "Server")}:{Value(words, "Port") ?? "5432"}/{Value(words, "Database", "DB")}".ToLowerInvariant();

    private static string? Value(DbConnectionStringBuilder words, params string[] names)
    {
        foreach (var name in names)
        {
            if (words.TryGetValue(name, out var value))
                return value as string;
        }

        return null;
    }
}
