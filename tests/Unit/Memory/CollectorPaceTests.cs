using MesosOrleans.Silo.Memory;
using Xunit;

namespace MesosOrleans.Tests.Unit.Memory;

public sealed class CollectorPaceTests
{
    private const long Least = CollectorPace.LeastBytes;

    private readonly CollectorPace _pace = new();

    [Fact]
    public void Little_garbage_adds_up_over_periods_until_it_is_enough()
    {
        Assert.False(_pace.IsDue(0, Least / 2));
        Assert.False(_pace.IsDue(0, Least - 1));
        Assert.True(_pace.IsDue(0, Least));
    }

    [Fact]
    public void Under_steady_load_each_period_has_its_collection()
    {
        Assert.True(_pace.IsDue(0, Least));
        Assert.True(_pace.IsDue(1, 2 * Least));
        Assert.False(_pace.IsDue(2, (3 * Least) - 1));
    }

    [Fact]
    public void A_period_in_which_garbage_was_collected_anyway_has_no_other_collection_and_its_bytes_do_not_count()
    {
        Assert.False(_pace.IsDue(1, 10 * Least));
        Assert.False(_pace.IsDue(1, (11 * Least) - 1));
        Assert.True(_pace.IsDue(1, 11 * Least));
    }
}
