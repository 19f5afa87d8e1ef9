using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using MesosOrleans.Protocol;
using MesosOrleans.Protocol.Libprocess;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Cluster.Migration;

[Trait("Category", "Long")]
public sealed class TakeoverTests
{
    private const string Agent = "20261229-225234-16777343-26053-7563-0";

    private const string Registry = $$$"""
        {"master": {}, "weights": [{"info": {"role": "db", "weight": 3}}], "slaves": {"slaves": [
            {"info": {"hostname": "agent.example", "id": {"value": "{{{Agent}}}"} } },
            {"info": {"hostname": "dead.example", "id": {"value": "dead"} } }]}}
        """;

    [Fact]
    public async Task The_captured_agent_and_scheduler_come_over_after_an_import_with_their_tasks()
    {
        using var folder = new TemporaryFolder();
        await Import(folder.Path);
        var port = FreePorts.Next();
        await using var silo = TestProgram.Start(
            "Silo", $"--port={port}", $"--work_dir={folder.Path}", "--registry_strict", "--slave_reregister_timeout=5secs");
        await silo.Line("silo ready: ");
        using var http = new HttpClient { BaseAddress = new($"http://127.0.0.1:{port}") };
        async Task<double> Uptime() => (double)JsonNode.Parse(await http.GetStringAsync("/metrics/snapshot"))!["master/uptime_secs"]!;
        var ready = await Uptime();
        await Eventually.Holds("the silo has waited behind Mesos for twice the agents' timeout", async () => await Uptime() > ready + 10);
        await using var slave = new TestSlave($"127.0.0.1:{port}", isLegacy: true);
        await using var driver = new TestDriver($"127.0.0.1:{port}", isLegacy: true) { Id = new(Agent + "000") };
        var captured = CapturedMessage.Read("10").Where(it => it.To.StartsWith("master", StringComparison.Ordinal)).ToList();

        foreach (var message in captured.Where(it => it.From.EndsWith(":26054", StringComparison.Ordinal)))
        {
            await slave.Peer.Send(message.Name, message.Body, message.From.Split('@')[0]);
        }

        Assert.Equal(Agent, (await slave.Peer.Receive(SlaveMessages.SlaveReregistered)).SlaveId.Value);
        slave.Held = slave.Held with { Slave = slave.Held.Slave with { Id = new(Agent) } };
        var returning = captured.First(it => it.Name == SchedulerMessages.ReregisterFramework.Name);
        await driver.Peer.Send(returning.Name, returning.Body);
        await driver.Reaches("t5", ToldState.Finished);
        var acknowledgement = CapturedMessage.Read("10").Last();
        await slave.Peer.Receive(acknowledgement.Name, ours => ours.Body.Span.SequenceEqual(acknowledgement.Body));
        Assert.Equal(1.5, (await driver.Offer()).Resources.Single(it => it.Name == "cpus").Scalar!.Value);
        await driver.Kill("t6");
        await slave.ObeyKill(driver, "t6");

        Assert.Equal("dead", (await driver.Peer.Receive(SchedulerMessages.LostSlave)).SlaveId.Value);
        Assert.DoesNotContain(slave.Peer.Counts.Keys, name => name.Contains("Shutdown"));
        Assert.Contains("\"db\"", await http.GetStringAsync("/master/weights"));
    }

    [Fact]
    public async Task Agents_of_both_dialects_keep_their_tasks_through_the_loss_of_each_silo()
    {
        var shared = $"127.0.0.1:{FreePorts.Next()}";
        await using var silos = await TestSilos.Start(2, 0, $"--libprocess_address={shared}");
        await using TestSlave old = new(shared, isLegacy: true), recent = new(shared, isLegacy: false);
        await using var driver = new TestDriver(shared);
        (TestSlave Slave, string Name)[] agents = [(old, "old"), (recent, "recent")];
        RouteTo(0);
        await driver.Register();
        foreach (var (slave, name) in agents)
        {
            await slave.Register();
            await slave.Run(driver, TestFramework.Command($"{name}0", "true"));
            await slave.Run(driver, TestFramework.Command($"{name}1", "true"));
        }

        for (var lost = 0; lost < 2; lost++)
        {
            await silos.StartThoseThatEnded();
            RouteTo(1 - lost);
            await silos.Silos[lost].Kill9();
            await Eventually.Holds("the silo is declared dead", async () => (await silos.MembersSeenBy(1 - lost)).Count == 1);
            foreach (var (slave, name) in agents)
            {
                await driver.Kill($"{name}{lost}");
                Assert.Equal(slave.Id, (await slave.ObeyKill(driver, $"{name}{lost}")).SlaveId);
            }
        }

        void RouteTo(int silo)
        {
            foreach (var peer in new[] { old.Peer, recent.Peer, driver.Peer })
            {
                peer.Route = IPEndPoint.Parse(silos.AddressOf(silo));
                peer.Unlink();
            }
        }
    }

    [Fact]
    public async Task A_restored_cluster_calls_old_agents_back_with_a_new_node_in_ZooKeeper()
    {
        await using var zooKeeper = new ZooKeeperServer();
        await zooKeeper.Start();
        await using var cluster = await TestCluster.Start(0, $"--zk=zk://{zooKeeper.Address}/mesos");
        await using var slave = new TestSlave(cluster.Master, isLegacy: true);
        await slave.Register();
        await cluster.Silo.Says("announced as json.info_0000000000");
        string[] place = [$"--work_dir={cluster.Folder}/silo", $"{cluster.Folder}/backup"];
        await Succeeds(["backup", .. place]);
        await cluster.Silo.DisposeAsync();
        Directory.Delete($"{cluster.Folder}/silo", recursive: true);
        await Succeeds(["restore", .. place]);

        await cluster.StartSilo();

        await cluster.Silo.Says("announced as json.info_0000000001");
    }

    private static async Task Succeeds(string[] arguments)
    {
        await using var command = TestProgram.Start("Cli", arguments);
        Assert.True(await command.Exit() == 0, command.Output);
    }

    private static async Task Import(string workDir)
    {
        var address = $"127.0.0.1:{FreePorts.Next()}";
        using var master = new HttpListener { Prefixes = { $"http://{address}/" } };
        master.Start();
        var import = Succeeds(["migrate", $"--from={address}", "--import", $"--work_dir={workDir}"]);
        while (await Task.WhenAny(import, master.GetContextAsync()) is Task<HttpListenerContext> request)
        {
            var context = await request;
            (context.Response.StatusCode, var body) = context.Request.RawUrl switch
            {
                "/master/state.json" => (200, """{"version": "0.19.0", "pid": "master@127.0.0.1:1", "leader": "master@127.0.0.1:1"}"""),
                "/registrar(1)/registry" => (200, Registry),
                _ => (404, ""),
            };
            context.Response.Close(Encoding.UTF8.GetBytes(body), willBlock: true);
        }

        await import;
    }
}
