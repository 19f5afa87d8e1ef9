using MesosOrleans.Tests.Support;
using MesosOrleans.Tests.Support.Postgres;
using Xunit;

namespace MesosOrleans.Tests.Cluster.Recovery;

/// <summary>
/// Release 0.2.0 wrote the fixtures. One archive has a silo's work directory, the checkpoints and volumes of the agent m0, and
/// <c>answers.json</c>. The other has a backup of that silo, and a dump of the cluster database into which the release restored it. The
/// role "shop" has a grant, the pod "shop/db" with a volume, the job "shop/report", and the service "shop/web", which asks for Docker
/// parameters that its role does not have. The agent's boot ID was replaced, so the agent always sees a reboot.
/// </summary>
public sealed class FormatVersion3Tests : IAsyncDisposable
{
    private readonly ClusterUnderRepair _site = new();

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    [Fact]
    public async Task A_work_directory_opens_with_its_grants_pods_and_jobs()
    {
        await Unpack("work-dir");
        await AssertWhole();
    }

    [Fact]
    public async Task A_backup_restores_its_grants_pods_and_jobs()
    {
        await Unpack("work-dir");
        await Unpack("database");
        await _site.Shell("rm -r silo; mesos restore backup --work_dir=$PWD/silo");
        await AssertWhole();
    }

    [Fact]
    public async Task A_cluster_database_opens_with_its_grants_pods_and_jobs()
    {
        await using var server = await PostgresServer.Start();
        await Unpack("work-dir");
        await Unpack("database");
        await _site.Shell("rm -r silo");
        var dump = await File.ReadAllTextAsync($"{_site.Folder}/database.sql");
        // A replica's name has its port.
        await server.Restore("mesos", dump.Replace("127.0.0.1:25432/", $"127.0.0.1:{server.Port}/", StringComparison.Ordinal));
        await AssertWhole($"--cluster_database={server.ConnectionString("mesos")}");
    }

    private Task<string> Unpack(string name) => _site.Shell($"tar -xzf '{Repository.Root}/tests/Cluster/Recovery/format-3/{name}.tar.gz'");

    private async Task AssertWhole(params string[] flags)
    {
        var writers = Directory.GetFiles($"{_site.Folder}/agent/volumes/roles", "writers", SearchOption.AllDirectories).Single();
        var formerWriter = Assert.Single(await File.ReadAllLinesAsync(writers));
        await using var silo = TestProgram.Start(
            "Silo", ["--port=0", $"--work_dir={_site.Folder}/silo", "--allocation_interval=200ms", .. flags]);
        var master = new Uri(await silo.Line("silo ready: ")).Authority;
        var api = new MarathonClient(master);
        await api.Until("apps", _ => true);

        await StoredAnswers.AssertKept(_site.Folder, master);

        await using var agent = TestProgram.Start(
            "AgentHost", $"--master={master}", "--port=0", "--hostname=m0", $"--work_dir={_site.Folder}/agent", "--no-switch_user",
            "--resources=cpus:8;mem:8192;disk:8192", "--registration_backoff_factor=50ms", "--recovery_timeout=1secs");
        await agent.Line("agent ready: ");
        await Eventually.Holds("the pod's new copy has written to the old volume", () => File.ReadAllLines(writers).Length == 2);
        Assert.Equal(formerWriter, File.ReadLines(writers).First());
        await api.Expect(201, "POST jobs/shop/report/runs");
        await api.Until("jobs/shop/report/runs/1", run => (string?)run["state"] == "succeeded");

        // SIGUSR1 makes the agent end its tasks before it exits.
        agent.Signal("USR1");
        await agent.Exit();
    }
}
