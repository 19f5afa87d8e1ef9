using MesosOrleans.Silo.Memory;
using Xunit;

namespace MesosOrleans.Tests.Unit.Memory;

public sealed class OldGarbagePaceTests
{
    private const long Unit = OldGarbagePace.BytesPerSecond;
    private const int LooksMax = 10_000;

    private readonly OldGarbagePace _pace = new();

    [Fact]
    public void A_heap_that_has_not_grown_by_a_fifth_is_left_alone_however_long_and_whatever_its_gaps() =>
        Assert.Null(Wait(new OldHeap(1, 10 * Unit, 0), (12 * Unit) - 1, gaps: 100 * Unit));

    [Fact]
    public void The_first_full_collection_is_left_to_the_runtime() => Assert.Null(Wait(default, 10 * Unit));

    [Theory]
    [InlineData(12)]
    [InlineData(240)]
    public void The_larger_the_heap_the_longer_the_rest(int units) =>
        Assert.Equal(TimeSpan.FromSeconds(units), Wait(new OldHeap(1, 10 * Unit, 0), units * Unit)?.After);

    [Theory]
    [InlineData(35, 14, false)]
    [InlineData(35, 16, true)]
    [InlineData(64, 60, true)]
    [InlineData(65, 60, false)]
    public void A_small_heap_is_compacted_when_gaps_are_three_tenths_of_it(int used, int gaps, bool isCompacted) => Assert.Equal(
        isCompacted ? FullCollection.Compacting : FullCollection.Background, Wait(new OldHeap(1, 10 * Unit, 0), used * Unit, gaps * Unit)?.Kind);

    [Fact]
    public void The_rest_begins_anew_with_a_collection_that_the_runtime_has_made()
    {
        Assert.Null(Wait(new OldHeap(1, 10 * Unit, 0), 10 * Unit));
        Assert.Equal(TimeSpan.FromSeconds(20), Wait(new OldHeap(2, 10 * Unit, 0), 20 * Unit)?.After);
    }

    [Fact]
    public void A_collection_that_is_under_way_is_not_asked_for_again_at_once()
    {
        var left = new OldHeap(1, 10 * Unit, 0);
        Assert.NotNull(Wait(left, 20 * Unit));
        Assert.Equal(FullCollection.None, _pace.Due(left, new OldHeap(2, 20 * Unit, 0)));
    }

    private (FullCollection Kind, TimeSpan After)? Wait(OldHeap left, long used, long gaps = 0)
    {
        for (var look = 0; look < LooksMax; look++)
        {
            if (_pace.Due(left, new OldHeap(look + 10, used, gaps)) is var due and not FullCollection.None)
                return (due, look * CollectorPace.Period);
        }

        return null;
    }
}
