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
        Assert.Null(Wait(new OldHeap(1, 10 * Unit, 100 * Unit), (12 * Unit) - 1));

    [Theory]
    [InlineData(12)]
    [InlineData(240)]
    public void The_larger_the_heap_the_longer_the_rest(int units) =>
        Assert.Equal((FullCollection.Background, TimeSpan.FromSeconds(units)), Wait(new OldHeap(1, 10 * Unit, 0), units * Unit));

    [Theory]
    [InlineData(29, false)]
    [InlineData(31, true)]
    public void Gaps_are_closed_from_three_tenths_of_the_heap_on(int gaps, bool areClosed) => Assert.Equal(
        areClosed ? FullCollection.Compacting : FullCollection.Background, Wait(new OldHeap(1, (100 - gaps) * Unit, gaps * Unit), 100 * Unit)?.Kind);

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
        Assert.Equal(FullCollection.None, _pace.Due(left, 20 * Unit));
    }

    private (FullCollection Kind, TimeSpan After)? Wait(OldHeap left, long used)
    {
        for (var look = 0; look < LooksMax; look++)
        {
            if (_pace.Due(left, used) is var due and not FullCollection.None)
                return (due, look * CollectorPace.Period);
        }

        return null;
    }
}
