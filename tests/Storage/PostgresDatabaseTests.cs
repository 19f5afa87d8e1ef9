using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using MesosOrleans.Flags;
using MesosOrleans.Log;
using MesosOrleans.Storage;
using MesosOrleans.Tests.Support;
using MesosOrleans.Tests.Support.Postgres;
using Npgsql;
using Xunit;

namespace MesosOrleans.Tests.Storage;

public sealed class PostgresDatabaseTests(OneServer one)
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_statement_that_times_out_loses_its_connection_and_no_cancel_request_is_sent()
    {
        await using var database = Open($"{one.Server.ConnectionString()};Command Timeout=1;Maximum Pool Size=1");
        var first = await Retried<int>(database, "SELECT pg_backend_pid()");

        var late = await Assert.ThrowsAsync<TimeoutException>(() => Ask<object>(database, "SELECT pg_sleep(600)"));

        Assert.Equal("no answer within 1 s", late.Message);
        // The pool has room again, and the server still sleeps: Npgsql's blocking cancel request would have woken it.
        Assert.Equal("PgSleep", await Retried<string>(database, $"SELECT wait_event FROM pg_stat_activity WHERE pid = {first}"));
    }

    [Fact]
    public async Task Cancelling_a_command_does_not_wait_for_a_hanging_server()
    {
        await using var server = await PostgresServer.Start();
        // With these settings a cancel request of Npgsql would block for ever.
        await using var database = Open($"{server.ConnectionString()};Timeout=0;Command Timeout=0");
        await using var source = new BufferedDataSource(database);
        await using var command = source.CreateCommand("SELECT 1");
        await command.ExecuteScalarAsync(Cancel);
        server.Pause();
        using var cancel = new CancellationTokenSource();
        var hanging = command.ExecuteReaderAsync(cancel.Token);

        await cancel.CancelAsync().WaitAsync(TimeSpan.FromMinutes(1), Cancel);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => hanging);
    }

    [Theory]
    [InlineData("dead")]
    [InlineData("hanging")]
    [InlineData("read-only")]
    public async Task Writes_move_to_the_promoted_standby_when_the_primary_is(string fate)
    {
        const string Write = "INSERT INTO t VALUES (inet_server_port()) RETURNING port";
        await using var primary = await PostgresServer.Start();
        await primary.Execute("CREATE TABLE t (port integer)");
        await using var standby = await primary.StartStandby();
        await using var database = Open(FromUri("Command%20Timeout=1&target_session_attrs=read-write", primary, standby));
        Assert.Equal(primary.Port, await Retried<int>(database, Write));

        if (fate == "dead")
            await primary.Kill();
        else if (fate == "hanging")
            primary.Pause();
        else
            await Configure(primary, "default_transaction_read_only = on");
        await standby.Promote();

        await Eventually.Holds("the standby takes the writes", async () => await Retried<int>(database, Write) == standby.Port);
    }

    [Fact]
    public async Task Without_a_primary_each_host_is_explained_and_a_replaced_primary_is_not_used_again()
    {
        await using var primary = await PostgresServer.Start();
        await using var standby = await primary.StartStandby();
        await using var database = Open(FromUri("", primary, standby));
        await primary.Kill();

        var none = await Assert.ThrowsAnyAsync<NpgsqlException>(() => Ask<int>(database, "SELECT 1"));
        Assert.True(PostgresErrors.IsTransient(none));
        Assert.Contains($"{primary.Port} (Connection refused), 127.0.0.1:{standby.Port} (the server is a standby", none.Message);

        await standby.Promote();
        Assert.Equal(standby.Port, await Ask<int>(database, "SELECT inet_server_port()"));

        // The former primary stays refused even while it is the only server that answers.
        await primary.Restart();
        await standby.Kill();
        await Assert.ThrowsAnyAsync<NpgsqlException>(() => Ask<int>(database, "SELECT 1"));
        Assert.Contains("former primary", (await Assert.ThrowsAnyAsync<NpgsqlException>(() => Ask<int>(database, "SELECT 1"))).Message);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_standby_that_takes_over_the_address_is_initialized_before_it_is_used(bool pooled)
    {
        const string Started = "SELECT pg_postmaster_start_time()";
        await using var primary = await PostgresServer.Start();
        await using var standby = await primary.StartStandby();
        await using var pooler = pooled ? await PgBouncer.Start(primary) : null;
        DateTime initialized = default;
        await using var database = new PostgresDatabase(
            pooler?.Route(primary.ConnectionString()) ?? primary.ConnectionString(),
            new PostgresOptions("test", TimeSpan.FromSeconds(30))
            {
                Initialize = async open => initialized = await Scalar<DateTime>(open, Started),
            });
        var before = await Ask<DateTime>(database, Started);

        await primary.SwitchOverTo(standby);
        await standby.TakeAddressOf(primary);

        Assert.Equal(await Retried<DateTime>(database, Started), initialized);
        Assert.NotEqual(before, initialized);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_log_commits_synchronously_and_leaves_nothing_in_a_shared_session(bool pooled)
    {
        var name = $"test_{Guid.NewGuid():N}";
        var direct = await one.Server.CreateDatabase(name);
        await one.Server.Execute($"ALTER DATABASE {name} SET synchronous_commit = off");
        await using var pooler = pooled ? await PgBouncer.Start(one.Server) : null;
        var connection = pooler?.Route(direct) ?? direct;
        await using var store = new PostgresLogStore(connection, "0", Guid.NewGuid, TimeSpan.FromSeconds(30));
        await store.Load(0, 0, Cancel);
        await one.Server.Execute("ALTER TABLE log_position ADD synchronous text DEFAULT current_setting('synchronous_commit')", name);

        for (var position = 0; position < 5; position++)
        {
            var state = await store.Load(position, 1, Cancel);
            var row = new PositionRow(position, 1, 1, new LogAction.Append(new byte[] { 1 }), false);
            var change = new ReplicaChange(state.Metadata with { End = position }, [row], true);
            Assert.True((await store.Commit(state, change, Cancel)).Applied);
        }

        await using var other = new NpgsqlConnection($"{connection};Pooling=false");
        await other.OpenAsync(Cancel);
        Assert.Equal(5, await Scalar<long>(other, "SELECT count(*) FROM log_position WHERE synchronous = 'on'"));
        Assert.Empty(await Scalar<string[]>(other, """
            SELECT ARRAY(SELECT name FROM pg_settings WHERE source = 'session' AND name NOT IN ('application_name', 'client_encoding')
                UNION SELECT name FROM pg_prepared_statements
                UNION SELECT locktype FROM pg_locks WHERE locktype = 'advisory' AND pid = pg_backend_pid())
            """));
    }

    [Fact]
    public async Task A_wrong_password_at_the_pooler_is_not_worth_waiting_for()
    {
        await using var pooler = await PgBouncer.Start(one.Server);
        await using var database = Open($"{pooler.Route(one.Server.ConnectionString())};Password=wrong");
        Assert.False(PostgresErrors.IsTransient(await Assert.ThrowsAsync<PostgresException>(() => Ask<int>(database, "SELECT 1"))));
    }

    [Fact]
    public async Task A_replica_keeps_its_name_in_a_list_of_hosts_and_two_replicas_cannot_share_a_list()
    {
        await using var first = await PostgresServer.Start();
        await using var second = await PostgresServer.Start();
        var limit = TimeSpan.FromSeconds(30);
        await using var lone = new PostgresReplicasStore([first.ConnectionString()], "lone", Guid.NewGuid, null, limit);
        await using var pair = new PostgresReplicasStore([FromUri("", first), FromUri("", second)], "pair", Guid.NewGuid, null, limit);
        await lone.Directory.Initialize(null, Guid.NewGuid, Cancel);
        await pair.Directory.Initialize(null, Guid.NewGuid, Cancel);
        await second.Kill();
        var name = lone.Directory.Configured[0];

        await using var listed = new PostgresReplicasStore([FromUri("", second, first)], "lone", Guid.NewGuid, null, limit);
        Assert.Equal((name, ReplicaStatus.Voting), (listed.Open(name).Name, (await listed.Open(name).Describe(Cancel)).Status));

        await using var merged = new PostgresReplicasStore([FromUri("", second, first)], "pair", Guid.NewGuid, null, limit);
        var refusal = await Assert.ThrowsAsync<StoreException>(() => merged.Open(name).Describe(Cancel));
        Assert.Contains("are separate replicas", refusal.Message);
    }

    [Fact]
    public async Task The_options_of_a_URI_verify_the_server_and_identify_the_client()
    {
        using var folder = new TemporaryFolder();
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=mesos", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Loopback);
        request.CertificateExtensions.Add(names.Build());
        using var certificate = request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        var pem = $"{certificate.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}";
        var file = folder.File("tls.pem", pem);
        await using var server = await PostgresServer.Start();
        await server.Execute($"COPY (SELECT unnest(string_to_array('{pem}', E'\\n'))) TO PROGRAM 'cat > tls.pem'");
        await Configure(server, "ssl_cert_file = 'tls.pem'", "ssl_key_file = 'tls.pem'", "ssl_ca_file = 'tls.pem'", "ssl = on");
        await server.Restart();

        await using var verified = Open(FromUri($"sslmode=verify-full&sslrootcert={file}&sslcert={file}&sslkey={file}&connect_timeout=20"
            + "&application_name=a%20b&options=-c%20work_mem%3D7MB&channel_binding=require&gssencmode=disable&require_auth=scram-sha-256"
            + "&keepalives=1&keepalives_idle=9&keepalives_interval=3&client_encoding=UTF8&sslnegotiation=postgres&krbsrvname=p", server));
        Assert.Equal("/CN=mesos,a b,7MB", await Ask<string>(verified, """
            SELECT concat_ws(',', client_dn, current_setting('application_name'), current_setting('work_mem'))
            FROM pg_stat_ssl WHERE pid = pg_backend_pid()
            """));

        foreach (var options in new[] { "verify-ca", $"verify-full&sslrootcert={file}.missing", $"require&sslcert={file}.missing" })
        {
            await using var refused = Open(FromUri($"sslmode={options}", server));
            var failure = await Assert.ThrowsAnyAsync<Exception>(() => Ask<int>(refused, "SELECT 1"));
            Assert.True(PostgresErrors.IsFailure(failure) && !PostgresErrors.IsTransient(failure), failure.ToString());
        }
    }

    private static PostgresDatabase Open(string connection) => new(connection, new PostgresOptions("test", TimeSpan.FromSeconds(30)));

    private static string FromUri(string options, params PostgresServer[] servers) => FlagKinds.ConnectionString.Parse(
        $"postgresql://postgres:not-a-secret@{string.Join(',', servers.Select(server => $"127.0.0.1:{server.Port}"))}/postgres?{options}");

    private static async Task Configure(PostgresServer server, params string[] settings)
    {
        foreach (var setting in settings)
            await server.Execute($"ALTER SYSTEM SET {setting}");
        await server.Execute("SELECT pg_reload_conf()");
    }

    private static Task<T> Ask<T>(PostgresDatabase database, string sql) => database.Use(open => Scalar<T>(open, sql), Cancel);

    private static async Task<T> Scalar<T>(NpgsqlConnection connection, string sql)
    {
        await using var command = new NpgsqlCommand(sql, connection);
        return (T)(await command.ExecuteScalarAsync(CancellationToken.None))!;
    }

    private static async Task<T> Retried<T>(PostgresDatabase database, string sql)
    {
        T answer = default!;
        await Eventually.Holds($"an answer to {sql}", async () =>
        {
            try
            {
                answer = await Ask<T>(database, sql);
                return true;
            }
            catch (Exception e) when (PostgresErrors.IsTransient(e))
            {
                return false;
            }
        });
        return answer;
    }
}
