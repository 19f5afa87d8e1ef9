using MesosOrleans.Connection;
using MesosOrleans.Tests.Support;
using MesosOrleans.Tests.Support.Postgres;
using Xunit;

namespace MesosOrleans.Tests.Cluster.Recovery;

[Trait("Invariant", "8 the masters' trouble never ends a task")]
public sealed class OutageTests
{
    [Fact]
    public async Task Launches_orders_and_the_registrar_go_on_while_the_cluster_database_hangs()
    {
        await using var database = await PostgresServer.Start();
        await using var replica = await PostgresServer.Start();
        await using var site = new ClusterUnderRepair();
        // Statements never time out, so a grain that waits for one never answers again.
        await site.Start($"--cluster_database={database.ConnectionString()};Command Timeout=900;Timeout=900",
            $"--log_replicas={replica.ConnectionString()}");
        await using var connection = await MasterConnection.Connect(site.Cluster.Master);
        var elected = (double)(await site.Cluster.Get("/master/state.json"))["elected_time"]!;

        database.Pause();
        await Assert.ThrowsAsync<TimeoutException>(() => connection.Client.Registrar().AddFramework());
        await site.Cluster.Silo.Says("The cluster database is unavailable");
        await site.RunTask("during");
        await site.DeactivateAgent();

        await site.AssertNothingLost(isDeactivated: true);
        Assert.Equal(elected, (double)(await site.Cluster.Get("/master/state.json"))["elected_time"]!);
        database.Resume();
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task An_agent_that_restarts_while_the_log_has_no_quorum_keeps_its_task()
    {
        await using var replica = await PostgresServer.Start();
        await using var site = new ClusterUnderRepair();
        await site.Start($"--log_replicas={replica.ConnectionString()}", "--slave_ping_timeout=1secs", "--max_slave_ping_timeouts=8");

        await replica.Kill();
        await site.Cluster.Silo.Says("The registrar is unavailable");
        var restart = site.Cluster.RestartAgent(0);
        await Eventually.Holds("more pings have failed than would remove the agent", () =>
        {
            Assert.DoesNotContain("Removing slave", site.Cluster.Silo.Output, StringComparison.Ordinal);
            return site.Cluster.Silo.Output.AsSpan().Count("ping failed") > 9;
        });
        await replica.Restart();
        await restart;

        await site.AssertNothingLost();
        await site.AssertSchedulersControlTheirTasks();
    }
}
