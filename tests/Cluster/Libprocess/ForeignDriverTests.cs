using System.Net;
using System.Text;
using MesosOrleans.Libprocess;
using MesosOrleans.Protocol;
using MesosOrleans.Protocol.Libprocess;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Cluster.Libprocess;

/// <summary>What Spark and the drivers that are written without libmesos rely on.</summary>
public sealed class ForeignDriverTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_restarted_silo_rescinds_the_old_offers_and_reports_only_the_launch_that_never_arrived()
    {
        await using var cluster = await TestCluster.Start(1, "--allocation_interval=50ms");
        await using var driver = new TestDriver(cluster.Master);
        await driver.Register(TestDriver.Plain with { Checkpoint = true });
        await driver.Launch(await driver.Offer(), TestFramework.Command("done", "true"), TestFramework.Command("alive", "sleep 600"));
        await driver.Reaches("done", ToldState.Finished);
        await driver.Reaches("alive", ToldState.Running);
        var used = await driver.Offer(DriverTests.IsLarge);

        await cluster.Agents[0].Kill9();
        await driver.Launch(used, TestFramework.Command("lost", "sleep 600"));
        var held = await driver.Offer(DriverTests.IsLarge);
        await cluster.Silo.Kill9();
        await cluster.StartSilo();
        await cluster.RestartAgent(0);

        await driver.Peer.Receive(SchedulerMessages.RescindResourceOffer, rescind => rescind.OfferId == held.Id);
        await driver.Reaches("lost", ToldState.Lost);
        driver.Peer.Unlink();
        await driver.Kill("alive");
        await driver.Reaches("alive", ToldState.Killed);
        var tasks = (await cluster.Get("/tasks"))["tasks"]!.AsArray();
        Assert.Equal(["lost"], tasks.Where(task => (string?)task!["state"] == "TASK_LOST").Select(task => (string?)task!["id"]));
    }

    [Fact]
    public async Task Only_its_owner_gets_a_framework_that_the_restored_backup_lacks()
    {
        await using var cluster = await TestCluster.Start(1, $"--credentials={GuardedCluster.Write(_folder.Path)}", "--authenticate");
        var (chosen, work) = (TestDriver.Plain with { Id = new("job-1"), Checkpoint = true }, $"{cluster.Folder}/silo");
        await Run("backup", $"--work_dir={work}", $"{_folder.Path}/backup");
        await using var first = new TestDriver(cluster.Master);
        Assert.True(await first.LogIn(GuardedCluster.Ada));
        await first.Register(chosen);
        await first.Launch(await first.Offer(), TestFramework.Command("t", "sleep 600"));
        await first.Reaches("t", ToldState.Running);
        await cluster.Agents[0].Kill9();
        await cluster.Silo.Kill9();
        Directory.Delete(work, recursive: true);
        await Run("restore", $"--work_dir={work}", $"{_folder.Path}/backup");
        await cluster.StartSilo();

        await using var early = new TestDriver(cluster.Master);
        Assert.True(await early.LogIn(GuardedCluster.Bob));
        await early.Subscribe(chosen, force: true);
        await cluster.Silo.Says("an agent that may know its owner has not returned");
        await cluster.RestartAgent(0);
        Assert.Contains("another principal", await Refusal(cluster.Master, chosen), StringComparison.Ordinal);
        var master = await early.Register(chosen with { Id = new("job-2") });
        Assert.Contains("not valid", await Refusal(cluster.Master, chosen with { Id = new("a/b") }), StringComparison.Ordinal);
        Assert.Equal("Framework has been removed", await Refusal(cluster.Master, chosen with { Id = new($"{master.Id}-0007") }));

        await using var owner = new TestDriver(cluster.Master);
        Assert.True(await owner.LogIn(GuardedCluster.Ada));
        await owner.Register(chosen);
        await owner.Kill("t");
        await owner.Reaches("t", ToldState.Killed);
    }

    [Fact]
    public async Task An_ID_that_was_claimed_while_its_agent_was_away_gives_none_of_the_former_tasks()
    {
        await using var cluster = await TestCluster.Start(0, $"--credentials={GuardedCluster.Write(_folder.Path)}", "--authenticate");
        var (chosen, work) = (TestDriver.Plain with { Id = new("job-1"), Checkpoint = true }, $"{cluster.Folder}/silo");
        // The answer shows that the allocator has started, which a backup needs.
        await cluster.Get("/master/weights");
        await Run("backup", $"--work_dir={work}", $"{_folder.Path}/backup");
        await cluster.StartAgent();
        await using var first = new TestDriver(cluster.Master);
        Assert.True(await first.LogIn(GuardedCluster.Ada));
        await first.Register(chosen);
        var offer = await first.Offer();
        await first.Launch(offer, TestFramework.Command("t", $"cd {_folder.Path}; until [ -e go ]; do sleep 0.1; done; touch alive"));
        await first.Reaches("t", ToldState.Running);
        await cluster.Agents[0].Kill9();
        await cluster.Silo.Kill9();
        Directory.Delete(work, recursive: true);
        await Run("restore", $"--work_dir={work}", $"{_folder.Path}/backup");
        await cluster.StartSilo();
        await using var claimant = new TestDriver(cluster.Master);
        Assert.True(await claimant.LogIn(GuardedCluster.Bob));
        await claimant.Register(chosen);

        await cluster.RestartAgent(0);
        await cluster.Silo.Says("whose ID another principal has claimed");
        await claimant.Kill("t");
        await claimant.Reaches("t", ToldState.Lost);

        await using var other = new TestDriver(cluster.Master);
        Assert.True(await other.LogIn(GuardedCluster.Ada));
        await other.Register();
        Assert.Equal(offer.SlaveId, (await other.Offer()).SlaveId);
        await other.Teardown();
        await claimant.Teardown();
        await Eventually.Holds("it has ended", async () => await Refusal(cluster.Master, chosen) == "Framework has been removed");
        await Eventually.Holds("both have ended", async () => (await cluster.Get("/state"))["frameworks"]!.AsArray().Count == 0);
        await cluster.Silo.Kill9();
        await cluster.StartSilo();
        await cluster.Silo.Says("whose ID another principal has claimed");

        // The agent takes its commands in order, so it would have ended the first task before it starts this one.
        await using var last = await TestFramework.Subscribe(cluster.Master, options: new() { Credential = GuardedCluster.Ada });
        await last.Launch(TestFramework.Command("go", $"touch {_folder.Path}/go"));
        await Eventually.Holds("the task still runs", () => File.Exists($"{_folder.Path}/alive"));
    }

    [Fact]
    public async Task A_chosen_ID_belongs_to_its_principal_and_stays_ended_in_a_restored_cluster()
    {
        string[] flags = [$"--credentials={GuardedCluster.Write(_folder.Path)}", "--authenticate"];
        var (chosen, backup) = (TestDriver.Plain with { Id = new("dispatcher-driver-0001") }, $"{_folder.Path}/backup");
        await using (var cluster = await TestCluster.Start(0, flags))
        {
            await using var driver = new TestDriver(cluster.Master);
            await using var helper = new TestPeer("sasl", $"master@{cluster.Master}");
            Assert.True(await helper.LogIn(GuardedCluster.Ada, onBehalfOf: driver.Peer.Pid));
            await driver.Register(chosen);
            Assert.Equal(chosen.Id, driver.Id);

            Assert.Contains("another principal", await Refusal(cluster.Master, chosen), StringComparison.Ordinal);
            Assert.Contains("not valid", await Refusal(cluster.Master, chosen with { Id = new("..") }), StringComparison.Ordinal);
            await driver.Teardown();
            await Eventually.Holds("it has ended", async () => await Refusal(cluster.Master, chosen) == "Framework has been removed");
            await Run("backup", $"--work_dir={cluster.Folder}/silo", backup);
        }

        await Run("restore", $"--work_dir={_folder.Path}/silo", backup);
        await using var silo = TestProgram.Start("Silo", ["--port=0", $"--work_dir={_folder.Path}/silo", .. flags]);
        Assert.Equal("Framework has been removed", await Refusal(await silo.Line("silo ready: http://"), chosen));
    }

    [Fact]
    public async Task With_ZooKeeper_an_offer_names_its_agent_which_takes_messages_only_from_the_driver()
    {
        await using var cluster = await TestCluster.Start(1, $"--zk=zk://127.0.0.1:{FreePorts.Next()}/mesos");
        await using var driver = new TestDriver(cluster.Master);
        await driver.Register();
        var offers = await driver.Peer.Receive(SchedulerMessages.ResourceOffers);
        var offer = offers.Offers[0];
        var agent = Pid.Parse(Assert.Single(offers.Pids));
        Assert.Equal($"127.0.0.1:{offer.Url!.Address.Port}", $"{agent.Endpoint}");
        await driver.Launch(offer, TestFramework.OfExecutor("t", DriverTests.Executor, ""));
        var executor = (await driver.Reaches("t", ToldState.Running)).Update.ExecutorId!.Value;
        var own = $"{driver.Peer.Pid.Id}@localhost:{driver.Peer.Pid.Endpoint.Port}";

        Assert.Equal(HttpStatusCode.BadRequest, await Send("stranger@127.0.0.1:1", "slave(1)", "no"));
        Assert.Equal(HttpStatusCode.BadRequest, await Send(own, "slave(1)~guessed", "no"));
        Assert.Equal(HttpStatusCode.BadRequest, await Send(own, "slave(1)~", "no"));
        Assert.Equal(HttpStatusCode.Accepted, await Send(own, "slave(1)", "hi"));
        Assert.Equal("echo hi"u8.ToArray(), (await driver.Peer.Receive(TaskMessages.ExecutorToFramework)).Data);

        // Behind a NAT, a driver names another address than the one that its message comes from.
        Assert.Equal(HttpStatusCode.Accepted, await Send($"{driver.Peer.Pid.Id}@192.0.2.1:1", agent.Id, "far"));
        Assert.Equal("echo far"u8.ToArray(), (await driver.Peer.Receive(TaskMessages.ExecutorToFramework)).Data);

        async Task<HttpStatusCode> Send(string from, string actor, string text)
        {
            var type = TaskMessages.FrameworkToExecutor;
            using var http = new HttpClient { DefaultRequestHeaders = { { "Libprocess-From", from } } };
            using var body = new ByteArrayContent(type.Write(new(offer.SlaveId, driver.Id, executor, [.. Encoding.UTF8.GetBytes(text)])));
            return (await http.PostAsync(new Uri($"http://{agent.Endpoint}/{actor}/{type.Name}"), body)).StatusCode;
        }
    }

    [Fact]
    public async Task With_ZooKeeper_the_pids_of_a_drivers_offers_stay_valid_when_it_registers_again()
    {
        await using var cluster = await TestCluster.Start(1, $"--zk=zk://127.0.0.1:{FreePorts.Next()}/mesos");
        await using var driver = new TestDriver(cluster.Master);
        await driver.Register();
        var before = await driver.Peer.Receive(SchedulerMessages.ResourceOffers);

        await driver.Subscribe(TestDriver.Plain with { Id = driver.Id });

        var after = await driver.Peer.Receive(SchedulerMessages.ResourceOffers);
        Assert.Equal<string>(before.Pids, after.Pids);
    }

    private static async Task Run(params string[] words)
    {
        await using var command = TestProgram.Start("Cli", words);
        Assert.True(await command.Exit() == 0, command.Output);
    }

    private static async Task<string> Refusal(string master, FrameworkInfo info)
    {
        await using var other = new TestDriver(master);
        Assert.True(await other.LogIn(GuardedCluster.Bob));
        await other.Subscribe(info, force: true);
        return await other.Error();
    }
}
