using MesosOrleans.Protocol;
using MesosOrleans.Services;
using MesosOrleans.Silo.Waiting;
using Xunit;

namespace MesosOrleans.Tests.Unit.Services.Scheduler;

public sealed class AbsentAgentTests
{
    private readonly ServiceWorld _world = new();

    [Theory]
    [InlineData(5051, false)]
    [InlineData(5052, true)]
    public void A_restore_waits_for_an_agent_unless_another_has_its_address(int port, bool waits)
    {
        _world.Records[(ServiceRecords.Restored.Name, "")] = "";
        var recovery = new Recovery(_world, new(_world.Now, Random.Shared));
        var later = new Turn(_world.Now.AddMinutes(2), Random.Shared);
        var old = new SlaveInfo { Id = new("old"), Hostname = "m0", Port = 5051 };
        var agents = new Dictionary<string, SlaveInfo> { ["old"] = old, ["new"] = old with { Id = new("new"), Port = port } };
        var facts = new AgentFacts([], [], agents) { AskedAt = later.Now };
        recovery.Observe(facts, later);

        recovery.See(new() { Info = agents["new"] }, later);
        recovery.Observe(facts with { Inspected = [new() { Info = agents["new"] }] }, later);

        Assert.Equal(waits ? true : null, recovery.ExclusiveHold?.Contains("agent old on m0", StringComparison.Ordinal));
    }

    [Fact]
    public void A_copy_that_waits_for_an_unreachable_agent_is_explained()
    {
        _world.Deploy(ServiceWorld.App("v1", 1) with { Unreachable = null });
        _world.Report(_world.Running[0], TaskState.Unreachable);
        _world.Pass(1);

        var why = ServiceWaits.WithoutAgents(_world.Web, _world.Now)!.Summary;

        Assert.StartsWith("copy 0 waits for the unreachable agent on m0", why, StringComparison.Ordinal);
    }
}
