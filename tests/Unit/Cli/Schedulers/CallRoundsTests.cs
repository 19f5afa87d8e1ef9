using MesosOrleans.Cli.Schedulers;
using MesosOrleans.Protocol;
using Xunit;

namespace MesosOrleans.Tests.Unit.Cli.Schedulers;

public sealed class CallRoundsTests
{
    [Fact]
    public void Declines_with_the_same_filter_share_calls_of_bounded_size()
    {
        var declines = Enumerable.Range(0, 1501).Select(n => CallRounds.Decline([new($"O{n}")], n == 7 ? Filters.None : Filters.Default));

        var calls = CallRounds.Of([.. declines]).SelectMany(round => round).Select(call => call.Decline!);

        Assert.Equal([(1000, 5.0), (500, 5.0), (1, 0.0)], calls.Select(call => (call.OfferIds.Length, call.Filters!.RefuseSeconds)));
    }

    [Fact]
    public void A_kill_waits_for_the_launch()
    {
        SchedulerCallMessage launch = new() { Accept = new() }, kill = new() { Kill = new(new TaskId("1")) };

        Assert.Equal([launch, kill], CallRounds.Of([launch, kill]).Select(round => round.Single()));
    }
}
