using MesosOrleans.Protocol;
using MesosOrleans.Tests.Support;
using MesosOrleans.Tests.Support.Networks;
using Xunit;

namespace MesosOrleans.Tests.Cluster.Links;

/// <summary>An agent's link moves between real silos, and its session stays.</summary>
public sealed class LinkMoveTests(LinkMoveTests.ThreeSilos shared) : IClassFixture<LinkMoveTests.ThreeSilos>
{
    private const string Linked = "Linked to the silo at ";
    private const string Registered = "Registered as slave";

    private TestSilos Cluster => shared.Cluster;

    [Fact, Trait("Invariant", "5 no lost word")]
    public async Task Behind_a_load_balancer_that_breaks_and_silences_connections_no_launch_or_update_is_lost()
    {
        using var balancer = new TcpRelay(Cluster.Masters.Split(','));
        var agent = Cluster.StartAgentUnawaited(null, balancer.Address);
        await agent.Line("agent ready: ");
        await using var framework = await TestFramework.Subscribe(Cluster.Masters);
        Action[] mishaps = [balancer.BreakOpen, balancer.SilenceOpen, balancer.BreakOpen, balancer.BreakOpen];

        for (var round = 0; round < mishaps.Length; round++)
        {
            string[] ids = [.. Enumerable.Range(0, 5).Select(task => $"round-{round}-{task}")];
            await framework.Launch(ids.Select(id => TestFramework.Command(id, "true")));
            mishaps[round]();
            await framework.End(ids);
            await Eventually.Holds("the agent has a new link", () => Count(agent, Linked) > round + 1);
            Assert.All(ids, id => Assert.Equal([TaskState.Finished], framework.EndsOf(id)));
        }

        Assert.Equal(1, Count(agent, Registered));
        Assert.Equal(Count(agent, Linked), Count(agent, Linked + balancer.Address));
        Assert.Contains("was silent", agent.Output, StringComparison.Ordinal);
        await Leave(agent);
    }

    [Fact]
    public async Task An_agent_that_was_told_of_one_silo_moves_to_another_when_that_one_dies()
    {
        var agent = Cluster.StartAgentUnawaited(null, Cluster.AddressOf(0));
        await agent.Line("agent ready: ");
        await using var framework = await TestFramework.Subscribe(Cluster.Masters, new() { Name = "lasting", FailoverTimeout = 600 });
        var ids = await framework.Run("before", 3);

        await Cluster.Silos[0].Kill9();

        await Eventually.Holds("the agent has a new link", () => Count(agent, Linked) == 2);
        await framework.Finish("after");
        await framework.KillAll(ids);
        framework.HasLostNothing();
        Assert.Equal(1, Count(agent, Linked + Cluster.AddressOf(0)));
        await Leave(agent);
        await Cluster.StartSilo(0);
    }

    [Fact]
    public async Task A_silo_with_more_than_its_share_of_links_gives_some_away_and_each_agent_keeps_one()
    {
        const int Agents = 60;
        await using var agents = new LinkedAgents();
        for (var i = 0; i < Agents; i++)
        {
            await agents.Add(Cluster.AddressOf(1));
        }

        await Eventually.Holds("the first silo has at most 10 links more than a third", () =>
            agents.Links.Count(link => link.Link!.Address.Authority == Cluster.AddressOf(1)) <= (Agents / 3) + 10);

        await Eventually.Holds("the old links are closed", async () =>
            (await Task.WhenAll(Cluster.Running().Select(silo => LinkedAgents.Metric(Cluster, silo, "links_open")))).Sum() == Agents);
        Assert.All(agents.Links, link => Assert.InRange(link.Link!.Claim.Number, 1, 2));
    }

    [Fact]
    public async Task An_agent_refuses_another_cluster_that_comes_to_answer_at_its_address()
    {
        await using var other = await TestCluster.Start(agents: 0);
        using var name = new TcpRelay(other.Master);
        var agent = Cluster.StartAgentUnawaited(null, name.Address);
        await agent.Line("agent ready: ");

        name.PointAt(Cluster.AddressOf(2));
        await other.Silo.Kill9();

        await agent.Says("it belongs to cluster");
        Assert.Equal(1, Count(agent, Linked));
        await other.StartSilo();
        await Eventually.Holds("the agent is back in its own cluster", () => Count(agent, Registered) == 2);
        await agent.Kill9();
    }

    private static int Count(TestProgram program, string text) => program.Output.AsSpan().Count(text);

    /// <summary>Later tests must not get its offers.</summary>
    private static async Task Leave(TestProgram agent)
    {
        agent.Signal("USR1");
        Assert.Equal(0, await agent.Exit());
    }

    public sealed class ThreeSilos : IAsyncLifetime
    {
        public TestSilos Cluster { get; private set; } = null!;

        /// <summary>With these timeouts, an agent leaves a silent link after 6 s.</summary>
        public async ValueTask InitializeAsync() => Cluster = await TestSilos.Start(
            3, agents: 0, "--allocation_interval=200ms", "--slave_ping_timeout=6secs", "--silo_probe_timeout=10secs");

        public ValueTask DisposeAsync() => Cluster.DisposeAsync();
    }
}
