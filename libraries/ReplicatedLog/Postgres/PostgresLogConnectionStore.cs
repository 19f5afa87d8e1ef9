using MesosOrleans.Storage;
using Npgsql;

namespace MesosOrleans.Log;

/// <summary>
/// The few connections of one replica. Each new one, before anything is asked over it: refuses a server that may lose what it has confirmed;
/// brings the tables up to date; and creates the replica's row. <see cref="PostgresReplicaPlace"/> notices a replica that has moved.
/// </summary>
internal sealed class PostgresLogConnectionStore : IAsyncDisposable
{
    // A server that hangs holds up nobody for longer.
    private static readonly TimeSpan Usual = TimeSpan.FromSeconds(2);

    // One connection commits; the others read and sweep.
    private const int ConnectionsMax = 8;

    private static readonly (string, string)[] Settings =
    [
        ("plan_cache_mode", "force_generic_plan"), ("jit", "off"),
        ("enable_seqscan", "off"), ("enable_hashjoin", "off"), ("enable_mergejoin", "off"),
    ];

    private const string Place = PostgresReplicaPlace.Query;

    private const string Open = """
        INSERT INTO log_replica (name, place, number, incarnation, status, ensemble_log, ensemble, members, known)
        VALUES ($1, $2, 0, $3, 4, $4, 0, $5, $6)
        ON CONFLICT (name) DO NOTHING
        """;

    private readonly PostgresDatabase _database;
    private readonly NpgsqlConnectionStringBuilder _words;
    private readonly string _log;
    private readonly Func<Guid> _draw;

    public PostgresLogConnectionStore(string connection, string log, Func<Guid> draw, TimeSpan? patience)
    {
        _words = PostgresReplicaAddressStore.Words(connection);
        Name = PostgresReplicaAddressStore.Name(_words);
        _log = log;
        _draw = draw;
        _words.IncludeErrorDetail = false;
        _database = new PostgresDatabase(_words.ConnectionString, new PostgresOptions("mesos log", patience ?? Usual)
        {
            MaxConnections = ConnectionsMax,
            ServerSettings = Settings,
            Initialize = Begin,
        });
    }

    public string Name { get; }

    /// <summary>Lends a connection; every failure of the server is told in words.</summary>
    /// <exception cref="NoAnswerException">It does not answer now.</exception>
    /// <exception cref="StoreException">It must not or cannot be used until somebody changes something.</exception>
    public Task<T> Use<T>(Func<NpgsqlConnection, CancellationToken, Task<T>> use, CancellationToken cancellation) =>
        Explained(_database.Use(connection => use(connection, CancellationToken.None), cancellation));

    /// <summary>The same over the connection that is kept for commits.</summary>
    public Task<T> UseKept<T>(Func<NpgsqlConnection, CancellationToken, Task<T>> use) =>
        Explained(_database.UseKept(connection => use(connection, CancellationToken.None)));

    public ValueTask DisposeAsync() => _database.DisposeAsync();

    private async Task<T> Explained<T>(Task<T> call)
    {
        try
        {
            return await call;
        }
        catch (Exception exception) when (PostgresErrors.IsFailure(exception))
        {
            throw PostgresRefusalStore.Explain(exception, Name, _words);
        }
    }

    private async Task Begin(NpgsqlConnection connection)
    {
        await Check(connection);
        await PostgresSchemaStore.Apply(connection, "log", "replica of the log");
        await CheckHosts(connection);
        await using var where = new NpgsqlCommand(Place, connection);
        var place = (string)(await where.ExecuteScalarAsync())!;
        var none = Ensemble.None;
        await using var open = new NpgsqlCommand(Open, connection)
        {
            Parameters =
            {
                new NpgsqlParameter<string> { TypedValue = _log },
                new NpgsqlParameter<string> { TypedValue = place },
                new NpgsqlParameter<Guid> { TypedValue = _draw() },
                new NpgsqlParameter<Guid> { TypedValue = none.Log },
                new NpgsqlParameter<string> { TypedValue = LogText.Write(none) },
                new NpgsqlParameter<string> { TypedValue = LogText.Write(Sightings.None) },
            },
        };
        await open.ExecuteNonQueryAsync();
    }

    /// <summary>If one list of hosts held two members of the ensemble, one server could vote under both names.</summary>
    private async Task CheckHosts(NpgsqlConnection connection)
    {
        var names = PostgresReplicaAddressStore.Aliases(_words.ConnectionString).Select(alias => alias.Name).ToList();
        if (names.Count == 1)
            return;

        await using var command = new NpgsqlCommand("SELECT members FROM log_replica WHERE name = $1", connection);
        command.Parameters.Add(new NpgsqlParameter<string> { TypedValue = _log });
        if (await command.ExecuteScalarAsync() is string members
            && LogText.ReadEnsemble(members).Members.Intersect(names).ToList() is { Count: > 1 } shared)
        {
            throw new StoreException($"{string.Join(" and ", shared)} are separate replicas of the log, but a list of hosts names "
                + "one primary and its standbys. Give each replica an entry of its own in --log_replicas.");
        }
    }

    private async Task Check(NpgsqlConnection connection)
    {
        await using var command = new NpgsqlCommand(
            "SELECT current_setting('fsync'), current_setting('full_page_writes')", connection);
        await using var reader = await command.ExecuteReaderAsync();
        await reader.ReadAsync();
        foreach (var (setting, value) in new[] { ("fsync", reader.GetString(0)), ("full_page_writes", reader.GetString(1)) })
        {
            if (value != "on")
            {
                throw new StoreException($"{Name}: the server runs with {setting}={value} and may lose in a crash what it has confirmed; "
                    + $"set {setting} = on in its postgresql.conf and reload it.");
            }
        }
    }
}
