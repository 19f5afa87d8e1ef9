using MesosOrleans.Silo.Memory;
using Xunit;

namespace MesosOrleans.Tests.Unit.Memory;

public sealed class CollectorPaceTests
{
    private const long Least = CollectorPace.LeastBytes, Burst = CollectorPace.BurstBytes;

    private readonly CollectorPace _pace = new();

    [Fact]
    public void Little_garbage_adds_up_over_periods_until_it_is_enough()
    {
        Assert.False(_pace.IsDue(0, Least / 2, isHeapLarge: true));
        Assert.False(_pace.IsDue(0, Least - 1, isHeapLarge: true));
        Assert.True(_pace.IsDue(0, Least, isHeapLarge: true));
    }

    [Fact]
    public void Under_steady_load_each_period_has_its_collection()
    {
        Assert.True(_pace.IsDue(0, Least, isHeapLarge: true));
        Assert.True(_pace.IsDue(1, 2 * Least, isHeapLarge: true));
        Assert.False(_pace.IsDue(2, (3 * Least) - 1, isHeapLarge: true));
    }

    [Fact]
    public void A_period_in_which_garbage_was_collected_anyway_has_no_other_collection_and_its_bytes_do_not_count()
    {
        Assert.False(_pace.IsDue(1, 10 * Least, isHeapLarge: true));
        Assert.False(_pace.IsDue(1, (11 * Least) - 1, isHeapLarge: true));
        Assert.True(_pace.IsDue(1, 11 * Least, isHeapLarge: true));
    }

    [Fact]
    public void A_burst_in_a_small_heap_is_collected_in_the_first_calmer_period()
    {
        Assert.False(_pace.IsDue(0, Burst, isHeapLarge: false));
        Assert.False(_pace.IsDue(0, 2 * Burst, isHeapLarge: false));
        Assert.True(_pace.IsDue(0, (3 * Burst) - 1, isHeapLarge: false));
    }

    [Fact]
    public void A_burst_that_goes_on_is_collected_at_the_limit()
    {
        Assert.False(_pace.IsDue(0, CollectorPace.MostBytes - Burst, isHeapLarge: false));
        Assert.True(_pace.IsDue(0, CollectorPace.MostBytes, isHeapLarge: false));
        Assert.False(_pace.IsDue(1, CollectorPace.MostBytes + Burst, isHeapLarge: false));
    }

    [Fact]
    public void In_a_large_heap_no_burst_is_waited_for() => Assert.True(_pace.IsDue(0, Burst, isHeapLarge: true));
}
