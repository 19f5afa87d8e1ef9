using MesosOrleans.AgentHost.Teams;
using Xunit;

namespace MesosOrleans.Tests.Unit.AgentHost;

public sealed class DiskBlameTests
{
    private const long Headroom = 100;

    private static readonly DiskExcess[] Excesses =
    [
        Of("shop", "result", 250, isRunning: false), Of("shop", "server", 40, isRunning: true),
        Of("ads", "small", 20, isRunning: false), Of("ads", "large", 25, isRunning: false), Of("ads", "writer", 300, isRunning: true),
    ];

    [Theory]
    [InlineData(100, "", null)]
    [InlineData(80, "large", null)]
    [InlineData(5, "large small", null)]
    [InlineData(0, "large small", "writer")]
    public void The_largest_team_loses_its_ended_sandboxes_first_and_then_its_largest_task(long free, string deleted, string? killed)
    {
        var blame = Largest(Excesses, free);

        Assert.Equal(deleted, string.Join(' ', blame.Deleted));
        Assert.Equal(killed, blame.Killed?.Container?.Value);
        Assert.Equal(345, blame.Excused);
    }

    [Fact]
    public void No_task_ends_for_a_disk_that_something_else_has_filled()
    {
        var blame = Largest([Of("shop", "server", 25, isRunning: true), Of("shop", "result", 15, isRunning: false)], 0);

        Assert.Null(blame.Killed);
        Assert.Empty(blame.Deleted);
    }

    [Fact]
    public void An_idle_volume_keeps_its_team_to_blame_and_ends_none_of_its_small_tasks()
    {
        var blame = Largest([new("ads", null, null, 900), Of("ads", "server", 5, isRunning: true)], free: 0);

        Assert.Equal((true, null, 905L), (blame.IsStopped, blame.Killed, blame.Excused));
    }

    [Fact]
    public void A_result_within_its_disk_is_not_blamed_but_many_such_results_are()
    {
        DiskExcess Result(string name) => Of("shop", name, 400, isRunning: false) with { Asked = 400 };
        var writer = Of("ads", "writer", 300, isRunning: true);

        var alone = Largest([Result("first"), writer], free: 0);
        var repeated = Largest([Result("first"), Result("second"), writer], free: 0);

        Assert.Equal(("", "writer"), (string.Join(' ', alone.Deleted), alone.Killed?.Container?.Value));
        Assert.Equal(("first", null), (string.Join(' ', repeated.Deleted), repeated.Killed));
    }

    [Fact]
    public void Sandboxes_that_are_too_many_to_name_count_and_end_no_task()
    {
        var many = new DiskExcess("ads", null, null, 900) { IsUnlisted = true };

        var blame = Largest([many, Of("ads", "one", 1, isRunning: false), Of("ads", "server", 60, isRunning: true)], 0);

        Assert.Equal(("one", false, 961L), (Assert.Single(blame.Deleted), blame.IsStopped, blame.Excused));
    }

    [Theory]
    [InlineData(true, 1, 20)]
    [InlineData(true, 31, 100)]
    [InlineData(false, 1, 100)]
    public void While_teams_write_a_full_disk_shortens_no_sandboxs_life_until_it_has_lasted(bool teamsWrite, int seconds, int percent)
    {
        var pressure = new DiskPressure();
        pressure.Note(0.2m, teamsWrite, TimeSpan.Zero);

        Assert.Equal(percent / 100m, pressure.Note(1, teamsWrite: false, TimeSpan.FromSeconds(seconds)));
    }

    [Fact]
    public void Beside_a_large_idle_volume_only_a_team_that_takes_the_rest_loses_its_task()
    {
        var judge = new DiskJudge();
        DiskExcess[] steady = [new("lab", null, null, 900), Of("ads", "database", 200, isRunning: true)];
        judge.Judge(steady, Disk(free: 60));

        var verdicts = judge.Judge([.. steady, Of("shop", "writer", 40, isRunning: true)], Disk(free: 20));

        Assert.Equal([("lab", null), ("shop", "writer")], verdicts.Select(one => (one.Team, one.Killed?.Container?.Value)));
    }

    [Fact]
    public void A_volume_that_is_measured_for_the_first_time_has_not_grown()
    {
        var judge = new DiskJudge();
        judge.Judge([Of("ads", "database", 0, isRunning: true)], Disk(free: 900));

        var verdicts = judge.Judge([new("lab", null, null, 900), Of("ads", "database", 200, isRunning: true)], Disk(free: 0));

        Assert.Equal("lab", Assert.Single(verdicts).Team);
    }

    [Fact]
    public void No_second_team_pays_for_room_that_the_largest_gives_back()
    {
        var judge = new DiskJudge();
        judge.Judge([], Disk(free: 150));

        var verdicts = judge.Judge([Of("lab", "ended", 90, isRunning: false), Of("shop", "writer", 50, isRunning: true)], Disk(free: 10));

        Assert.Equal(["ended"], Assert.Single(verdicts).Deleted);
    }

    private static DiskState Disk(long free) => new(Total: 10 * Headroom, free, Headroom, BytesPerFile: 0);

    private static DiskBlame Largest(DiskExcess[] excesses, long free) => Assert.Single(new DiskJudge().Judge(excesses, Disk(free)));

    private static DiskExcess Of(string team, string name, long bytes, bool isRunning) =>
        isRunning ? new(team, new(name), null, bytes) : new(team, null, name, bytes);
}
