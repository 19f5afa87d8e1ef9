using System.Text.Json.Nodes;
using MesosOrleans.Tests.Cluster.Machines;
using MesosOrleans.Tests.Cluster.Operators;
using MesosOrleans.Tests.Support;
using MesosOrleans.Tests.Support.Postgres;
using Xunit;

namespace MesosOrleans.Tests.Cluster.Recovery;

/// <summary>
/// Release 0.1.1 wrote the fixtures. One archive has a silo's work directory and its backup, and the other has a dump of a cluster
/// database. Each cluster has the service "shop/web" with three versions, the service "db" with two copies and their volumes, two jobs
/// with history, a weight, a quota, a maintenance window and the drained machine m1. Each archive also holds the checkpoints and volumes
/// of the agent m0, and <c>answers.json</c>, which has the silo's answers by path. The agent's boot ID was replaced, so the agent always
/// sees a reboot and never signals the checkpointed process IDs.
/// </summary>
public sealed class FormatVersion2Tests : IAsyncDisposable
{
    private readonly ClusterUnderRepair _site = new();

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    [Fact]
    public async Task A_work_directory_opens_with_its_services_jobs_and_volumes()
    {
        await Unpack("work-dir");
        await AssertWhole("drained");
    }

    [Fact]
    public async Task A_backup_restores_its_services_jobs_and_volumes()
    {
        await Unpack("work-dir");
        await _site.Shell("rm -r silo; mesos restore backup --work_dir=$PWD/silo");
        // A restore makes every drain wait for an operator.
        await AssertWhole("failed");
    }

    [Fact]
    public async Task A_cluster_database_opens_with_its_services_jobs_and_volumes()
    {
        await using var server = await PostgresServer.Start();
        await Unpack("database");
        var dump = await File.ReadAllTextAsync($"{_site.Folder}/database.sql");
        // A replica's name has its port.
        await server.Restore("mesos", dump.Replace("127.0.0.1:25432/", $"127.0.0.1:{server.Port}/", StringComparison.Ordinal));
        await AssertWhole("drained", $"--cluster_database={server.ConnectionString("mesos")}");
    }

    private Task<string> Unpack(string name) => _site.Shell($"tar -xzf '{Repository.Root}/tests/Cluster/Recovery/format-2/{name}.tar.gz'");

    private async Task AssertWhole(string machineState, params string[] flags)
    {
        flags = [$"--credentials={GuardedCluster.Write(Directory.CreateDirectory($"{_site.Folder}/logins").FullName)}", .. flags];
        await using var silo = TestProgram.Start(
            "Silo", ["--port=0", $"--work_dir={_site.Folder}/silo", "--allocation_interval=200ms", .. flags]);
        var master = new Uri(await silo.Line("silo ready: ")).Authority;
        var api = new MarathonClient(master);
        await api.Until("apps", _ => true);
        await StoredAnswers.AssertKept(_site.Folder, master);

        await new MachinesApi(master).Shows("m1", "state", machineState);
        // After a restore, jobs wait for every agent.
        var absent = JsonNode.Parse(await MarathonClient.Http.GetStringAsync(new Uri($"http://{master}/slaves")))!["recovered_slaves"]!
            .AsArray().Single(agent => (string?)agent!["hostname"] == "m1")!;
        await new MachinesApi(master)
            .Post("/api/v1", OperatorApi.Call("MARK_AGENT_GONE", OperatorApi.Id("agent_id", (string)absent["id"]!)));
        await AssertWorkResumes(master, api);
    }

    private async Task AssertWorkResumes(string master, MarathonClient api)
    {
        var formerWriters = Volumes().Select(writers => Assert.Single(writers)).ToList();
        await using var agent = TestProgram.Start(
            "AgentHost", $"--master={master}", "--port=0", "--hostname=m0", $"--work_dir={_site.Folder}/agent", "--no-switch_user",
            "--resources=cpus:8;mem:8192;disk:8192", "--registration_backoff_factor=50ms", "--recovery_timeout=1secs");
        await agent.Line("agent ready: ");

        await Eventually.Holds("each new copy has written to an old volume", () => Volumes() is [[_, _], [_, _]]);
        Assert.Equal(formerWriters, Volumes().Select(writers => writers[0]));
        await api.Until("apps/db", answer => (int)answer["app"]!["tasksRunning"]! == 2);
        Assert.Equal((await api.Tasks("db")).Order(), Volumes().Select(writers => writers[1]).Order());
        await api.Until("apps/shop/web", answer => (int)answer["app"]!["tasksHealthy"]! == 2);
        await api.Expect(201, "POST jobs/report/runs");
        await api.Until("jobs/report/runs/3", run => (string?)run["state"] == "succeeded");

        // SIGUSR1 makes the agent end its tasks before it exits.
        agent.Signal("USR1");
        await agent.Exit();
    }

    /// <summary>For each volume, the IDs of the tasks that have used it.</summary>
    private string[][] Volumes() =>
    [
        .. Directory.GetFiles($"{_site.Folder}/agent/volumes/roles", "writers", SearchOption.AllDirectories).Order()
            .Select(File.ReadAllLines),
    ];
}
