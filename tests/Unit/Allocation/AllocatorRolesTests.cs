using System.Collections.Immutable;
using MesosOrleans.Allocation;
using MesosOrleans.Protocol;
using Xunit;

namespace MesosOrleans.Tests.Unit.Allocation;

/// <summary>
/// Roles, their weights and reservations, and accounts of frameworks that ledgers know before or after the allocator does.
/// </summary>
public sealed class AllocatorRolesTests
{
    private readonly AllocatorScene _scene = new(("ads", 2), ("web", 1));

    [Fact]
    public void A_role_is_offered_its_reserved_resources_with_everybodys()
    {
        _scene.Framework("A", "ads");
        _scene.Slave("s", "cpus:1;mem:100;cpus(ads):2;mem(web):900");
        Assert.Equal(["A@s cpus(*):1; cpus(ads):2; mem(*):100"], _scene.Propose());
    }

    [Fact]
    public void What_is_reserved_for_another_role_goes_to_that_role_alone()
    {
        _scene.Framework("A");
        _scene.Framework("W", "web");
        _scene.Slave("s", "cpus:1;mem:100;cpus(web):2;mem(web):200");
        Assert.Equal(["A@s cpus(*):1; mem(*):100", "W@s cpus(web):2; mem(web):200"], _scene.Propose());
        Assert.Empty(_scene.Propose());
    }

    [Fact]
    public void Reservations_of_a_role_that_nobody_has_are_offered_to_nobody()
    {
        _scene.Framework("A");
        _scene.Slave("s", "cpus(web):2;mem(web):200");
        Assert.Empty(_scene.Propose());
    }

    [Fact]
    public void Reserved_resources_do_not_count_in_shares()
    {
        _scene.Framework("A", "ads");
        _scene.Framework("W", "web");
        _scene.Slave("reserved", "cpus(ads):8;mem(ads):8192", held: ("A", "cpus(ads):8;mem(ads):8192"));
        _scene.Slave("s", "cpus:1;mem:100");
        Assert.Equal(["A@s cpus(*):1; mem(*):100"], _scene.Propose());
    }

    [Fact]
    public void Roles_get_by_weight_and_frameworks_in_a_role_alike()
    {
        _scene.Framework("A1", "ads");
        _scene.Framework("A2", "ads");
        _scene.Framework("W", "web");
        for (var i = 0; i < 12; i++)
            _scene.Slave($"s{i:00}", "cpus:1;mem:100");

        var got = _scene.Offer().CountBy(text => text[..text.IndexOf('@', StringComparison.Ordinal)]).ToDictionary();
        Assert.Equal(4, got["A1"]);
        Assert.Equal(4, got["A2"]);
        Assert.Equal(4, got["W"]);
    }

    [Fact]
    public void Another_weight_counts_from_the_next_allocation_on()
    {
        var scene = new AllocatorScene(isImplicit: true, ("ads", 1));
        scene.Framework("A", "ads");
        scene.Allocator.SetOrders(new AllocationOrders { Weights = ImmutableDictionary<string, double>.Empty.Add("ads", 3).Add("web", 2) });
        scene.Framework("W", "web");
        for (var i = 0; i < 10; i++)
            scene.Slave($"s{i}", "cpus:1;mem:100");

        Assert.Equal(6, scene.Offer().Count(text => text.StartsWith('A')));
    }

    [Fact]
    public void Nothing_is_offered_of_a_slave_that_an_operator_has_deactivated()
    {
        _scene.Framework("A");
        _scene.Allocator.SetOrders(new AllocationOrders { Deactivated = [new SlaveId("s")] });
        _scene.Slave("s", "cpus:1;mem:100");
        _scene.Slave("t", "cpus:1;mem:100");
        Assert.Equal(["A@t cpus(*):1; mem(*):100"], _scene.Propose());

        _scene.Allocator.SetOrders(new AllocationOrders());
        Assert.Equal(["A@s cpus(*):1; mem(*):100"], _scene.Propose());
    }

    [Fact]
    public void Only_the_reservations_of_a_sick_machine_are_offered()
    {
        var scene = new AllocatorScene(("ads", 1));
        scene.Framework("A", "ads");
        scene.Slave("s", "cpus:1;mem:100;cpus(ads):2;mem(ads):200");
        scene.Allocator.SetOrders(new AllocationOrders { Withheld = ["host-s"] });

        Assert.Equal(["A@s cpus(ads):2; mem(ads):200"], scene.Propose());
    }

    [Fact]
    public void A_role_of_many_frameworks_gets_no_more_than_a_role_of_one()
    {
        var scene = new AllocatorScene(("ads", 1), ("web", 1));
        foreach (var name in new[] { "A1", "A2", "A3" })
            scene.Framework(name, "ads");
        scene.Framework("W", "web");
        for (var i = 0; i < 12; i++)
            scene.Slave($"s{i:00}", "cpus:1;mem:100");
        Assert.Equal(6, scene.Offer().Count(text => text.StartsWith('W')));
    }

    [Fact]
    public void What_a_framework_that_is_away_holds_counts_for_its_role()
    {
        var scene = new AllocatorScene(("ads", 1), ("web", 1));
        scene.Framework("A1", "ads");
        scene.Framework("A2", "ads");
        scene.Framework("W", "web");
        scene.Slave("held", "cpus:8;mem:8192", held: ("A1", "cpus:8;mem:8192"));
        scene.Framework("A1", "ads", active: false);
        scene.Slave("s", "cpus:1;mem:100");
        Assert.Equal(["W@s cpus(*):1; mem(*):100"], scene.Propose());
    }

    [Fact]
    public void What_a_ledger_showed_before_its_framework_reported_counts()
    {
        _scene.Slave("held", "cpus:8;mem:8192", held: ("A", "cpus:8;mem:8192"));
        _scene.Framework("A");
        _scene.Framework("B");
        _scene.Slave("s", "cpus:1;mem:100");
        Assert.Equal(["B@s cpus(*):1; mem(*):100"], _scene.Propose());
    }

    [Fact]
    public void What_a_framework_of_the_past_holds_goes_without_a_trace()
    {
        var scene = new AllocatorScene(("ads", 1), ("web", 1));
        scene.Framework("A", "ads");
        scene.Slave("held", "cpus:8;mem:8192", held: ("A", "cpus:8;mem:8192"));
        scene.Allocator.RemoveFramework(new FrameworkId("A"));
        scene.Framework("B", "ads");
        scene.Framework("W", "web");
        scene.Slave("held", "cpus:8;mem:8192");

        // Equal halves: had the release been counted twice, or not at all, one role would get more.
        for (var i = 0; i < 7; i++)
            scene.Slave($"s{i}", "cpus:8;mem:8192");
        Assert.Equal(4, scene.Propose().Count(text => text.StartsWith('W')));
    }

    [Fact]
    public void A_framework_that_ended_is_forgotten_with_the_last_ledger_that_names_it()
    {
        _scene.Framework("A");
        _scene.Slave("s", "cpus:4;mem:1024", held: ("A", "cpus:1;mem:100"));
        _scene.Propose();
        _scene.Allocator.RemoveFramework(new FrameworkId("A"));
        Assert.Equal(1, _scene.Allocator.AccountCount);
        _scene.Slave("s", "cpus:4;mem:1024");
        Assert.Equal(0, _scene.Allocator.AccountCount);
    }

    [Fact]
    public void What_a_framework_holds_as_a_role_that_it_has_given_up_counts_for_that_role()
    {
        var scene = new AllocatorScene(("ads", 1), ("web", 1));
        scene.Framework("A", "ads");
        scene.Slave("held", "cpus:8;mem:8192", held: ("A", "cpus:8;mem:8192"));
        scene.Framework("A", "web");
        scene.Framework("B", "ads");
        scene.Slave("s", "cpus:1;mem:100");
        Assert.Equal(["A@s cpus(*):1; mem(*):100"], scene.Propose());
    }

    [Fact]
    public void An_allocation_that_stops_early_is_gone_on_with_by_the_next()
    {
        var scene = new AllocatorScene(("ads", 1));
        scene.Framework("A", "ads");
        for (var i = 0; i < 3; i++)
            scene.Slave($"s{i}", "cpus:1;mem:100");

        Assert.Equal(["s0", "s1"], scene.Allocator.Allocate(scene.Now, 2).Select(proposal => proposal.SlaveId.Value));
        Assert.True(scene.Allocator.HasMore);
        Assert.Equal(["s2"], scene.Allocator.Allocate(scene.Now, 2).Select(proposal => proposal.SlaveId.Value));
        Assert.False(scene.Allocator.HasMore);
    }

    [Fact]
    public void A_framework_of_several_roles_is_offered_the_reservations_and_the_share_of_each()
    {
        var scene = new AllocatorScene(("ads", 1), ("web", 1));
        scene.Allocator.SetFramework(new FrameworkId("A"), [("ads", true), ("web", true)], false);
        scene.Framework("B", "ads");
        scene.Slave("a", "cpus(ads):1;mem(ads):100;cpus(web):2;mem(web):200");
        Assert.Equal(["A as ads", "A as web"], scene.Allocator.Allocate(scene.Now).Select(proposal => $"{proposal.Holder}").Order());

        for (var i = 0; i < 8; i++)
            scene.Slave($"s{i}", "cpus:1;mem:100");
        var offers = scene.Allocator.Allocate(scene.Now).GroupBy(proposal => $"{proposal.Holder}").ToDictionary(holder => holder.Key, holder => holder.Count());
        Assert.Equal((2, 4, 2), (offers["A as ads"], offers["A as web"], offers["B as ads"]));

        scene.Allocator.SetFramework(new FrameworkId("A"), [("ads", false), ("web", true)], false);
        scene.Slave("t", "cpus(ads):1;mem(ads):100;cpus(web):2;mem(web):200");
        Assert.Equal(["A as web", "B as ads"], scene.Allocator.Allocate(scene.Now).Select(proposal => $"{proposal.Holder}").Order());
    }

    [Fact]
    public void A_framework_whose_role_was_taken_away_is_offered_nothing_and_harms_nobody()
    {
        _scene.Framework("A", "gone");
        _scene.Framework("B");
        _scene.Slave("s", "cpus:4;mem:1024", held: ("A", "cpus:1;mem:100"));
        Assert.Equal(["B@s cpus(*):3; mem(*):924"], _scene.Offer());
        _scene.Return("A", "s", "cpus:1;mem:100");
        Assert.Equal(["B@s cpus(*):1; mem(*):100"], _scene.Offer());
    }

    [Fact]
    public void An_implicit_role_has_its_reservations_and_the_weight_1_and_goes_when_nobody_has_it_or_holds_anything_as_it()
    {
        var scene = new AllocatorScene(isImplicit: true, ("ads", 2));
        scene.Framework("D", "dev");
        scene.Slave("s", "cpus:1;mem:100;cpus(dev):2");
        Assert.Equal(["D@s cpus(*):1; cpus(dev):2; mem(*):100"], scene.Offer());

        scene.Framework("A", "ads");
        for (var i = 0; i < 11; i++)
            scene.Slave($"s{i:00}", "cpus:1;mem:100");
        Assert.Equal(8, scene.Offer().Count(text => text.StartsWith('A')));

        scene.Allocator.RemoveFramework(new FrameworkId("D"));
        scene.Allocator.RemoveFramework(new FrameworkId("A"));
        Assert.Equal(3, scene.Allocator.RoleCount);
        scene.Slave("s", "cpus:1;mem:100;cpus(dev):2");
        for (var i = 0; i < 11; i++)
            scene.Slave($"s{i:00}", "cpus:1;mem:100");
        Assert.Equal(2, scene.Allocator.RoleCount);
    }
}
