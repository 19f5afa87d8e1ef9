using System.Text.Json.Nodes;
using MesosOrleans.Protocol;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd.Gpus;

public sealed class ZoneTests
{
    [Fact]
    public async Task Remote_agents_need_the_capability_or_a_constraint_and_copies_spread_over_the_zones_of_domains()
    {
        await using var cluster = await TestCluster.Start(0, "--allocation_interval=100ms", Domain("eu", "a"));
        await cluster.StartAgent(Domain("us", "far"), "--hostname=far");
        await using (var old = await TestFramework.Subscribe(cluster.Master, options: new() { TeardownOnDispose = true }))
        {
            await cluster.StartAgent(Domain("eu", "a"), "--hostname=a1");
            Assert.Equal("eu/a", $"{(await old.Offer()).Domain}");
            var info = new FrameworkInfo { Name = "aware", Capabilities = [new(FrameworkCapabilityType.RegionAware)] };
            await using var aware = await TestFramework.Subscribe(cluster.Master, info, new() { TeardownOnDispose = true });
            Assert.Equal("us/far", $"{(await aware.Offer()).Domain}");
        }

        // The last agent gets its domain on a restart, which the registry and the scheduler must follow.
        await cluster.StartAgent(Domain("eu", "a"), "--hostname=a2");
        var last = await cluster.StartAgent("--hostname=b");
        await Eventually.Holds("the agent has stored its ID", () => File.Exists($"{cluster.Folder}/agent-3/meta/slaves/latest/slave.info"));
        await last.Kill9();
        await cluster.RestartAgent(3, Domain("eu", "b"), "--hostname=b", "--reconfiguration_policy=additive");
        var state = await cluster.Get("/state");
        Assert.Equal(["a", "a"], new[] { state, state["leader_info"] }.Select(ZoneOf));
        Assert.Equal(["a", "a", "b", "far"], state["slaves"]!.AsArray().Select(ZoneOf).Order());

        Assert.Contains("far in region us", (await Mesos.Run("describe", $"--master={cluster.Master}", "far")).Printed);

        var marathon = new MarathonClient(cluster.Master);
        Assert.Equal("a1 a2 b b", await Hosts("spread", 4, ""));
        Assert.Equal("b b", await Hosts("zoned", 2, """["@zone", "IS", "b"]"""));
        Assert.Equal("far", await Hosts("remote", 1, """["@region", "IS", "us"]"""));

        async Task<string> Hosts(string id, int copies, string constraint)
        {
            await marathon.Deploy($"PUT apps/{id}",
                $$"""{"id": "{{id}}", "cmd": "exec sleep 600", "cpus": 0.1, "instances": {{copies}}, "constraints": [{{constraint}}]}""",
                201);
            var tasks = (await marathon.Get($"apps/{id}/tasks"))["tasks"]!.AsArray();
            await marathon.Deploy($"DELETE apps/{id}");
            return string.Join(' ', tasks.Select(task => (string?)task!["host"]).Order());
        }
    }

    private static string? ZoneOf(JsonNode? machine) => (string?)machine?["domain"]?["fault_domain"]?["zone"]?["name"];

    private static string Domain(string region, string zone) =>
        $$$$"""--domain={"fault_domain": {"region": {"name": "{{{{region}}}}"}, "zone": {"name": "{{{{zone}}}}"}}}""";
}
