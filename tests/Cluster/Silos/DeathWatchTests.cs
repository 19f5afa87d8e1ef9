using System.Globalization;
using System.Net;
using System.Net.Sockets;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Cluster;

public sealed class DeathWatchTests
{
    private const string Votes = "refuses connections: this one votes";
    private const string Declares = "this one declares it dead";

    /// <summary>Three probes of these silos take minutes.</summary>
    [Fact]
    [Trait("Category", "Long")]
    public async Task A_killed_silo_is_declared_dead_by_two_votes_without_probes_and_one_that_stands_still_meanwhile_is_not()
    {
        await using var cluster = await TestSilos.Start(3, agents: 0, "--silo_probe_timeout=1mins");
        await Eventually.Holds("all silos know all", async () => (await Task.WhenAll(cluster.Running().Select(cluster.MembersSeenBy))).All(seen => seen.Count == 3));
        var (first, sleeper, killed) = (cluster.Silos[0], cluster.Silos[1], cluster.Silos[2]);

        sleeper.Signal("STOP");
        await killed.Kill9();
        await first.Says(Votes);
        Assert.Equal([0, 1, 2], (await cluster.MembersSeenBy(0)).Order());
        sleeper.Signal("CONT");

        await sleeper.Says(Declares);
        await Eventually.Holds("the first hears of it", async () => (await cluster.MembersSeenBy(0)).Order().SequenceEqual([0, 1]));
        Assert.Single(first.Output.Split('\n'), line => line.Contains(Votes, StringComparison.Ordinal));
    }

    [Fact, Trait("Category", "Long")]
    public async Task A_connection_that_says_nothing_is_closed_without_being_greeted_as_a_silo()
    {
        await using var cluster = await TestSilos.Start(1, agents: 0);
        var port = int.Parse((string)(await cluster.Get(0, "/master/state.json"))["flags"]!["silo_port"]!, CultureInfo.InvariantCulture);
        using var knock = new Socket(SocketType.Stream, ProtocolType.Tcp);

        await knock.ConnectAsync(IPAddress.Loopback, port, TestContext.Current.CancellationToken);

        Assert.Equal(0, await knock.ReceiveAsync(new byte[1], TestContext.Current.CancellationToken));
    }
}
