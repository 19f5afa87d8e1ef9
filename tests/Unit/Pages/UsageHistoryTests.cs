using MesosOrleans.Pages;
using Xunit;

namespace MesosOrleans.Tests.Unit.Pages;

public sealed class UsageHistoryTests
{
    [Theory]
    [InlineData(104, 11, 0.5)]
    [InlineData(104, 3, 0.0)]
    [InlineData(100, 10, null)]
    [InlineData(90, 11, null)]
    public void CPU_use_is_the_rate_between_two_samples(double at, double seconds, double? cpus)
    {
        var history = new UsageHistory();
        history.Add(new() { Timestamp = 100, CpusUserTimeSecs = 10, CpusSystemTimeSecs = 10 });
        history.Add(new() { Timestamp = at, CpusUserTimeSecs = seconds, CpusSystemTimeSecs = seconds });

        Assert.Equal(cpus, history.Cpus.Current);
    }

    [Fact]
    public void A_graph_forgets_old_samples_and_fits_use_above_the_limit()
    {
        var series = new UsageSeries();
        series.Add(0, 99, limit: 1.1);
        series.Add(700, 1.1, limit: 1.1);
        series.Add(790, 2, limit: 1.1);

        Assert.Equal((90, "M0 100L0 50L100 9.09V100Z", "M0 50H100"), (series.Length.TotalSeconds, series.AreaPath(), series.LimitPath()));
    }
}
