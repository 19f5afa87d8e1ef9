using MesosOrleans.AgentHost.Teams;
using Xunit;

namespace MesosOrleans.Tests.Unit.AgentHost;

public sealed class DiskBrakeTests
{
    private const long Megabyte = 1 << 20, Headroom = 1000 * Megabyte;

    private readonly DiskBrake _brake = new();

    [Fact]
    public void It_acts_at_half_the_headroom_and_each_time_that_the_rest_has_halved() =>
        Assert.Equal([499, 248, 100, 49], Reached(9000, 600, 500, 499, 400, 250, 248, 248, 100, 51, 49));

    [Fact]
    public void Freed_room_raises_the_level_again() => Assert.Equal([10, 400], Reached(9000, 10, 9000, 400));

    [Fact]
    public void A_disk_that_stays_full_is_not_watched_closely()
    {
        Assert.Equal([1], Reached(9000, 1, 0, 0));
        Assert.Equal(TimeSpan.FromSeconds(1), _brake.WaitAt(0));
    }

    [Fact]
    public void It_looks_sooner_near_the_level()
    {
        Reached(9000);

        Assert.Equal(TimeSpan.FromSeconds(1), _brake.WaitAt(9000 * Megabyte));
        Assert.InRange(_brake.WaitAt(900 * Megabyte).TotalMilliseconds, 100, 110);
        Assert.Equal(TimeSpan.FromMilliseconds(2), _brake.WaitAt(501 * Megabyte));
    }

    [Theory]
    [InlineData(1000, 0, 1000, "shop")]
    [InlineData(500, 500, 1000, "shop lab")]
    [InlineData(0, 0, 200, "lab")]
    [InlineData(20, 0, 20, "")]
    public void The_teams_that_take_the_room_pause_and_one_that_overwrites_does_not(long shop, long lab, long taken, string paused)
    {
        Dictionary<string, DiskWork> teams = new()
        {
            ["ads"] = new(60 * Megabyte, SystemTicks: 5),
            ["shop"] = new(shop * Megabyte, SystemTicks: 20),
            ["lab"] = new(lab * Megabyte, SystemTicks: 90),
        };

        var chosen = DiskBrake.Choose(teams, taken * Megabyte, TimeSpan.FromSeconds(10), free: 499 * Megabyte, keepsFalling: true);

        Assert.Equal(paused, string.Join(' ', chosen));
    }

    [Fact]
    public void One_fall_that_no_writer_explains_pauses_no_busy_team()
    {
        Dictionary<string, DiskWork> teams = new() { ["busy"] = new(Written: 0, SystemTicks: 90) };

        Assert.Empty(DiskBrake.Choose(teams, 2000 * Megabyte, TimeSpan.FromSeconds(1), free: 100 * Megabyte, keepsFalling: false));
    }

    private long[] Reached(params long[] megabytes) => [.. megabytes.Where(free => _brake.Note(free * Megabyte, Headroom))];
}
