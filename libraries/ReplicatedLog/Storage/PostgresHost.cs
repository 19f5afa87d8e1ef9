using System.Globalization;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using MesosOrleans.Connection;
using Npgsql;

namespace MesosOrleans.Storage;

/// <summary>
/// The connections to one address, which is a server or a pooler such as PgBouncer.
///
/// A direct connection is checked and configured once, and it prepares its statements. Behind a pooler each transaction can get another
/// session, or even another server, while our connection stays open. There each call is a transaction that applies the settings locally
/// and checks the server first, and nothing is prepared.
/// </summary>
internal sealed class PostgresHost : IAsyncDisposable
{
    private const string Writable = "NOT current_setting('transaction_read_only')::boolean";

    // A restart, a failover and a restore each change this value.
    private const string Identity = """
        concat_ws('/', extract(epoch FROM pg_postmaster_start_time()), (SELECT oid FROM pg_database WHERE datname = current_database()),
            to_regclass('mesos_schema')::oid)
        """;

    // A migration goes on after its caller has given up, so that a later call finds it done.
    private static readonly TimeSpan InitializeTimeout = TimeSpan.FromSeconds(30);

    private readonly ConditionalWeakTable<Socket, object?> _configured = [];
    private readonly NpgsqlDataSource _direct;
    private readonly Lazy<NpgsqlDataSource> _pooler;
    private readonly Func<NpgsqlConnection, Task>? _initialize;
    private readonly TimeSpan _timeout;
    private readonly string _configureSession;
    private readonly string _configureTransaction;
    private volatile string? _initializedIdentity;
    private volatile bool _disposed;
    private NpgsqlConnection? _kept;

    public PostgresHost(PostgresAddress address, string connection, PostgresOptions options)
    {
        Address = address;
        _initialize = options.Initialize;
        _timeout = options.Timeout;
        _direct = CreateSource(address, connection, preparedStatements: 16);
        _pooler = new(() => CreateSource(address, connection, preparedStatements: 0));
        _configureSession = ConfigureText(options, local: false);
        _configureTransaction = ConfigureText(options, local: true);
    }

    public PostgresAddress Address { get; }

    /// <summary>The system identifier, which standbys share, and the timeline, which each promotion raises.</summary>
    /// <exception cref="NoPrimaryException">The server takes no writes.</exception>
    public async Task<(long System, long Timeline)> ReadTimeline()
    {
        // An idle connection may have broken long ago, so the probe opens a new one.
        await DropConnections();
        await using var connection = await (_pooler.IsValueCreated ? _pooler.Value : _direct).OpenConnectionAsync();
        var file = await AskPrimary<string>(connection, "pg_walfile_name(pg_current_wal_lsn())");
        return (await AskPrimary<long>(connection, "(SELECT system_identifier FROM pg_control_system())"),
            long.Parse(file.AsSpan(0, 8), NumberStyles.HexNumber, CultureInfo.InvariantCulture));
    }

    /// <summary>Runs a call. Any failure drops all connections, because the address may lead to another server by now.</summary>
    public async Task<T> Run<T>(PostgresCall<T> call)
    {
        var connection = call.KeepsConnection ? Interlocked.Exchange(ref _kept, null) : null;
        try
        {
            if (connection is null && !_pooler.IsValueCreated)
            {
                connection = await _direct.OpenConnectionAsync();
                if (!await TryConfigureSession(connection))
                {
                    _direct.Clear();
                    await connection.DisposeAsync();
                    connection = null;
                }
            }

            if (connection is null)
            {
                connection = await _pooler.Value.OpenConnectionAsync();
                return await Execute(connection, await BeginBehindPooler(connection), call);
            }

            var result = await Execute(connection, call.NeedsTransaction ? await connection.BeginTransactionAsync() : null, call);
            if (call.KeepsConnection && !_disposed)
                connection = Interlocked.Exchange(ref _kept, connection);
            return result;
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            await DropConnections();
            throw;
        }
        finally
        {
            if (connection is not null)
                await Release(connection);
        }
    }

    public async ValueTask DisposeAsync()
    {
        _disposed = true;
        await DropConnections();
        await _direct.DisposeAsync();
        if (_pooler.IsValueCreated)
            await _pooler.Value.DisposeAsync();
    }

    private static NpgsqlDataSource CreateSource(PostgresAddress address, string connection, int preparedStatements)
    {
        var builder = new NpgsqlDataSourceBuilder(PostgresTls.WithDefaultMode(connection, address.Host));
        var settings = builder.ConnectionStringBuilder;
        (settings.Host, settings.Port) = address;
        settings.MaxAutoPrepare = preparedStatements;
        settings.AutoPrepareMinUsages = 2;
        builder.UseSslClientAuthenticationOptionsCallback(TlsSettings.DisableDownloads);
        // Npgsql loads types under a command timeout, which blocks. We use built-in types only.
        return builder.ConfigureTypeLoading(types => types.EnableTypeLoading(false)).Build();
    }

    private static string ConfigureText(PostgresOptions options, bool local)
    {
        // The server does not notice a closed socket while it waits for a lock, and a frozen silo must not keep its locks.
        var limit = $"{(long)Math.Max(0, options.Timeout.TotalSeconds)}s";
        (string Name, string Value)[] settings =
            [("lock_timeout", limit), ("idle_in_transaction_session_timeout", limit), .. options.ServerSettings];
        return $"{Identity}, set_config('synchronous_commit', "
            + $"CASE current_setting('synchronous_commit') WHEN 'remote_apply' THEN 'remote_apply' ELSE 'on' END, {local})"
            + string.Concat(settings.Select(setting => $", set_config('{setting.Name}', '{setting.Value}', {local})"));
    }

    private static Task<T> Execute<T>(NpgsqlConnection connection, NpgsqlTransaction? transaction, PostgresCall<T> call)
    {
        call.ThrowIfAbandoned();
        return PostgresDeadline.Run(connection, call.Timeout, async () =>
        {
            var result = await call.Work(connection);
            if (transaction is not null)
                await transaction.CommitAsync();
            return result;
        });
    }

    /// <summary>Returns false if the connection leads to a pooler, which gives its clients invented process IDs.</summary>
    private async ValueTask<bool> TryConfigureSession(NpgsqlConnection connection)
    {
        var socket = PostgresDeadline.SocketOf(connection);
        if (_configured.TryGetValue(socket, out _))
            return true;
        if (await AskPrimary<int>(connection, "pg_backend_pid()") != connection.ProcessID)
            return false;

        await AskPrimary<string>(connection, _configureSession);
        if (_initialize is not null)
            await Initialize(connection, await connection.BeginTransactionAsync());
        _configured.Add(socket, null);
        return true;
    }

    private async Task<NpgsqlTransaction> BeginBehindPooler(NpgsqlConnection connection)
    {
        var initialized = _initializedIdentity;
        while (true)
        {
            var transaction = await connection.BeginTransactionAsync();
            var identity = await AskPrimary<string>(connection, _configureTransaction);
            if (_initialize is null || identity == initialized)
                return transaction;

            await Initialize(connection, transaction);
            _initializedIdentity = initialized = identity;
        }
    }

    private Task<bool> Initialize(NpgsqlConnection connection, NpgsqlTransaction transaction) =>
        PostgresDeadline.Run(connection, InitializeTimeout, async () =>
        {
            await _initialize!(connection);
            await transaction.CommitAsync();
            return true;
        });

    /// <summary>Evaluates the columns and returns the first one.</summary>
    private Task<T> AskPrimary<T>(NpgsqlConnection connection, string columns) => PostgresDeadline.Run(connection, _timeout, async () =>
    {
        await using var command = new NpgsqlCommand($"SELECT {columns} WHERE {Writable}", connection);
        return (T)(await command.ExecuteScalarAsync() ?? throw new NoPrimaryException(
            "the server is a standby or read-only; name its primary, or promote it if the primary is gone for good"));
    });

    /// <summary>Closing rolls an open transaction back, which can hang like any statement.</summary>
    private async ValueTask Release(NpgsqlConnection connection)
    {
        try
        {
            if (connection.State == System.Data.ConnectionState.Open)
            {
                await PostgresDeadline.Run(connection, _timeout, async () =>
                {
                    await connection.CloseAsync();
                    return true;
                });
            }
        }
        catch (Exception e) when (PostgresErrors.IsFailure(e))
        {
            // The server rolls back when the connection breaks.
        }

        await connection.DisposeAsync();
    }

    private async ValueTask DropConnections()
    {
        _initializedIdentity = null;
        _direct.Clear();
        if (_pooler.IsValueCreated)
            _pooler.Value.Clear();
        if (Interlocked.Exchange(ref _kept, null) is { } kept)
            await kept.DisposeAsync();
    }
}
