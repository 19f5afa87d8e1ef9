using CsCheck;
using MesosOrleans.Allocation;
using MesosOrleans.Protocol;
using MesosOrleans.Quota;
using MesosOrleans.Slaves;
using MesosOrleans.Tests.Unit.Slaves;
using MesosOrleans.Values;
using Xunit;
using static MesosOrleans.Values.Resources;

namespace MesosOrleans.Tests.Unit.Quota;

public sealed class QuotaAllocationTests
{
    private readonly QuotaScene _scene = new();

    [Fact]
    public void What_a_role_declines_of_its_guarantee_is_kept_from_others()
    {
        _scene.Quota("db", guarantee: "cpus:6");
        _scene.Frameworks("ads", "db");
        _scene.Slaves(2);
        _scene.Decline("db");
        Assert.Equal([2, 0], _scene.Cpus("ads", "db"));
    }

    [Fact]
    public void A_role_below_its_guarantee_goes_before_one_with_a_smaller_share()
    {
        _scene.Quota("db", guarantee: "cpus:12");
        _scene.Frameworks("ads", "db");
        _scene.Slaves(4);
        Assert.Equal(["db", "db", "db", "ads"], _scene.Allocator.Allocate(_scene.Now).Select(proposal => proposal.Holder.Role));
    }

    [Fact]
    public void A_guarantee_is_held_back_without_a_framework_until_it_is_removed()
    {
        _scene.Quota("db", guarantee: "cpus:4;mem:400");
        _scene.Frameworks("ads");
        _scene.Slaves(3);
        Assert.Equal(Parse("cpus:8;mem:800"), _scene.Offered("ads"));
        _scene.Quota("db");
        Assert.Equal([12], _scene.Cpus("ads"));
    }

    [Theory, InlineData("db"), InlineData("*")]
    public void An_agent_is_cut_to_the_limit_and_others_get_the_rest(string role)
    {
        _scene.Quota(role, limit: "cpus:1.5;mem:100;gpus:0");
        _scene.Frameworks(role, "web");
        _scene.Slaves(1, "cpus:4;mem:400;gpus:2;ports:[1-9]");
        Assert.Equal(Parse("cpus:1.5;mem:100;ports:[1-9]"), _scene.Offered(role));
        Assert.Equal(Parse("cpus:2.5;mem:300;gpus:2"), _scene.Offered("web"));
    }

    [Theory, InlineData(99, 0), InlineData(150, 100), InlineData(200, 200)]
    public void A_mount_disk_is_offered_whole_or_not_at_all(int limit, int offered)
    {
        static Resource Mount(string root) => Resource.Scalar("disk", 100_000).WithSource(new(DiskSourceType.Mount, root));
        _scene.Quota("db", limit: $"disk:{limit}");
        _scene.Frameworks("db");
        _scene.Slave("s", Parse("cpus:1;mem:100") + Of(Mount("/a"), Mount("/b")));
        Assert.Equal((1, offered), (_scene.Offered("db").Cpus, _scene.Offered("db").Disk));
    }

    [Fact]
    public void Idle_reservations_consume_quota_until_they_are_unreserved()
    {
        _scene.Quota("db", limit: "cpus:5");
        _scene.Frameworks("db");
        _scene.Slave("kept", Parse("cpus:3").Reserve(new("db/old")));
        _scene.Slaves(2);
        Assert.Equal([2], _scene.Cpus("db"));
        _scene.Slave("kept", Parse("cpus:3"));
        Assert.Equal([5], _scene.Cpus("db"));
    }

    [Fact]
    public void Another_roles_reservation_is_no_headroom_and_is_offered_in_spite_of_a_shortfall()
    {
        _scene.Quota("db", guarantee: "cpus:5;mem:500");
        _scene.Frameworks("ads");
        _scene.Slaves(1, "cpus:4;mem:400;cpus(ads):8;mem(ads):800");
        Assert.Equal(Parse("cpus(ads):8;mem(ads):800"), _scene.Offered("ads"));
    }

    [Fact]
    public void A_deactivated_agent_is_no_headroom()
    {
        _scene.Quota("db", guarantee: "cpus:4");
        _scene.Frameworks("ads");
        _scene.Slaves(2);
        _scene.Allocator.SetOrders(new AllocationOrders().Deactivate(new("s0")));
        Assert.Equal([0], _scene.Cpus("ads"));
        _scene.Allocator.SetOrders(new());
        Assert.Equal([4], _scene.Cpus("ads"));
    }

    [Fact]
    public void Children_share_the_guarantee_and_the_limit_of_their_parent()
    {
        _scene.Quota("eng", "cpus:6", "cpus:6");
        _scene.Quota("eng/ci", limit: "cpus:1");
        _scene.Frameworks("ads", "eng/ci", "eng/web/eu");
        _scene.Slaves(10, "cpus:1;mem:100");
        Assert.Equal([4, 1, 5], _scene.Cpus("ads", "eng/ci", "eng/web/eu"));
    }

    [Fact]
    public void A_child_cannot_use_up_the_part_of_the_limit_that_its_sibling_is_guaranteed()
    {
        _scene.Quota("eng", limit: "cpus:6");
        _scene.Quota("eng/db", guarantee: "cpus:4");
        _scene.Frameworks("eng/ci");
        _scene.Slaves(5);
        Assert.Equal([2], _scene.Cpus("eng/ci"));
        _scene.Frameworks("eng/db");
        Assert.Equal([4], _scene.Cpus("eng/db"));
    }

    [Fact]
    public void A_childs_limit_covers_what_it_takes_of_its_parents_reservation()
    {
        _scene.Quota("eng", limit: "cpus:4");
        _scene.Quota("eng/ci", limit: "cpus:3");
        _scene.Frameworks("eng/ci");
        _scene.Slaves(1, "cpus:4;cpus(eng):4;mem:400");
        Assert.Equal(Parse("cpus(eng):3;mem:400"), _scene.Offered("eng/ci"));
    }

    [Fact]
    public void A_role_at_its_limit_that_declines_is_offered_each_agent_in_turn()
    {
        _scene.Quota("db", limit: "cpus:4");
        _scene.Frameworks("db");
        _scene.Slaves(150);
        var seen = new HashSet<SlaveId>();
        for (var i = 0; i < 150; i++)
        {
            Assert.Equal([4], _scene.Cpus("db"));
            Assert.True(seen.Add(Assert.Single(_scene.Offers).Value.SlaveId));
            _scene.Now += TimeSpan.FromSeconds(1);
            _scene.Decline("db");
            Assert.True(i == 149 || _scene.Allocator.NextWake <= _scene.Now.AddMilliseconds(1));
            _scene.Now += TimeSpan.FromMilliseconds(1);
        }
    }

    [Fact]
    public void An_agent_that_is_not_back_counts_in_full_against_limits_and_stops_no_other_role()
    {
        _scene.Quota("db", limit: "cpus:5");
        _scene.Frameworks("db", "web");
        _scene.Slave("late", Empty);
        _scene.Allocator.Await(new("late"), Parse("cpus:4;mem:400"));
        _scene.Slaves(2);
        Assert.Equal([1, 4], _scene.Cpus("db", "web"));
        _scene.Slave("late", Parse("cpus:4;mem:400"), ("db", Parse("cpus:2")), ("web", Parse("mem:300")));
        Assert.Equal([3], _scene.Cpus("db"));
    }

    [Theory, InlineData(false), InlineData(true)]
    public void An_audit_stops_waiting_for_an_agent_that_is_removed_or_unreachable(bool isUnreachable)
    {
        _scene.Quota("db", limit: "cpus:4");
        _scene.Slaves(2);
        _scene.Slave("s1", Empty);
        _scene.Frameworks("db");
        Assert.Equal([0], _scene.Cpus("db"));

        var audit = new QuotaAudit(_scene.Allocator, _scene.Intake);
        SlaveInfo[] both =
            [.. _scene.Allocator.SlaveIds.Select(id => new SlaveInfo { Id = id, Hostname = "h", Resources = Parse("cpus:4") })];
        audit.Finish(audit.Begin(_scene.Now), isUnreachable ? both : both[..1], id => id.Value == "s1");
        Assert.Equal([4], _scene.Cpus("db"));
    }

    [Theory, InlineData("ads", "", "cpus:11"), InlineData("db", "cpus:5", "")]
    public void Only_the_offers_in_the_way_of_a_new_quota_are_rescinded(string role, string guarantee, string limit)
    {
        _scene.Frameworks("ads");
        _scene.Slave("busy", Parse("cpus:4;mem:400"));
        _scene.Launch("ads");
        _scene.Slaves(3);
        Assert.Equal([12], _scene.Cpus("ads"));
        _scene.Quota(role, guarantee, limit);
        Assert.Equal(2, _scene.Rescind());
        Assert.Equal([7], _scene.Cpus("ads"));
        Assert.Equal(0, _scene.Rescind());
    }

    [Fact]
    public void A_proposal_that_a_report_has_overtaken_is_refused_and_the_next_one_is_taken_once()
    {
        var (slave, effects) = (ASlave.Registered().Machine, new SlaveEffects());
        OfferRequest[] Propose()
        {
            _scene.Intake.Take(slave.ReportLedger(), _scene.Now);
            return [Assert.Single(_scene.Allocator.Allocate(_scene.Now)).ToRequest()];
        }

        _scene.Quota("db", limit: "cpus:0.5;mem:40");
        _scene.Frameworks("db");
        var (late, current) = (Propose(), Propose());
        slave.Offer(late, effects);
        Assert.Equal(0, slave.OfferCount);
        Assert.Equal(current[0].Basis!.Value.Number, slave.AnswerOutdated(late)!.Version);

        slave.Offer(current, effects);
        slave.ReportLedger();
        slave.Offer(current, effects);
        Assert.Equal(1, slave.OfferCount);
    }

    [Fact]
    public void Consumed_is_reservations_and_unreserved_use_of_the_subtree_without_offers()
    {
        _scene.Slave("s", Parse("cpus:10;mem:400;cpus(eng/web):3"), ("eng/web", Parse("cpus:2;cpus(eng/web):1")));
        _scene.Frameworks("eng");
        Assert.Equal([8], _scene.Cpus("eng"));
        var usage = _scene.Allocator.MeasureUsage();
        var eng = usage.Roles["eng"];
        Assert.Equal(
            [5, 3, 8, 3, 13], new[] { eng.Consumed, eng.Allocated, eng.Offered, eng.Reserved, usage.Capacity }.Select(sum => sum["cpus"]));
        Assert.Empty(usage.Roles["eng/web"].Offered);
    }

    [Fact]
    public void In_any_order_of_arrival_guarantees_are_met_limits_hold_and_nothing_is_left_idle()
    {
        string[] roles = ["a", "a/x", "a/x/deep", "a/y", "b", "c/z"];
        Gen.Select(Gen.Int[0, 3].Array[6], Gen.Int[0, 6].Array[6], Gen.Int.Array[6], Gen.Int[0, 20]).Sample((own, extra, turn, spare) =>
        {
            var scene = new QuotaScene();
            int Guarantee(int i) => own.Where((_, j) => RolePath.IsWithin(roles[j], roles[i])).Sum();
            for (var i = 0; i < roles.Length; i++)
            {
                scene.Quota(roles[i], $"cpus:{Guarantee(i)}", $"cpus:{Guarantee(i) + extra[i]}");
            }

            scene.Slaves(own.Sum() + spare, "cpus:1;mem:100");
            foreach (var role in roles.OrderBy(role => turn[Array.IndexOf(roles, role)]))
            {
                scene.Frameworks(role);
                scene.Offered(role);
            }

            Assert.All(roles, (top, i) => Assert.InRange(
                scene.Cpus([.. roles.Where(role => RolePath.IsWithin(role, top))]).Sum(), Guarantee(i), Guarantee(i) + extra[i]));
            Assert.Equal(own.Sum() + Math.Min(spare, extra[0] + extra[4] + extra[5]), scene.Cpus(roles).Sum());
            Assert.Equal(0, scene.Rescind());
        }, iter: 500);
    }
}
