using Npgsql;

namespace MesosOrleans.Tests.Support.Postgres;

/// <summary>PgBouncer in transaction mode on a free port of loopback. All clients of a database share one server session.</summary>
public sealed class PgBouncer : IAsyncDisposable
{
    // The shell ends PgBouncer when its standard input closes, so a killed test leaves nothing running.
    private const string Script = """PATH=$PATH:/usr/sbin; command -v pgbouncer || exit 1; pgbouncer "$@" & read -r _; kill -KILL $!""";

    private readonly TemporaryFolder _folder = new();
    private TestProgram _program = null!;

    private PgBouncer()
    {
    }

    public int Port { get; } = FreePorts.Next();

    public static async Task<PgBouncer> Start(PostgresServer server)
    {
        var pooler = new PgBouncer();
        File.SetUnixFileMode(pooler._folder.Path, File.GetUnixFileMode(pooler._folder.Path) | UnixFileMode.OtherExecute);
        string[] user = Environment.UserName == "root" ? ["-u", "postgres"] : [];
        pooler._program = TestProgram.StartCommand(["sh", "-c", Script, "sh", .. user, pooler.Configure(server)]);
        try
        {
            await pooler._program.Says("process up");
            return pooler;
        }
        catch
        {
            await pooler.DisposeAsync();
            throw;
        }
    }

    /// <summary>The connection string that reaches the same database through PgBouncer.</summary>
    public string Route(string connection) => new NpgsqlConnectionStringBuilder(connection) { Port = Port }.ConnectionString;

    public async ValueTask DisposeAsync()
    {
        if (!_program.HasExited)
            await _program.Type("\n");
        await _program.Exit();
        await _program.DisposeAsync();
        _folder.Dispose();
    }

    private string Configure(PostgresServer server) => _folder.File("pgbouncer.ini", $"""
        [databases]
        * = host=127.0.0.1 port={server.Port}
        [pgbouncer]
        listen_addr = 127.0.0.1
        listen_port = {Port}
        unix_socket_dir =
        auth_type = scram-sha-256
        auth_file = {_folder.File("users", $"\"postgres\" \"{PostgresTemplate.Password}\"\n")}
        pool_mode = transaction
        default_pool_size = 1
        server_login_retry = 1

        """);
}
