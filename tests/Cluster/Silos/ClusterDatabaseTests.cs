using MesosOrleans.Connection;
using MesosOrleans.Protocol;
using MesosOrleans.Scheduling;
using MesosOrleans.Tests.Support;
using MesosOrleans.Tests.Support.Postgres;
using Xunit;

namespace MesosOrleans.Tests.Cluster;

/// <summary>What is wrong with <c>--cluster_database</c> is said in words, and the password in none of them.</summary>
public sealed class ClusterDatabaseTests
{
    private const string Password = "Password=hidden";

    [Theory]
    [InlineData(2, $"Host;{Password}", "expected a connection string of PostgreSQL")]
    [InlineData(1, $"Host=127.0.0.1;hidden=1;{Password}", "has an unknown keyword")]
    [InlineData(2, "postgresql://u:hidden@127.0.0.1/d?sslmode=full", "the URI option sslmode takes one of")]
    public async Task A_database_that_cannot_be_used_is_refused(int exitCode, string connection, string says)
    {
        using var work = new TemporaryFolder();
        await using var silo = TestProgram.Start("Silo", "--port=0", $"--work_dir={work.Path}", $"--cluster_database={connection}");

        Assert.Equal(exitCode, await silo.Exit());
        Assert.Contains($"--cluster_database", silo.Errors, StringComparison.Ordinal);
        Assert.Contains(says, silo.Errors, StringComparison.Ordinal);
        Assert.DoesNotContain("hidden", silo.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_silo_says_why_it_waits_for_its_database_and_can_be_stopped_meanwhile()
    {
        using var work = new TemporaryFolder();
        await using var server = await PostgresServer.Start();
        await server.Kill();
        await using var silo = TestProgram.Start(
            "Silo", "--port=0", $"--work_dir={work.Path}", $"--log_dir={work.Path}/log", $"--cluster_database={server.ConnectionString()}");

        var reason = await silo.Says("Waiting for the cluster database");
        silo.Signal("TERM");

        Assert.Equal(0, await silo.Exit());
        Assert.Contains($"database postgres of PostgreSQL at 127.0.0.1:{server.Port}: Connection refused", reason);
        Assert.Contains(reason, File.ReadAllLines(Directory.GetFiles($"{work.Path}/log").Single()));
        Assert.DoesNotContain("not-a-secret", silo.Output, StringComparison.Ordinal);
    }

    [Fact, Trait("Category", "Long")]
    public async Task A_silo_starts_when_its_database_does_and_follows_it_through_poolers_to_a_promoted_standby()
    {
        using var work = new TemporaryFolder();
        await using var primary = await PostgresServer.Start();
        await using var standby = await primary.StartStandby();
        await using var first = await PgBouncer.Start(primary);
        await using var second = await PgBouncer.Start(standby);
        await primary.Stop();
        await using var silo = TestProgram.Start("Silo", "--port=0", $"--work_dir={work.Path}",
            $"--cluster_database=postgresql://postgres:not-a-secret@127.0.0.1:{first.Port},127.0.0.1:{second.Port}/postgres");
        await silo.Says("Waiting for the cluster database");
        await primary.Restart();
        var master = new Uri(await silo.Line("silo ready: ")).Authority;
        await using var connection = await MasterConnection.Connect(master, cancel: TestContext.Current.CancellationToken);
        var before = await Subscribe();

        await primary.SwitchOverTo(standby);

        Assert.NotEqual(before, await Subscribe());

        async Task<FrameworkId> Subscribe()
        {
            await using var scheduler = await MesosScheduler
                .Subscribe(connection, new FrameworkInfo { Name = "failover" }, new SchedulerOptions { WaitForMaster = true })
                .WaitAsync(TimeSpan.FromMinutes(2), TestContext.Current.CancellationToken);
            return scheduler.FrameworkId;
        }
    }

    [Fact]
    public async Task What_the_server_answers_is_passed_on()
    {
        await using var server = await PostgresServer.Start();
        using var work = new TemporaryFolder();
        foreach (var (connection, says) in new[]
        {
            (server.ConnectionString("missing"), "database \"missing\" does not exist"),
            (server.ConnectionString() + ";Password=hidden", "password authentication failed for user \"postgres\""),
        })
        {
            await using var silo = TestProgram.Start("Silo", "--port=0", $"--work_dir={work.Path}", $"--cluster_database={connection}");

            Assert.Equal(1, await silo.Exit());
            Assert.Contains(says, silo.Errors, StringComparison.Ordinal);
            Assert.DoesNotContain("hidden", silo.Output, StringComparison.Ordinal);
        }
    }

    [Fact, Trait("Category", "Long")]
    public async Task The_database_is_shown_nowhere_and_its_cluster_stays_when_its_silo_moves_to_another_directory()
    {
        await using var server = await PostgresServer.Start();
        var database = await server.CreateDatabase("mesos");
        using var file = new TemporaryFolder();
        var flag = $"--cluster_database=file://{file.File("connection", database + "\n")}";

        var ids = new List<string>();
        for (var start = 0; start < 2; start++)
        {
            await using var cluster = await TestCluster.Start(0, flag);
            ids.Add((string)(await cluster.Get("/master/gateways"))["cluster_id"]!);
            var state = await cluster.Get("/master/state.json");
            Assert.Equal("***", (string)state["flags"]!["cluster_database"]!);
            Assert.DoesNotContain("not-a-secret", state.ToJsonString() + cluster.Silo.Output, StringComparison.Ordinal);
            cluster.Silo.Signal("TERM");
            Assert.Equal(0, await cluster.Silo.Exit());
        }

        Assert.Equal(ids[0], ids[1]);
    }
}
