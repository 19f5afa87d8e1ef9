using MesosOrleans.Allocation;
using MesosOrleans.Values;
using Xunit;
using static MesosOrleans.Values.Resources;

namespace MesosOrleans.Tests.Unit.Quota;

/// <summary>How nested roles share the cluster and each other's reservations.</summary>
public sealed class RoleTreeTests
{
    private static readonly Resources SharedVolume =
        Of(Resource.Scalar("disk", 50_000).Reserve(new("eng")).AsVolume("v", "data", shared: true));

    private readonly QuotaScene _scene = new();

    [Fact]
    public void Siblings_share_by_weight_and_a_parents_frameworks_count_as_one_more_child()
    {
        _scene.Allocator.SetOrders(new() { Weights = [new("eng", 2), new("eng/web", 2)] });
        _scene.Frameworks("ads", "eng", "eng/ci", "eng/web");
        _scene.Slaves(24, "cpus:1;mem:100");
        Assert.Equal([8, 4, 4, 8], _scene.Cpus("ads", "eng", "eng/ci", "eng/web"));
    }

    [Fact]
    public void What_a_parent_held_before_its_first_child_counts_against_it()
    {
        _scene.Slave("busy", Parse("cpus:8;mem:800"), ("eng", Parse("cpus:8;mem:800")));
        _scene.Frameworks("eng", "eng/web");
        _scene.Slaves(2);
        Assert.Equal([0, 8], _scene.Cpus("eng", "eng/web"));
    }

    [Fact]
    public void A_very_deep_role_has_few_ancestors_and_they_go_with_it()
    {
        var role = string.Join('/', Enumerable.Repeat("a", 30_000));
        _scene.Frameworks(role);
        Assert.Equal(RolePath.MaxAncestors + 2, _scene.Allocator.RoleCount);
        _scene.Allocator.RemoveFramework(new(role));
        Assert.Equal(1, _scene.Allocator.RoleCount);
    }

    [Theory, InlineData("eng/web", 1), InlineData("eng/web/eu", 1), InlineData("eng", 0), InlineData("eng/webby", 0)]
    public void An_idle_reservation_of_any_size_is_offered_to_its_role_and_descendants(string role, int disk)
    {
        _scene.Slave("s", Parse("disk:1").Reserve(new("eng/web")));
        _scene.Frameworks(role);
        Assert.Equal(disk, _scene.Offered(role).Disk);
    }

    [Theory]
    [InlineData(ResourceFeatures.None, 0)]
    [InlineData(ResourceFeatures.Reservations, 1)]
    [InlineData(ResourceFeatures.Reservations | ResourceFeatures.Refinement, 3)]
    [InlineData(ResourceFeatures.Reservations | ResourceFeatures.Shared, 51)]
    public void A_framework_is_offered_only_what_it_understands(ResourceFeatures features, int disk)
    {
        _scene.Slave("s", Parse("cpus:1;mem:100") + Parse("disk:1;disk(eng):2").Reserve(new("eng/web")) + SharedVolume);
        _scene.Framework("eng/web", features);
        Assert.Equal(disk, _scene.Offered("eng/web").Disk);
        _scene.Framework("eng/web");
        Assert.Equal(53, _scene.Offered("eng/web").Disk);
    }

    [Fact]
    public void A_shared_volume_in_use_is_offered_once_to_each_framework_and_counts_once()
    {
        _scene.Quota("eng", limit: "disk:50");
        _scene.Slave("s", SharedVolume, ("eng/a", SharedVolume), ("eng/b", SharedVolume));
        _scene.Frameworks("eng/a", "eng/b");
        Assert.Equal((SharedVolume, SharedVolume, 2), (_scene.Offered("eng/a"), _scene.Offered("eng/b"), _scene.Offers.Count));
        var usage = _scene.Allocator.MeasureUsage().Roles["eng"];
        Assert.Equal((50, 50, 50), (usage.Consumed["disk"], usage.Allocated["disk"], usage.Offered["disk"]));
    }

    [Fact]
    public void A_dynamic_reservation_in_use_counts_in_the_share()
    {
        var reserved = Parse("cpus:8;mem:800").Reserve(new("ads"));
        _scene.Slave("busy", reserved, ("ads", reserved));
        _scene.Frameworks("ads", "web");
        _scene.Slaves(2);
        Assert.Equal([0, 8], _scene.Cpus("ads", "web"));
    }

    [Theory, InlineData("cpus"), InlineData("mem"), InlineData("disk"), InlineData("gpus")]
    public void A_proposed_reservation_counts_in_the_share_until_its_ledger_refuses_it(string name)
    {
        var total = Parse($"{name}:3") + Parse($"{name}:1").Reserve(new("ads"));
        _scene.Frameworks("ads");
        _scene.Slave("s", total);
        _scene.Allocator.Allocate(_scene.Now);
        Assert.Equal(1, _scene.Allocator.MeasureRoles()["ads"].Share);
        _scene.Slave("s", total);
        Assert.Equal(0, _scene.Allocator.MeasureRoles()["ads"].Share);
    }

    [Fact]
    public void What_the_ledger_withholds_is_not_offered()
    {
        _scene.Frameworks("eng");
        _scene.Allocator.SetSlave(new(new("s"), true, true, Parse("cpus:1;mem:100") + SharedVolume, []) { Withheld = SharedVolume });
        Assert.Equal(Parse("cpus:1;mem:100"), Assert.Single(_scene.Allocator.Allocate(_scene.Now)).Resources);
    }
}
