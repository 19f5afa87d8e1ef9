using MesosOrleans.Allocation;
using MesosOrleans.Security;
using MesosOrleans.Slaves;
using MesosOrleans.Values;
using Xunit;

namespace MesosOrleans.Tests.Unit.Trust;

public sealed class NodeLifeTests
{
    private static readonly SlaveView Agent = new() { Info = new() { Hostname = "h", Id = new("S") }, Connected = true };

    private static readonly StoredNode[] Nodes = [Node("fixed"), Node("spot") with { RetireAfter = TimeSpan.FromMinutes(10) }];

    private readonly EphemeralNodes _ephemeral = new();

    [Fact]
    public void A_node_has_the_state_of_its_connected_agent()
    {
        var cordoned = new AllocationOrders().WithCordons(["h"]);
        var former = Agent with { Connected = false };

        Assert.Equal("absent", NodeLife.StateOf([], new(), _ => true));
        Assert.Equal("absent", NodeLife.StateOf([former], cordoned, _ => true));
        Assert.Equal("active", NodeLife.StateOf([former, Agent], new(), _ => false));
        Assert.Equal("sick", NodeLife.StateOf([Agent], new(), _ => true));
        Assert.Equal("draining", NodeLife.StateOf([Agent with { Used = Resources.Parse("cpus:1") }], cordoned, _ => true));
        Assert.Equal("drained", NodeLife.StateOf([Agent], cordoned, _ => true));
    }

    [Theory, InlineData(true, true, false), InlineData(false, false, false), InlineData(false, true, true)]
    public void A_silent_agent_with_reservations_may_have_volumes(bool isConnected, bool hadReservations, bool isProblem) =>
        Assert.Equal(isProblem, NodeLife.VolumeProblem(Agent with { Connected = isConnected }, hadReservations) is not null);

    [Fact]
    public void A_silent_agent_may_run_tasks_until_it_is_known_empty_or_counts_as_lost()
    {
        var awaited = Agent with { Connected = false };
        var empty = awaited with { RegisteredAt = DateTimeOffset.UnixEpoch };
        var busy = empty with { Used = Resources.Parse("cpus:1") };
        SlaveView[] agents = [awaited, busy, empty, busy with { UnreachableSince = DateTimeOffset.UnixEpoch }];

        Assert.Equal([true, true, false, false], agents.Select(NodeLife.MayRunTasks));
    }

    [Theory, InlineData("old", "h", true), InlineData("old", "elsewhere", false), InlineData("agent/a", "h", false)]
    public void Only_a_node_that_is_certified_for_its_name_inherits_the_ID_of_a_former_login(string owner, string name, bool may) =>
        Assert.Equal(may, NodeLife.MayInherit(Agent.Info with { Principal = owner, Hostname = "H" }, Node(name)));

    [Fact]
    public void Only_an_ephemeral_node_retires_and_only_after_its_whole_absence()
    {
        Assert.Equal("", Due(100, "other"));
        Assert.Equal("", Due(109, "other"));
        Assert.Equal("spot", Due(110, "other"));
    }

    [Theory, InlineData("it returns"), InlineData("no agent answers"), InlineData("the masters are down")]
    public void An_absence_is_timed_anew_after(string cause)
    {
        Due(0, "fixed");
        if (cause == "the masters are down") _ephemeral.Reset();
        else Due(9, cause == "it returns" ? ["spot"] : []);

        Assert.Equal("", Due(10, "fixed"));
        Assert.Equal("spot", Due(20, "fixed"));
    }

    private static StoredNode Node(string id) => new(id, [id], id, null, default, [], "");

    private string Due(int minutes, params string[] present) =>
        string.Join(' ', _ephemeral.Observe(Nodes, present.ToHashSet(), TimeSpan.FromMinutes(minutes)).Select(node => node.Id));
}
