using System.Collections.Immutable;
using MesosOrleans.Quota;
using Xunit;

namespace MesosOrleans.Tests.Unit.Quota;

public sealed class MemoryPoolsTests
{
    private readonly MemoryPools _pools = new();
    private ImmutableDictionary<string, RoleQuota> _quotas = QuotaOf(1000);
    private DateTimeOffset _now = DateTimeOffset.UnixEpoch;

    [Fact]
    public void Only_the_agent_that_is_furthest_above_its_requests_sheds_memory()
    {
        Assert.Equal((0, false), Report("a", requested: 600, used: 700));
        Assert.Equal((700, true), Report("b", requested: 100, used: 400));
        Assert.Equal((400, false), Report("a", requested: 600, used: 700));
        Assert.Equal((700, false), Report("b", requested: 0, used: 0));
        Assert.Equal((0, false), Report("a", requested: 600, used: 700));
    }

    [Fact]
    public void A_lowered_quota_takes_nothing_that_was_requested()
    {
        Report("a", requested: 600, used: 500);
        _quotas = QuotaOf(100);

        Assert.Equal((500, false), Report("b", requested: 300, used: 300));
    }

    [Fact]
    public void A_silent_agent_and_another_team_do_not_count()
    {
        Report("a", requested: 100, used: 900);
        _now += MemoryPools.Lifetime * 2;

        Assert.Null(_pools.Report(new("c"), new($"user.{TeamUse.KeyOf("ads")}", 1, 5000), _quotas, _now).Limit);
        Assert.Equal((0, false), Report("b", requested: 100, used: 900));
    }

    private static ImmutableDictionary<string, RoleQuota> QuotaOf(double mem) =>
        ImmutableDictionary<string, RoleQuota>.Empty
            .Add("shop", new() { Limits = ImmutableDictionary<string, double>.Empty.Add("mem", mem) });

    private (double Elsewhere, bool MustShed) Report(string agent, double requested, double used)
    {
        var share = _pools.Report(new(agent), new($"user.{TeamUse.KeyOf("shop/web")}", requested, used), _quotas, _now);
        return (share.Elsewhere, share.MustShed);
    }
}
