using System.Text.Json.Nodes;
using MesosOrleans.Tests.Support;
using MesosOrleans.ZooKeeper;
using Xunit;

namespace MesosOrleans.Tests.Cluster.Announcement;

public sealed class ZooKeeperTests : IAsyncLifetime
{
    private const string Path = "/clusters/mesos", First = "json.info_0000000000";

    private readonly ZooKeeperServer _server = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private string Url => $"zk://{_server.Address}{Path}";

    public async ValueTask InitializeAsync() => await _server.Start();

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    [Fact]
    public async Task Clients_find_a_silo_that_announces_itself_with_a_password()
    {
        var secret = $"zk://mesos:s3cret@{_server.Address},127.0.0.1:{FreePorts.Next()}{Path}";
        await using var cluster = await TestCluster.Start(0, $"--zk={secret}", "--zk_format=both");
        await using var agent = TestProgram.Start("AgentHost", $"--master={secret}", "--port=0", $"--work_dir={cluster.Folder}/agent");
        await agent.Line("agent ready: ");

        await using var framework = await TestFramework.Subscribe(Url);
        await framework.Finish("found");
        await using var cli = TestProgram.Start("Cli", "resolve", $"--master={Url}");
        Assert.Equal((0, ""), (await cli.Exit(), cli.Errors));
        Assert.EndsWith(cluster.Master.Split(':')[1], cli.Printed, StringComparison.Ordinal);

        Assert.Equal(["info_0000000000", "json.info_0000000001"], await Children(Path));
        await using var stranger = Client();
        var info = JsonNode.Parse((await stranger.Get($"{Path}/json.info_0000000001", Cancel))!.Data)!;
        Assert.Equal(($"master@{cluster.Master}", 16777343), ((string)info["pid"]!, (int)info["ip"]!));
        Assert.Equal(cluster.Master, $"{info["address"]!["ip"]}:{info["address"]!["port"]}");
        var denied = await Assert.ThrowsAsync<IOException>(() => stranger.CreatePath($"{Path}/intruder", Cancel));
        Assert.Contains("USER:PASSWORD", denied.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("s3cret", await cluster.Get("/flags") + cluster.Silo.Output + agent.Output, StringComparison.Ordinal);
    }

    [Fact, Trait("Category", "Long")]
    public async Task The_node_outlives_an_expired_session_and_restarts_of_ZooKeeper_and_the_silo()
    {
        await using var cluster = await TestCluster.Start(0, $"--zk={Url}", "--zk_session_timeout=4secs");
        await Holders(1);

        cluster.Silo.Signal("STOP");
        await Holders(0);
        await _server.Start();
        cluster.Silo.Signal("CONT");
        await cluster.Silo.Says("session has expired");
        await Holders(1);

        await cluster.Silo.Kill9();
        await Holders(0);
        await cluster.StartSilo();
        await Holders(1);

        await using var other = await TestCluster.Start(0, $"--zk={Url}");
        await other.Silo.Says("belongs to another cluster");
        Assert.Equal([First], await Children(Path));
    }

    [Fact, Trait("Category", "Long")]
    public async Task Another_silo_leads_when_the_announced_one_dies()
    {
        await using var silos = await TestSilos.Start(2, 0, $"--zk={Url}", "--zk_session_timeout=4secs");
        var states = await Task.WhenAll(silos.Silos.Select(silo => silo.Says("is announced as")));
        var leader = Array.FindIndex(states, state => state.Contains(First, StringComparison.Ordinal));

        await silos.Silos[leader].Kill9();

        await silos.Silos[1 - leader].Says($"clients go to {silos.AddressOf(1 - leader)}");
        Assert.NotEqual(First, Assert.Single(await Children(Path)));
    }

    [Fact, Trait("Category", "Long")]
    public async Task Silos_at_one_address_share_a_node_that_outlives_each_of_them()
    {
        await using var silos = await TestSilos.Start(
            2, 0, $"--zk={Url}", "--zk_session_timeout=4secs", $"--libprocess_address=127.0.0.1:{FreePorts.Next()}");
        await Holders(2);

        await silos.Silos[0].Kill9();

        await Holders(1);
        Assert.Equal([First], await Children(Path));
    }

    private ZooKeeperClient Client() => new(ZooKeeperUrl.Parse(Url), TimeSpan.FromMinutes(2));

    private Task Holders(int count) =>
        Eventually.Holds($"{count} silos hold the node", async () => (await Children($"{Path}/{First}")).Length == count);

    private async Task<string[]> Children(string path)
    {
        await using var client = Client();
        return [.. (await client.GetChildren(path, Cancel)).Order(StringComparer.Ordinal)];
    }
}
