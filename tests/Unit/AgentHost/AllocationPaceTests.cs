using MesosOrleans.FileTrees;
using Xunit;

namespace MesosOrleans.Tests.Unit.AgentHost;

public sealed class AllocationPaceTests
{
    private const ulong Megabyte = 1 << 20, Disk = 100_000 * Megabyte;

    private readonly AllocationPace _pace = new();

    [Theory]
    [InlineData(0, 100, 0, 0, 100)]
    [InlineData(100, 50, 100, 100, 50)]
    [InlineData(0, 150, 100, 100, 50)]
    [InlineData(0, 100, 100, 104, 0)]
    [InlineData(500, 100, 1000, 200, 100)]
    [InlineData(64, 64, 0, 64, 64)]
    [InlineData(-1, 100, 0, 0, 0)]
    [InlineData(long.MaxValue, long.MaxValue, 0, 0, long.MaxValue)]
    public void A_call_counts_what_it_can_add_to_its_file(long offset, long length, long size, ulong allocated, ulong expected) =>
        Assert.Equal(expected, AllocationPace.BytesOf(offset, length, new FileStatus { Size = size, AllocatedBytes = allocated }));

    [Theory]
    [InlineData(48_000, 50_000, true)]
    [InlineData(49_500, 50_000, false)]
    [InlineData(900_000, 50_000, false)]
    [InlineData(16, 100, true)]
    [InlineData(60, 100, false)]
    [InlineData(1, 0, false)]
    public void A_call_must_leave_room_for_the_others(ulong megabytes, ulong free, bool isAllowed) =>
        Assert.Equal(isAllowed, _pace.TryTake(megabytes * Megabyte, free * Megabyte, Disk, TimeSpan.Zero));

    [Theory, InlineData(90_000, 0.1), InlineData(20_000, 0.4)]
    public void The_next_call_waits_longer_on_a_tight_disk(ulong free, double seconds)
    {
        _pace.TryTake(2000 * Megabyte, free * Megabyte, Disk, TimeSpan.Zero);

        Assert.Equal(seconds, _pace.WaitAt(TimeSpan.Zero).TotalSeconds, tolerance: 0.01);
    }

    [Fact]
    public void A_refused_call_delays_nothing()
    {
        _pace.TryTake(Disk, Disk / 2, Disk, TimeSpan.Zero);

        Assert.Equal(TimeSpan.Zero, _pace.WaitAt(TimeSpan.Zero));
    }

    [Theory, InlineData(1), InlineData(64), InlineData(1000)]
    public void A_loop_of_calls_leaves_room_while_the_agent_measures(ulong megabytes)
    {
        var free = 5000 * Megabyte;
        var now = TimeSpan.Zero;
        while (now < TimeSpan.FromSeconds(10) && _pace.TryTake(megabytes * Megabyte, free, Disk, now))
        {
            free -= megabytes * Megabyte;
            now += _pace.WaitAt(now);
        }

        Assert.InRange(free / Megabyte, 300UL, 1000UL);
    }
}
