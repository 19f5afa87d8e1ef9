using System.Diagnostics;
using System.Globalization;
using MesosOrleans.Services.Jobs;
using NodaTime;
using Xunit;

namespace MesosOrleans.Tests.Unit.Services.Jobs;

public sealed class CronZoneTests
{
    private const string Folder = "/usr/share/zoneinfo";

    private static readonly TimeSpan Step = TimeSpan.FromMinutes(15), Margin = TimeSpan.FromHours(4);

    [Fact]
    public async Task Schedules_follow_each_clock_change_that_zdump_lists_in_every_zone()
    {
        var listed = await ReadChanges();
        // The system's tzdata and NodaTime's may be of different releases, which disagree where a country has changed its law.
        var changes = listed.FindAll(change => CronSchedule.FindZone(change.Zone) is { } zone
            && OffsetAt(zone, change.At.AddSeconds(-1)) == change.Before && OffsetAt(zone, change.At) == change.After);
        Assert.InRange(changes.Count, listed.Count * 0.9, listed.Count);
        Assert.Superset(
            new HashSet<string> { "Europe/Dublin", "Africa/Casablanca", "Australia/Lord_Howe", "Pacific/Apia", "America/Nuuk" },
            changes.Select(change => change.Zone).ToHashSet());

        Assert.All(changes, change =>
        {
            var affected = change.At.UtcDateTime + (change.Before < change.After ? change.Before : change.After) + Step;
            Check(change, $"{affected.Minute} {affected.Hour} * * *", repeats: false, time => time.TimeOfDay == affected.TimeOfDay);
            Check(change, "@daily", repeats: false, time => time.TimeOfDay == TimeSpan.Zero);
            Check(change, "@hourly", repeats: true, time => time.Minute == 0);
            Check(change, "30 0-3 * * *", repeats: true, time => time is { Minute: 30, Hour: <= 3 });
        });
    }

    [Theory]
    [InlineData("posix/Europe/Dublin", "Europe/Dublin"), InlineData("right/Eire", "Eire"), InlineData("Factory", "UTC")]
    [InlineData("posixrules", "America/New_York"), InlineData("EST5EDT", "EST5EDT"), InlineData("Etc/GMT+5", "Etc/GMT+5")]
    [InlineData("localtime", null), InlineData("UTC+01", null), InlineData("posix", null)]
    public void A_zone_is_found_by_the_name_of_its_file(string name, string? id) => Assert.Equal(id, CronSchedule.FindZone(name)?.Id);

    [Theory, InlineData("* * * * * *", true), InlineData("30 1 29 2 *", true), InlineData("0 0 30 2 *", false)]
    public void A_search_over_all_time_ends(string cron, bool occurs)
    {
        var schedule = new CronSchedule(cron, CronSchedule.FindZone("Europe/Dublin")!);

        Assert.Equal(occurs, schedule.Last(DateTimeOffset.MinValue, DateTimeOffset.MaxValue) is not null);
        Assert.Null(schedule.Next(DateTimeOffset.MaxValue));
    }

    private static TimeSpan OffsetAt(DateTimeZone zone, DateTimeOffset at) =>
        zone.GetUtcOffset(Instant.FromDateTimeOffset(at)).ToTimeSpan();

    // The expected runs come from watching a wall clock, as a cron daemon does.
    private static void Check(ClockChange change, string cron, bool repeats, Func<DateTime, bool> matches)
    {
        var schedule = new CronSchedule(cron, CronSchedule.FindZone(change.Zone)!);
        var start = change.At - Margin;
        var handled = start.UtcDateTime + change.Before;
        DateTimeOffset? last = null;
        for (var now = start + Step; now <= change.At + Margin; now += Step)
        {
            var shown = now.UtcDateTime + (now < change.At ? change.Before : change.After);
            var isDue = repeats && matches(shown);
            while (handled < shown)
            {
                isDue |= matches(handled += Step);
            }

            var next = schedule.Next(now - Step);
            Assert.True(isDue ? next == now : next > now, cron);
            last = isDue ? now : last;
        }

        Assert.Equal(last, schedule.Last(start, change.At + Margin));
    }

    private static async Task<List<ClockChange>> ReadChanges()
    {
        var zones = File.ReadLines($"{Folder}/tzdata.zi").Where(line => line is ['Z', ..]).Select(line => line.Split(' ')[1]);
        using var zdump = Process.Start(
            new ProcessStartInfo("zdump", ["-V", "-c", "2011,2029", .. zones]) { RedirectStandardOutput = true })!;
        var text = await zdump.StandardOutput.ReadToEndAsync();
        await zdump.WaitForExitAsync();
        // A change has two lines, such as "Eire  Sun Mar 28 01:00:00 2027 UT = Sun Mar 28 02:00:00 2027 IST isdst=0 gmtoff=3600".
        var lines = text.Trim().Split('\n').Select(line => line.Split([' ', '='], StringSplitOptions.RemoveEmptyEntries));
        return [.. lines.Chunk(2).Select(pair => new ClockChange(pair[0][0], Time(pair[1]), Shift(pair[0]), Shift(pair[1])))
            .Where(change => change.At.Ticks % Step.Ticks == 0)];

        static TimeSpan Shift(string[] words) => TimeSpan.FromSeconds(int.Parse(words[^1], CultureInfo.InvariantCulture));

        static DateTimeOffset Time(string[] words) => DateTimeOffset.ParseExact(
            string.Join(' ', words[2..6]), "MMM d HH:mm:ss yyyy", CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal);
    }

    private sealed record ClockChange(string Zone, DateTimeOffset At, TimeSpan Before, TimeSpan After);
}
