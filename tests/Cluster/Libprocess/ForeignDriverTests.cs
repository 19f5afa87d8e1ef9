using System.Net;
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
        var (offer, agent) = (offers.Offers[0], $"127.0.0.1:{offers.Offers[0].Url!.Address.Port}");
        Assert.Equal([$"slave(1)@{agent}"], offers.Pids);
        await driver.Launch(offer, TestFramework.OfExecutor("t", DriverTests.Executor, ""));
        var executor = (await driver.Reaches("t", ToldState.Running)).Update.ExecutorId!.Value;

        Assert.Equal(HttpStatusCode.BadRequest, await Send("stranger@127.0.0.1:1", "no"u8.ToArray()));
        Assert.Equal(HttpStatusCode.Accepted, await Send($"{driver.Peer.Pid.Id}@localhost:{driver.Peer.Pid.Endpoint.Port}", [.. "hi"u8]));
        Assert.Equal("echo hi"u8.ToArray(), (await driver.Peer.Receive(TaskMessages.ExecutorToFramework)).Data);

        async Task<HttpStatusCode> Send(string from, byte[] data)
        {
            var type = TaskMessages.FrameworkToExecutor;
            using var http = new HttpClient { DefaultRequestHeaders = { { "Libprocess-From", from } } };
            using var body = new ByteArrayContent(type.Write(new(offer.SlaveId, driver.Id, executor, [.. data])));
            return (await http.PostAsync(new Uri($"http://{agent}/slave(1)/{type.Name}"), body)).StatusCode;
        }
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
