using System.Globalization;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Npgsql;

namespace MesosOrleans.Tests.Support.Postgres;

/// <summary>
/// A PostgreSQL server of its own, durable as in production, in a temporary folder and on a free port of loopback. It can be killed, paused, wiped and
/// restarted; its address stays. Nothing of it is left when it is disposed, or when this process is killed.
/// </summary>
public sealed class PostgresServer : IAsyncDisposable
{
    private const int StartsMax = 5;
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);

    private readonly PostgresKeeper _keeper;
    private readonly string _address;
    private readonly string _settings;
    private int _pid;

    private PostgresServer(PostgresKeeper keeper, string address, string settings)
    {
        _keeper = keeper;
        _address = address;
        _settings = settings;
    }

    /// <summary>Only <see cref="TakeAddressOf"/> changes the port.</summary>
    public int Port { get; private set; }

    /// <summary>Process ID of the postmaster, 0 while it does not run.</summary>
    public int Pid => _pid;

    /// <summary>What the server has logged.</summary>
    public string Log => File.Exists(_keeper.Log) ? File.ReadAllText(_keeper.Log) : "";

    /// <summary>Starts one on loopback and waits until it takes connections.</summary>
    /// <param name="settings">Of postgresql.conf, such as <c>max_connections=20</c>, without blanks.</param>
    public static Task<PostgresServer> Start(params string[] settings) => Start(PostgresPlace.Loopback, settings);

    /// <summary>Starts one there.</summary>
    /// <param name="place">Where.</param>
    /// <param name="settings">As above.</param>
    public static Task<PostgresServer> Start(PostgresPlace place, params string[] settings) =>
        Start(place, PostgresTemplate.CopyTo, settings);

    /// <summary>Starts an asynchronous streaming standby of this server on another port of loopback.</summary>
    public Task<PostgresServer> StartStandby() => Start(PostgresPlace.Loopback, keeper => keeper.Follow(Libpq("postgres")), []);

    /// <summary>Shuts down cleanly. A connected standby receives every commit before this returns.</summary>
    public async Task Stop()
    {
        if (_pid != 0)
        {
            ServerProcesses.Signal("INT", [_pid]);
            await Eventually.Holds("the server has shut down", () => !ServerProcesses.IsAlive(_pid));
            _pid = 0;
        }
    }

    /// <summary>Makes this standby a primary, on its own port.</summary>
    public Task Promote() => Execute("SELECT pg_promote()");

    /// <summary>Stops this primary and promotes its standby, which keeps its own port. No commit is lost.</summary>
    public async Task SwitchOverTo(PostgresServer standby)
    {
        await Execute("""
            DO $$ BEGIN
                WHILE NOT EXISTS (SELECT FROM pg_stat_replication WHERE state = 'streaming') LOOP
                    PERFORM pg_sleep(0.02), pg_stat_clear_snapshot();
                END LOOP;
            END $$
            """);
        await Stop();
        await standby.Promote();
    }

    /// <summary>Kills the other server and restarts this one on its port, as when a virtual IP address moves.</summary>
    public async Task TakeAddressOf(PostgresServer other)
    {
        await other.Kill();
        await Stop();
        Port = other.Port;
        await StartServer();
    }

    /// <summary>Returns the SQL script that <c>pg_dump</c> writes for a database.</summary>
    public Task<string> Dump(string database) => PostgresPrograms.Run("pg_dump", "", "-d", Libpq(database));

    /// <summary>Drops the database if it exists, creates it again and loads a <see cref="Dump"/> in one transaction.</summary>
    public async Task Restore(string database, string dump)
    {
        // The dump is loaded under another name, so that a connected program never sees the database empty.
        var loading = $"{database}_loading";
        await CreateDatabase(loading);
        await PostgresPrograms.Run("psql", dump, "-X", "-q", "-1", "-v", "ON_ERROR_STOP=1", "-f", "-", "-d", Libpq(loading));
        await Execute($"DROP DATABASE IF EXISTS \"{database}\" WITH (FORCE)");
        await Execute($"ALTER DATABASE \"{loading}\" RENAME TO \"{database}\"");
    }

    private string Libpq(string database) =>
        $"host={_keeper.Data} port={Port} user=postgres password={PostgresTemplate.Password} dbname={database}";

    private static async Task<PostgresServer> Start(PostgresPlace place, Func<PostgresKeeper, Task> createData, string[] settings)
    {
        var server = new PostgresServer(
            await PostgresKeeper.Start(place), place.Address, string.Concat(settings.Select(setting => $" -c {setting}")));
        try
        {
            await createData(server._keeper);
            for (var start = 1; ; start++)
            {
                server.Port = place.Port > 0 ? place.Port : FreePorts.Next();
                try
                {
                    await server.StartServer();
                    return server;
                }
                catch (InvalidOperationException) when (start < StartsMax && server.Log.Contains("could not bind", StringComparison.Ordinal))
                {
                    // Somebody else took the port since it was looked up.
                }
            }
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }
    }

    /// <summary>For Npgsql, with user and password. The database must exist; <c>postgres</c> always does.</summary>
    public string ConnectionString(string database = "postgres") =>
        $"Host={_address};Port={Port};Username=postgres;Password={PostgresTemplate.Password};Database={database}"
        + (_address == PostgresPlace.Loopback.Address ? "" : ";SSL Mode=Disable");

    /// <summary>Restarts the server with a self-signed certificate for its address, or for another, and returns that certificate.</summary>
    public async Task<string> EnableTls(string? address = null)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN=database {_address}", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Parse(address ?? _address));
        request.CertificateExtensions.Add(names.Build());
        var now = TimeProvider.System.GetUtcNow();
        using var certificate = request.CreateSelfSigned(now.AddDays(-1), now.AddDays(1));
        var pem = certificate.ExportCertificatePem() + "\n";

        // The server reads only a key that its own user has written.
        await Execute($"COPY (SELECT unnest(string_to_array('{pem}{key.ExportPkcs8PrivateKeyPem()}', E'\\n'))) TO PROGRAM 'cat > tls.pem'");
        foreach (var setting in new[] { "ssl_cert_file = 'tls.pem'", "ssl_key_file = 'tls.pem'", "ssl = on" })
            await Execute($"ALTER SYSTEM SET {setting}");
        await Restart();
        return pem;
    }

    /// <summary>Makes an empty database and answers its connection string.</summary>
    public async Task<string> CreateDatabase(string name)
    {
        await Execute($"CREATE DATABASE \"{name}\"");
        return ConnectionString(name);
    }

    /// <summary>SIGKILL to every process of the server, as when its machine loses power but for the page cache.</summary>
    public async Task Kill()
    {
        if (_pid != 0)
        {
            var family = ServerProcesses.Stop(_pid);
            ServerProcesses.Signal("KILL", family);
            await Eventually.Holds("no process of the server is left", () => !family.Exists(ServerProcesses.IsAlive));
            _pid = 0;
        }
    }

    /// <summary>SIGSTOP to every process: connections are taken by the kernel, and nothing answers.</summary>
    public void Pause() => ServerProcesses.Stop(_pid);

    /// <summary>SIGCONT.</summary>
    public void Resume() => ServerProcesses.Signal("CONT", ServerProcesses.FamilyOf(_pid));

    /// <summary>Starts it on its data again, after a SIGKILL if it runs, and waits until it takes connections.</summary>
    public async Task Restart()
    {
        await Kill();
        await StartServer();
    }

    /// <summary>Kills it and gives it a new and empty data directory, as when a disk was replaced; <see cref="Restart"/> starts it.</summary>
    public async Task Wipe()
    {
        await Kill();
        await PostgresTemplate.CopyTo(_keeper);
    }

    /// <summary>Runs a statement in a connection of its own, which needs no network.</summary>
    public async Task Execute(string sql, string database = "postgres")
    {
        await using var connection = new NpgsqlConnection($"{ConnectionString(database)};Host={_keeper.Data};Pooling=false");
        await connection.OpenAsync();
        await using var command = new NpgsqlCommand(sql, connection);
        await command.ExecuteNonQueryAsync();
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _keeper.DisposeAsync();

    private async Task StartServer()
    {
        _pid = await _keeper.StartServer(string.Create(CultureInfo.InvariantCulture,
            $"-p {Port} -c listen_addresses={_address} -c unix_socket_directories={_keeper.Data} -c dynamic_shared_memory_type=mmap -c shared_buffers=16MB{_settings}"));
        var started = _pid;
        using var limit = new CancellationTokenSource(Limit);
        while (true)
        {
            try
            {
                await Execute("SELECT");
                return;
            }
            catch (NpgsqlException) when (!limit.IsCancellationRequested && ServerProcesses.IsAlive(started))
            {
                // It is not up yet, or recovers.
                await Task.Delay(TimeSpan.FromMilliseconds(20));
            }
            catch (NpgsqlException e)
            {
                _pid = ServerProcesses.IsAlive(started) ? started : 0;
                throw new InvalidOperationException($"PostgreSQL on port {Port} does not start: {e.Message}\n{Log}", e);
            }
        }
    }
}
