using Npgsql;

namespace MesosOrleans.Storage;

/// <summary>How a part of the program uses its <see cref="PostgresDatabase"/>. The connection string overrides the defaults.</summary>
/// <param name="ApplicationName">The default name in <c>pg_stat_activity</c>.</param>
/// <param name="Timeout">The default limit for a call and for a connection attempt, in whole seconds.</param>
public sealed record PostgresOptions(string ApplicationName, TimeSpan Timeout)
{
    /// <summary>The default size of the connection pool.</summary>
    public int MaxConnections { get; init; } = 100;

    /// <summary>Server settings for every call. They become SQL literals, so they must be constants.</summary>
    public IReadOnlyList<(string Name, string Value)> ServerSettings { get; init; } = [];

    /// <summary>Runs in a transaction of its own before a call, whenever the server may be another one than before.</summary>
    public Func<NpgsqlConnection, Task>? Initialize { get; init; }
}
