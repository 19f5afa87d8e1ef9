using MesosOrleans.Tests.Support.Postgres;
using Xunit;

namespace MesosOrleans.Tests.Cluster.Recovery;

/// <summary>Each failure of the runbook happens to a cluster with a running task, and the page's commands repair it.</summary>
[Trait("Invariant", "8 the masters' trouble never ends a task")]
public sealed class RunbookTests
{
    private const string Database = "MESOS_CLUSTER_DATABASE", Replicas = "MESOS_LOG_REPLICAS";

    [Fact]
    [Trait("Promise", "runbook")]
    public async Task A_lost_replica_and_a_lost_cluster_database_cost_no_task_and_no_decision()
    {
        await using var server = await PostgresServer.Start();
        await using var site = new ClusterUnderRepair();
        site.Settings[Database] = await server.CreateDatabase("mesos");
        site.Settings[Replicas] = await CreateReplicas(server);
        await site.Start("--registry_strict");

        await server.Execute("DROP DATABASE c WITH (FORCE)");
        (site.Settings["LOST"], site.Settings["NEW"]) = (server.ConnectionString("c"), await server.CreateDatabase("d"));
        Assert.Contains("2 of 3 replicas decide, 3 vote", await site.Follow("A replica is lost"), StringComparison.Ordinal);
        site.Settings[Replicas] = site.Settings[Replicas].Replace("Database=c", "Database=d", StringComparison.Ordinal);
        await site.AssertNothingLost();

        await site.DeactivateAgent();
        await site.Cluster.Silo.Kill9();
        site.Settings[Database] = await server.CreateDatabase("empty");
        await site.Follow("The cluster database is lost");
        await site.StartSilo();

        await site.AssertNothingLost(isDeactivated: true);
        await site.AssertSchedulersControlTheirTasks();
    }

    [Fact]
    [Trait("Promise", "restore")]
    public async Task A_backup_moves_a_cluster_to_three_replicas_and_keeps_a_framework_that_is_newer_than_the_backup()
    {
        await using var server = await PostgresServer.Start();
        await using var site = new ClusterUnderRepair();
        await site.Start();
        site.Settings["MESOS_WORK_DIR"] = Path.Combine(site.Cluster.Folder, "silo");
        Assert.Contains(
            "agents: 1, deactivated: 0, frameworks: 1, weights: 1", await site.Follow("Take backups"), StringComparison.Ordinal);
        await site.AddFramework();
        await site.Cluster.Silo.Kill9();
        Assert.Contains("silo is not empty", await site.Shell("mesos restore cluster.backup", 1), StringComparison.Ordinal);

        site.Settings[Database] = await server.CreateDatabase("mesos");
        site.Settings[Replicas] = await CreateReplicas(server);
        var damaged = await site.Shell("head -c -1 cluster.backup > cut; mesos restore cut", 1);
        Assert.Contains("cut is damaged", damaged, StringComparison.Ordinal);
        await site.Follow("Everything is lost");
        await site.StartSilo();

        await site.AssertNothingLost();
        await site.AssertSchedulersControlTheirTasks();
        Assert.Contains("--cluster_database is not empty", await site.Shell("mesos restore cluster.backup", 1), StringComparison.Ordinal);
        var used = await site.Shell($"unset {Database} MESOS_WORK_DIR; mesos restore cluster.backup", 1);
        Assert.Contains("/a is not empty", used, StringComparison.Ordinal);
        await site.Shell("echo notes > notes; mesos backup notes", 1);
        Assert.Equal("notes\n", await File.ReadAllTextAsync(Path.Combine(site.Folder, "notes")));
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task The_only_database_fails_over_is_upgraded_and_is_at_last_replaced_by_a_work_directory()
    {
        await using var primary = await PostgresServer.Start();
        var database = await primary.CreateDatabase("mesos");
        await using var standby = await primary.StartStandby();
        await using var upgraded = await PostgresServer.Start();
        await using var site = new ClusterUnderRepair();
        site.Settings[Database] = database;
        await site.Start("--registry_strict");

        await primary.SwitchOverTo(standby);
        await standby.TakeAddressOf(primary);
        await site.Follow("The database fails over");
        await site.AssertNothingLost();

        await site.Follow("PostgreSQL is upgraded");
        await site.StopSilo();
        await upgraded.Restore("mesos", await standby.Dump("mesos"));
        await upgraded.TakeAddressOf(standby);
        await site.StartSilo();
        await site.AssertNothingLost();

        await site.Follow("Take backups");
        await site.Cluster.Silo.Kill9();
        site.Settings.Remove(Database);
        Directory.Delete(site.Settings["MESOS_WORK_DIR"] = Path.Combine(site.Cluster.Folder, "silo"), recursive: true);
        await site.Follow("Everything is lost");
        await site.StartSilo();
        await site.AssertNothingLost();
        await site.AssertSchedulersControlTheirTasks();
    }

    internal static async Task<string> CreateReplicas(PostgresServer server) =>
        $"{await server.CreateDatabase("a")},{await server.CreateDatabase("b")},{await server.CreateDatabase("c")}";
}
