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
        Assert.False(MustShed("a", requested: 600, used: 700));
        Assert.True(MustShed("b", requested: 100, used: 400));
        Assert.False(MustShed("a", requested: 600, used: 700));
        Assert.Equal(1100, UsedMem());

        Assert.False(MustShed("b", requested: 0, used: 0));
        Assert.False(MustShed("a", requested: 600, used: 700));
    }

    [Fact]
    public void A_lowered_quota_takes_nothing_that_was_requested()
    {
        MustShed("a", requested: 600, used: 500);
        _quotas = QuotaOf(100);

        Assert.False(MustShed("b", requested: 300, used: 300));
        Assert.True(MustShed("b", requested: 300, used: 301));
    }

    [Fact]
    public void A_silent_agent_and_another_team_do_not_count()
    {
        MustShed("a", requested: 100, used: 900);
        _now += MemoryPools.Lifetime * 2;

        Assert.Null(_pools.Report(new("c"), new($"user.{TeamUse.KeyOf("ads")}", 1, 5000), _quotas, _now).Limit);
        Assert.False(MustShed("b", requested: 100, used: 950));
        Assert.Equal(950, UsedMem());
    }

    private static ImmutableDictionary<string, RoleQuota> QuotaOf(double mem) =>
        ImmutableDictionary<string, RoleQuota>.Empty
            .Add("shop", new() { Limits = ImmutableDictionary<string, double>.Empty.Add("mem", mem) });

    private double UsedMem() => _pools.AddTo(new(new() { ["shop"] = new() }, []), _now).Roles["shop"].UsedMem;

    private bool MustShed(string agent, double requested, double used) =>
        _pools.Report(new(agent), new($"user.{TeamUse.KeyOf("shop/web")}", requested, used), _quotas, _now).MustShed;
}
