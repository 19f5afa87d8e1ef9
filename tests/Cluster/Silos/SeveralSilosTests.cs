using System.Net;
using System.Net.Http.Headers;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Cluster;

/// <summary>Three silos over one cluster database; each test leaves them as it found them.</summary>
public sealed class SeveralSilosTests(SeveralSilosTests.ThreeSilos shared) : IClassFixture<SeveralSilosTests.ThreeSilos>, IAsyncLifetime
{
    private const int Tasks = 20;

    /// <summary>A test that has failed may have left a silo dead; the others are not to fail of that.</summary>
    public async ValueTask InitializeAsync() => await shared.Cluster.StartThoseThatEnded();

    public ValueTask DisposeAsync() => default;

    [Fact, Trait("Invariant", "1 registry durability"), Trait("Invariant", "5 no lost word")]
    public async Task When_the_silo_that_leads_is_killed_another_leads_and_frameworks_go_on()
    {
        var cluster = shared.Cluster;
        await using var framework = await TestFramework.Subscribe(cluster.Masters);
        var ids = await framework.Run("before", Tasks);
        var leader = await cluster.LeaderSeenBy(0);
        foreach (var silo in cluster.Running())
        {
            Assert.Equal(leader, await cluster.LeaderSeenBy(silo));
            var state = await cluster.Get(silo, "/master/state.json");
            Assert.Equal($"master@{cluster.AddressOf(leader)}", (string)state["leader"]!);
            Assert.Equal("***", (string)state["flags"]!["cluster_database"]!);
            await HaveAllSlaves(silo);
            Assert.Equal(cluster.Agents.Count, (await cluster.Get(silo, "/registrar(1)/registry"))["slaves"]!["slaves"]!.AsArray().Count);
            Assert.Equal(silo == leader ? 1 : 0, (double)(await cluster.Get(silo, "/metrics/snapshot"))["master/elected"]!);
        }

        await cluster.Silos[leader].Kill9();

        await framework.Finish("after");
        await cluster.StartAgent();
        var witness = cluster.Running().First();
        Assert.NotEqual(leader, await cluster.LeaderSeenBy(witness));
        await HaveAllSlaves(witness);
        await cluster.StartSilo(leader);
        Assert.Equal([0, 1, 2], (await cluster.MembersSeenBy(leader)).Order());
        await framework.KillAll(ids);
    }

    [Fact]
    public async Task Silos_that_ask_for_a_new_grain_at_the_same_time_look_for_it_in_the_same_place()
    {
        var cluster = shared.Cluster;
        using var http = new HttpClient();
        // Where they look follows from the members that they know.
        await Eventually.Holds("all silos know all", async () => (await Task.WhenAll(cluster.Running().Select(cluster.MembersSeenBy))).All(seen => seen.Count == cluster.Silos.Count));
        var asked = new List<string>();
        // With what libraries tell for finding errors: Orleans says so when it has made a grain twice.
        await Task.WhenAll(cluster.Running().Select(silo => cluster.Read(silo, "/logging/toggle?level=2&duration=1mins")));

        for (var i = 0; i < 20; i++)
        {
            asked.Add($"{Guid.NewGuid()}");
            var call = $$"""{"type": "TEARDOWN", "framework_id": { "value": "{{asked[^1]}}" } }""";
            await Task.WhenAll(cluster.Running().Select(async silo =>
            {
                using var body = new StringContent(call, new MediaTypeHeaderValue("application/json"));
                using var answer = await http.PostAsync(new Uri($"http://{cluster.AddressOf(silo)}/api/v1/scheduler"), body, TestContext.Current.CancellationToken);
                Assert.Equal(HttpStatusCode.BadRequest, answer.StatusCode);
            }));
        }

        await Task.WhenAll(cluster.Running().Select(silo => cluster.Read(silo, "/logging/toggle?level=0&duration=1secs")));
        Assert.All(cluster.Running(), silo => Assert.Contains("PlacementService] Looking up address", cluster.Silos[silo].Output, StringComparison.Ordinal));
        Assert.All(cluster.Running(), silo => Assert.DoesNotContain(
            cluster.Silos[silo].Output.Split('\n'), line => line.Contains("duplicate activation", StringComparison.Ordinal) && asked.Exists(line.Contains)));
    }

    [Fact, Trait("Category", "Long")]
    public async Task Tasks_run_and_start_while_the_cluster_database_is_lost_and_its_return_heals()
    {
        var cluster = shared.Cluster;
        await using (var framework = await TestFramework.Subscribe(cluster.Masters))
        {
            var ids = await framework.Run("before", Tasks);

            await cluster.Database.Kill();

            await framework.Finish("meanwhile");
            Assert.Equal([0, 1, 2], cluster.Running());
            Assert.Equal([0, 1, 2], (await cluster.MembersSeenBy(0)).Order());
            await cluster.Database.Restart();
            await framework.KillAll(ids);
        }

        await using var late = await TestFramework.Subscribe(cluster.Masters);
        await late.Finish("later");
        Assert.Equal([0, 1, 2], cluster.Running());
    }

    [Fact, Trait("Invariant", "2 one writer"), Trait("Invariant", "4 no double use"), Trait("Category", "Long")]
    public async Task A_silo_that_sleeps_through_its_death_ends_itself_when_it_wakes_and_harms_nothing()
    {
        var cluster = shared.Cluster;
        await using var framework = await TestFramework.Subscribe(cluster.Masters);
        var ids = await framework.Run("before", Tasks);
        var sleeper = await cluster.LeaderSeenBy(0);
        var witness = cluster.Running().First(silo => silo != sleeper);

        cluster.Silos[sleeper].Signal("STOP");
        await Eventually.Holds("it is declared dead", async () => !(await cluster.MembersSeenBy(witness)).Contains(sleeper));
        cluster.Silos[sleeper].Signal("CONT");

        Assert.Equal(1, await cluster.Silos[sleeper].Exit());
        Assert.Contains(
            "mesos silo: this silo stops after a fatal error: I have been told I am dead. The other silos got no answer",
            cluster.Silos[sleeper].Errors, StringComparison.Ordinal);
        await framework.Finish("after");
        Assert.NotEqual(sleeper, await cluster.LeaderSeenBy(witness));
        await framework.KillAll(ids);
        await cluster.StartSilo(sleeper);
    }

    /// <summary>An agent whose slave was told of by the silo that died needs a moment to register again.</summary>
    private Task HaveAllSlaves(int silo) => Eventually.Holds(
        "all agents have registered", async () => (await shared.Cluster.Get(silo, "/master/state.json"))["slaves"]!.AsArray().Count == shared.Cluster.Agents.Count);

    public sealed class ThreeSilos : IAsyncLifetime
    {
        public TestSilos Cluster { get; private set; } = null!;

        /// <summary>Answers to pings may go through the silo that sleeps: five in a row are over before it is found dead.</summary>
        public async ValueTask InitializeAsync() =>
            Cluster = await TestSilos.Start(3, agents: 2, "--slave_ping_timeout=1secs", "--max_slave_ping_timeouts=1000", "--allocation_interval=200ms");

        public ValueTask DisposeAsync() => Cluster.DisposeAsync();
    }
}
