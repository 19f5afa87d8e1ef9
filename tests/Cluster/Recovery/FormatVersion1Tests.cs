using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;
using MesosOrleans.Tests.Cluster.Operators;
using MesosOrleans.Tests.Support;
using MesosOrleans.Tests.Support.Postgres;
using Xunit;

namespace MesosOrleans.Tests.Cluster.Recovery;

/// <summary>
/// Release 0.1.0 wrote the fixtures: a silo's work directory and a dump of a cluster database. Each has two agents, one deactivated and
/// one drained, the framework "keeper", and the weight 2.5 for the role "gold".
/// </summary>
public sealed class FormatVersion1Tests
{
    private static readonly string Fixtures = Path.Combine(Repository.Root, "tests/Cluster/Recovery/format-1");

    [Fact]
    public async Task A_work_directory_is_migrated_whole_and_its_backup_restores_into_one_database()
    {
        await using var server = await PostgresServer.Start();
        await using var site = new ClusterUnderRepair();
        await site.Shell($"tar -xzf '{Fixtures}/work-dir.tar.gz'");
        var work = $"--work_dir={site.Folder}/silo";
        Assert.Contains("Start all silos with this version", await site.Shell($"mesos backup file {work}", 1), StringComparison.Ordinal);

        var id = await AssertWhole(site, work);

        Assert.Equal(await File.ReadAllTextAsync($"{site.Folder}/silo/cluster_id"), id);
        var database = $"--cluster_database={server.ConnectionString()}";
        await site.Shell($"mesos restore file '{database}'");
        Assert.Equal(id, await AssertWhole(site, database, $"--work_dir={site.Folder}/other"));
    }

    [Fact]
    public async Task A_cluster_database_is_migrated_whole()
    {
        await using var server = await PostgresServer.Start();
        await using var site = new ClusterUnderRepair();
        var dump = await File.ReadAllTextAsync($"{Fixtures}/database.sql");
        // A replica's name has its port.
        await server.Restore("mesos", dump.Replace("127.0.0.1:25432/", $"127.0.0.1:{server.Port}/", StringComparison.Ordinal));

        var id = await AssertWhole(site, $"--cluster_database={server.ConnectionString("mesos")}", $"--work_dir={site.Folder}/silo");

        Assert.Contains(id, dump, StringComparison.Ordinal);
    }

    /// <summary>Starts a silo, checks what it serves and what is in its log, and returns the cluster's ID.</summary>
    private static async Task<string> AssertWhole(ClusterUnderRepair site, params string[] flags)
    {
        await using var silo = TestProgram.Start("Silo", ["--port=0", .. flags]);
        var master = new Uri(await silo.Line("silo ready: ")).Authority;
        await silo.Says("The allocator knows 2 slaves and 1 frameworks");
        Assert.Contains("2.5", (await OperatorApi.Ask(master, "GET_WEIGHTS")).ToJsonString(), StringComparison.Ordinal);
        var saved = await site.Shell($"mesos backup file '{flags[0]}'; mesos log read --json '{flags[0]}'");
        Assert.Contains("agents: 2, deactivated: 2, frameworks: 1, weights: 1", saved, StringComparison.Ordinal);
        Assert.Contains("\"kind\":\"drain\"", saved, StringComparison.Ordinal);

        var info = (await OperatorApi.Ask(master, "GET_FRAMEWORKS"))["get_frameworks"]!["frameworks"]![0]!["framework_info"]!;
        Assert.Equal("keeper", (string)info["name"]!);
        await using var framework = await TestFramework.Subscribe(
            master, new FrameworkInfo { Name = "keeper", Id = new FrameworkId((string)info["id"]!["value"]!), FailoverTimeout = 600 });
        Assert.IsType<SchedulerEvent.Subscribed>(await framework.Sees<SchedulerEvent>());
        return saved.Split(' ')[2];
    }
}
