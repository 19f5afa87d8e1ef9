using CsCheck;
using MesosOrleans.AgentHost.Sandboxes;
using Xunit;

namespace MesosOrleans.Tests.Unit.AgentHost.Sandboxes;

public sealed class GcScheduleTests
{
    private static readonly DateTimeOffset Start = new(2014, 6, 3, 0, 0, 0, TimeSpan.Zero);
    private static readonly TimeSpan Week = TimeSpan.FromDays(7);

    private readonly GcSchedule _schedule = new(Week, headroom: 0.1m, capacity: 2);

    [Theory]
    [InlineData(0, 0.9)]
    [InlineData(0.5, 0.4)]
    [InlineData(0.8, 0.1)]
    [InlineData(0.9, 0)]
    [InlineData(1, 0)]
    public void The_fuller_the_disk_the_shorter_stays_what_nobody_uses(double used, double partOfDelay) =>
        Assert.Equal(Week * partOfDelay, _schedule.AllowedAge((decimal)used));

    [Fact]
    public void A_directory_is_due_at_its_time_plus_the_delay_and_not_before()
    {
        _schedule.Schedule("/w/a", Start);

        Assert.Equal(Start + Week, _schedule.NextDue);
        Assert.Empty(_schedule.TakeOlderThan(Week, Start + Week - TimeSpan.FromTicks(1)));
        Assert.Equal(["/w/a"], _schedule.TakeOlderThan(Week, Start + Week));
        Assert.Null(_schedule.NextDue);
    }

    [Fact]
    public void A_full_disk_takes_everything_the_oldest_first()
    {
        _schedule.Schedule("/w/young", Start + TimeSpan.FromHours(1));
        _schedule.Schedule("/w/old", Start);

        Assert.Equal(["/w/old", "/w/young"], _schedule.TakeOlderThan(_schedule.AllowedAge(0.95m), Start + TimeSpan.FromHours(1)));
    }

    [Fact]
    public void What_is_used_again_is_taken_back_once()
    {
        _schedule.Schedule("/w/a", Start);

        Assert.True(_schedule.Unschedule("/w/a"));
        Assert.False(_schedule.Unschedule("/w/a"));
        Assert.Empty(_schedule.TakeOlderThan(Week, DateTimeOffset.MaxValue));
    }

    [Fact]
    public void A_second_schedule_counts_instead_of_the_first()
    {
        _schedule.Schedule("/w/a", Start);
        _schedule.Schedule("/w/a", Start + Week);

        Assert.Empty(_schedule.TakeOlderThan(Week, Start + Week));
        Assert.Equal(["/w/a"], _schedule.TakeOlderThan(Week, Start + Week + Week));
    }

    [Fact]
    public void A_delay_of_for_ever_is_one()
    {
        var schedule = new GcSchedule(TimeSpan.MaxValue, headroom: 0, capacity: 2);
        schedule.Schedule("/w/a", Start);

        Assert.Empty(schedule.TakeOlderThan(TimeSpan.MaxValue, Start.AddYears(1000)));
    }

    [Fact]
    public void Only_the_oldest_are_held_and_a_survey_begins_when_the_next_is_old_enough()
    {
        foreach (var day in (int[])[2, 0, 3, 1])
        {
            _schedule.Schedule($"/w/{day}", Start.AddDays(day));
        }

        Assert.Equal(["/w/0", "/w/1"], _schedule.TakeOlderThan(Week, DateTimeOffset.MaxValue));
        Assert.False(_schedule.BeginSurvey(Week, Start.AddDays(2) + Week - TimeSpan.FromTicks(1)));
        Assert.True(_schedule.BeginSurvey(Week, Start.AddDays(2) + Week));
        _schedule.EndSurvey();
        Assert.False(_schedule.BeginSurvey(Week, DateTimeOffset.MaxValue));
    }

    [Fact]
    public void The_time_that_a_survey_has_read_does_not_count_for_what_has_ended_since()
    {
        _schedule.Unschedule("/w/a");
        _schedule.Inherit();
        Assert.True(_schedule.BeginSurvey(Week, Start + Week));
        _schedule.Schedule("/w/a", Start + Week);
        _schedule.Found("/w/a", Start);

        Assert.Empty(_schedule.TakeOlderThan(Week, Start + Week));
    }

    [Fact]
    public void Whatever_comes_and_goes_and_however_few_are_held_exactly_what_is_unused_and_old_enough_is_taken()
    {
        var step = Gen.Select(Gen.Int[0, 7], Gen.Int[0, 20], Gen.Int[0, 2]);
        Gen.Select(Gen.Int[1, 8], step.Array[0, 40]).Sample((capacity, steps) =>
        {
            var schedule = new GcSchedule(Week, 0, capacity);
            var disk = new Dictionary<string, (DateTimeOffset Modified, bool IsUsed)>();
            foreach (var (path, days, what) in steps)
            {
                var (name, time) = ($"/w/{path}", Start.AddDays(days));
                switch (what)
                {
                    case 0:
                        schedule.Schedule(name, time);
                        disk[name] = (time, false);
                        break;
                    case 1:
                        schedule.Unschedule(name);
                        disk[name] = (time, true);
                        break;
                    default:
                        var due = disk.Where(entry => !entry.Value.IsUsed && entry.Value.Modified + Week <= time).Select(entry => entry.Key).Order().ToList();
                        Assert.Equal(due, Collect(time).Order());
                        break;
                }

                Assert.InRange(schedule.Count, 0, capacity);
            }

            List<string> Collect(DateTimeOffset now)
            {
                var taken = new List<string>();
                Take();
                if (schedule.BeginSurvey(Week, now))
                {
                    foreach (var (name, (modified, _)) in disk.ToList())
                    {
                        schedule.Found(name, modified);
                        Take();
                    }

                    schedule.EndSurvey();
                }

                return taken;

                void Take() => taken.AddRange(schedule.TakeOlderThan(Week, now).Where(disk.Remove));
            }
        });
    }
}
