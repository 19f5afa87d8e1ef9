using System.Net;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Cluster;

public sealed class StaleDirectoryCacheTests
{
    [Fact]
    public async Task An_idle_agent_stays_active_when_the_silo_of_its_grain_has_cached_another_place_for_it()
    {
        TestProgram.Variables.Value = new Dictionary<string, string> { ["DOTNET_STARTUP_HOOKS"] = TestProgram.PathOf("Bench") };
        await using var cluster = await TestSilos.Start(2, agents: 0, "--slave_ping_timeout=1secs", "--max_slave_ping_timeouts=8");
        TestProgram.Variables.Value = null;
        var (idle, dying) = (await cluster.StartAgent(), await cluster.StartAgent());
        var grain = $"slave/{(await cluster.GetOf(idle, "/state.json"))["id"]}";
        int[] ports = [.. cluster.Running().Select(silo => IPEndPoint.Parse(cluster.AddressOf(silo)).Port)];
        var home = Array.IndexOf(ports, (int)(await cluster.Get(0, "/bench/places"))[grain]!);

        await cluster.Read(home, $"/bench/cached-place?grain={grain}&port={ports[1 - home]}");

        // The other agent's removal is the clock. Metrics call no agent's grain, and so cannot correct the cache.
        await dying.Kill9();
        await Eventually.Holds("an agent has missed all of its pings", async () => await Metric("master/slave_removals") > 0);
        Assert.Equal((1, 1), (await Metric("master/slave_removals"), await Metric("master/slaves_active")));

        async Task<double> Metric(string name) => (double)(await cluster.Get(home, "/metrics/snapshot"))[name]!;
    }
}
