using System.Globalization;
using MesosOrleans.Services.Jobs;
using Xunit;

namespace MesosOrleans.Tests.Unit.Services.Jobs;

public sealed class CronScheduleTests
{
    private static readonly NodaTime.DateTimeZone Berlin = CronSchedule.FindZone("Europe/Berlin")!;

    [Theory]
    [InlineData("0 */24 * * *", "0 0 * * *"), InlineData("5-20/90 3 * * *", "5 3 * * *"), InlineData("7,*/30 3 * * *", "0,7,30 3 * * *")]
    [InlineData("*/30,7 3 * * *", "0,7,30 3 * * *"), InlineData("000 3 */40 */13 *", "0 3 1 1 *")]
    [InlineData("0 3 * march Tuesday-thurs", "0 3 * 3 2-4"), InlineData("0 3 * * 5-7", "0 3 * * 0,5,6")]
    public void What_a_crontab_takes_is_due_when_its_plain_spelling_is(string cron, string plain) =>
        Assert.Equal(Three(plain, "2027-01-02"), Three(cron, "2027-01-02"));

    [Theory]
    [InlineData("30 2 * * *", "at 02:30, every day"), InlineData("@weekly", "at 00:00, on Sunday")]
    [InlineData("30 2 * * ? *", "at second 30 of minute 2 of every hour, every day")]
    [InlineData("*/15 9-17 * * 1-FRI", "every 15 minutes of hour 9 to 17, on Monday to Friday")]
    [InlineData("0 0 L jul 5L", "at 00:00, on the last day and also on the month's last Friday, in July")]
    public void A_schedule_is_said_in_words(string cron, string words) => Assert.Equal(words, CronWords.Of(cron));

    [Theory]
    [InlineData("30 2 * * *", "2027-03-27", "03-27 01:30, 03-28 01:00, 03-29 00:30")]
    [InlineData("0,30 2,3 * * *", "2027-03-28", "03-28 01:00, 03-28 01:30, 03-29 00:00")]
    [InlineData("30 2 * * *", "2027-10-30", "10-30 00:30, 10-31 00:30, 11-01 01:30")]
    [InlineData("30 * * * *", "2027-10-31", "10-31 00:30, 10-31 01:30, 10-31 02:30")]
    public void Daylight_saving_neither_drops_nor_repeats_a_run(string cron, string from, string utc) =>
        Assert.Equal(utc, Three(cron, from));

    [Theory]
    [InlineData("0 12 13 * FRI", "01-08 11:00, 01-13 11:00, 01-15 11:00")]
    [InlineData(" 0  12\t* * fri ", "01-08 11:00, 01-15 11:00, 01-22 11:00")]
    [InlineData("@monthly", "01-31 23:00, 02-28 23:00, 03-31 22:00")]
    public void Days_are_chosen_as_in_a_crontab(string cron, string utc) => Assert.Equal(utc, Three(cron, "2027-01-02"));

    [Theory]
    [InlineData("30 2 * * *", "2027-03-27")]
    [InlineData("30 2 * * *", "2027-10-30")]
    [InlineData("*/7 * * * *", "2027-03-27")]
    [InlineData("15 1-3 31 * MON", "2027-10-30")]
    public void Bisection_finds_the_same_last_occurrence_as_stepping(string cron, string day) =>
        Assert.All(Enumerable.Range(0, 600).Select(step => Midnight(day).AddMinutes(5 * step)), until =>
        {
            var schedule = new CronSchedule(cron, Berlin);
            Assert.Equal(From(schedule, day).TakeWhile(time => time <= until).LastOrDefault(), schedule.Last(Midnight(day), until));
        });

    private static DateTimeOffset Midnight(string day) => DateTimeOffset.Parse($"{day}T00:00Z", CultureInfo.InvariantCulture);

    private static string Three(string cron, string day) =>
        string.Join(", ", From(new CronSchedule(cron, Berlin), day).Take(3).Select(time => $"{time:MM-dd HH:mm}"));

    private static IEnumerable<DateTimeOffset?> From(CronSchedule schedule, string day)
    {
        for (var time = schedule.Next(Midnight(day)); time is not null; time = schedule.Next(time.Value))
        {
            yield return time;
        }
    }
}
