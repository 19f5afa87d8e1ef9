using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Cluster;

/// <summary>Stops the leader with SIGSTOP. Each pause lasts until the other silos have reacted to it.</summary>
public sealed class PauseTests
{
    private const int Pauses = 5;
    private const int Lasting = 20;
    private const string Missed = "Did not get response for probe", Answered = "Got successful ping response";

    [Fact, Trait("Category", "Long")]
    public async Task A_leader_that_misses_a_probe_again_and_again_stays_a_member_and_leads()
    {
        await using var cluster = await TestSilos.Start(3, agents: 1, "--allocation_interval=200ms", "--silo_probe_timeout=4secs");
        await using var framework = await TestFramework.Subscribe(cluster.Masters);
        var ids = await framework.Run("before", Lasting);
        var leader = await cluster.LeaderSeenBy(0);
        var witness = cluster.Running().First(silo => silo != leader);
        // Orleans logs an answered probe only at the most verbose level.
        await cluster.Read(witness, "/logging/toggle?level=3&duration=10mins");
        for (var pause = 0; pause < Pauses; pause++)
        {
            var missed = Count(Missed);
            cluster.Silos[leader].Signal("STOP");
            await Eventually.Holds("the leader has missed a probe", () => Count(Missed) > missed);
            var answered = Count(Answered);
            cluster.Silos[leader].Signal("CONT");
            await Eventually.Holds("each peer has answered a probe again", () => Count(Answered) >= answered + 3);
            await framework.Finish($"after-{pause}");
        }

        Assert.Equal([0, 1, 2], cluster.Running());
        Assert.Equal([0, 1, 2], (await cluster.MembersSeenBy(witness)).Order());
        Assert.Equal(leader, await cluster.LeaderSeenBy(witness));
        await framework.KillAll(ids);
        framework.HasLostNothing();

        int Count(string line) => cluster.Silos[witness].Output.AsSpan().Count(line);
    }

    [Fact, Trait("Invariant", "2 one writer"), Trait("Invariant", "4 no double use"), Trait("Promise", "paused leader")]
    public async Task A_leader_that_returns_after_its_successor_has_admitted_an_agent_harms_nothing_and_ends()
    {
        await using var cluster = await TestSilos.Start(new TestSilosPlan(3, 2, 3, null, "--allocation_interval=200ms"));
        await using var framework = await TestFramework.Subscribe(cluster.Masters);
        var ids = await framework.Run("before", Lasting);
        var sleeper = await cluster.LeaderSeenBy(0);
        var witness = cluster.Running().First(silo => silo != sleeper);

        cluster.Silos[sleeper].Signal("STOP");
        await Eventually.Holds("the leader is declared dead", async () => !(await cluster.MembersSeenBy(witness)).Contains(sleeper));
        await framework.Finish("meanwhile");
        await cluster.StartAgent();
        cluster.Silos[sleeper].Signal("CONT");

        Assert.Equal(1, await cluster.Silos[sleeper].Exit());
        await framework.Finish("after");
        await cluster.NothingIsUsedTwice();
        await framework.KillAll(ids);
        framework.HasLostNothing();
        await cluster.StartSilo(sleeper);
        Assert.Equal(3, (await cluster.Get(sleeper, "/registrar(1)/registry"))["slaves"]!["slaves"]!.AsArray().Count);
    }
}
