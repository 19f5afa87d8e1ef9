using MesosOrleans.Slaves;
using Xunit;

namespace MesosOrleans.Tests.Unit.Slaves;

public sealed class HealthProbeTests
{
    /// <summary>h: the agent is heard; t: a period passes. The verdicts of the ticks: P ping, S silent, R remove.</summary>
    [Theory]
    [InlineData(3, "ht", "P")]
    [InlineData(3, "htt", "PS")]
    [InlineData(3, "httt", "PSS")]
    [InlineData(3, "htttt", "PSSR")]
    [InlineData(3, "hthttt", "PPSS")]
    [InlineData(3, "htttht", "PSSP")]
    [InlineData(3, "hththt", "PPP")]
    [InlineData(1, "htt", "PR")]
    [InlineData(2, "httt", "PSR")]
    [InlineData(2, "htththtt", "PSPPS")]
    public void The_miss_that_is_one_too_many_in_a_row_removes_the_slave(int missesMax, string steps, string verdicts)
    {
        var probe = new HealthProbe(missesMax);
        var seen = "";
        foreach (var step in steps)
        {
            if (step == 'h')
            {
                probe.Heard();
            }
            else
            {
                seen += probe.Tick().ToString()[0];
            }
        }

        Assert.Equal(verdicts, seen);
    }

    [Theory, InlineData(0u, 8), InlineData(1u << 30, 12), InlineData(uint.MaxValue, 24)]
    public void First_ticks_are_spread_over_one_whole_period(uint phase, double seconds) =>
        Assert.Equal(seconds, new HealthProbe(5, phase).FirstTick(TimeSpan.FromSeconds(16)).TotalSeconds, 3);

    [Fact]
    public void A_slave_without_a_session_is_silent_however_long_and_never_removed_here()
    {
        var probe = new HealthProbe(1);

        Assert.All(Enumerable.Range(0, 10).Select(_ => probe.Tick()), verdict => Assert.Equal(ProbeVerdict.Silent, verdict));
    }

    /// <summary>h: the agent is heard after the tick; -: it is not.</summary>
    [Theory, Trait("Invariant", "3 no rogue slaves")]
    [InlineData("hhhhhhhhhhhhhhhhhhhhhhhhhhhhhhhhhhhhhhhh", new[] { 20, 40 })]
    [InlineData("hhhhhhhhhhhhhhhhhh-hhhhhhhhhhhhhhhhhhhhh", new[] { 40 })]
    [InlineData("----------------------------------------", new int[0])]
    public void The_registrar_is_asked_with_each_reminder_whether_a_slave_that_is_well_is_part_of_the_cluster_still(string heard, int[] asked)
    {
        var probe = new HealthProbe(3);
        var seen = new List<int>();
        for (var tick = 1; tick <= heard.Length; tick++)
        {
            probe.Tick();
            if (probe.AsksRegistrar)
            {
                seen.Add(tick);
            }

            if (heard[tick - 1] == 'h')
            {
                probe.Heard();
            }
        }

        Assert.Equal(asked, seen);
    }

    [Fact]
    public void Frameworks_are_reminded_at_every_twentieth_tick()
    {
        var probe = new HealthProbe(1);

        Assert.Equal([20, 40, 60], Enumerable.Range(1, 60).Where(_ =>
        {
            probe.Tick();
            return probe.Reminds;
        }));
    }

    [Theory]
    [InlineData(1u, 19)]
    [InlineData(19u, 1)]
    [InlineData(20u, 20)]
    [InlineData(uint.MaxValue, 5)]
    public void A_slave_of_another_phase_has_its_reminders_at_other_ticks(uint phase, int first)
    {
        var probe = new HealthProbe(1, phase);

        Assert.Equal([first, first + 20], Enumerable.Range(1, 40).Where(_ =>
        {
            probe.Tick();
            return probe.Reminds;
        }));
    }
}
