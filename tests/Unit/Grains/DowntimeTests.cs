using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;
using MesosOrleans.Slaves;
using Xunit;

namespace MesosOrleans.Tests.Unit.Grains;

[Trait("Invariant", "8 the masters' trouble never ends a task")]
public sealed class DowntimeTests
{
    private static readonly DateTimeOffset Start = DateTimeOffset.UnixEpoch;

    [Fact]
    public void Pings_missed_while_the_masters_are_down_do_not_remove_an_agent_and_later_ones_do()
    {
        var probe = new HealthProbe(missesMax: 3);
        probe.Heard();
        probe.Tick();

        Assert.All(Enumerable.Range(0, 10), _ => Assert.Equal(ProbeVerdict.Silent, probe.Tick(mastersWereDown: true)));
        Assert.Equal([ProbeVerdict.Silent, ProbeVerdict.Remove], [probe.Tick(), probe.Tick()]);
    }

    [Theory]
    [InlineData(60, 5, false, 60)]
    [InlineData(60, 5, true, 65)]
    [InlineData(60, 3600, false, 3660)]
    [InlineData(0, 5, true, 20)]
    public void A_failover_deadline_moves_by_the_time_without_masters(int timeout, int tickAt, bool wereDown, int deadline)
    {
        var state = new FrameworkState { Info = new FrameworkInfo { Name = "away", FailoverTimeout = timeout } };
        FrameworkTenure.StartFailover(state, subscribedHere: true, Start);

        FrameworkTenure.ExcludeDowntime(state, wereDown, Start.AddSeconds(tickAt));

        Assert.Equal(Start.AddSeconds(deadline), state.FailoverDeadline);
    }

    [Fact]
    public void A_deadline_of_format_version_1_that_passed_during_the_upgrade_leaves_time_to_return()
    {
        var (state, now) = (new FrameworkState { FailoverDeadline = Start }, Start.AddHours(1));

        FrameworkTenure.ExcludeDowntime(state, mastersWereDown: false, now);

        Assert.Equal(TenureVerdict.Wait, FrameworkTenure.Tick(state, misses: null, now));
    }
}
