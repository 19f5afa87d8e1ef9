using System.Globalization;
using System.Text.RegularExpressions;

namespace MesosOrleans.Services.Jobs;

/// <summary>One field of a cron expression.</summary>
internal sealed partial record CronField(string Unit, int Min, int Max, string[]? Names = null)
{
    /// <summary>In the order of an expression with six fields.</summary>
    public static readonly CronField[] All =
    [
        new("second", 0, 59), new("minute", 0, 59), new("hour", 0, 23), new("day", 1, 31),
        new("month", 1, 12, DateTimeFormatInfo.InvariantInfo.MonthNames[..12]),
        new("weekday", 0, 7, DateTimeFormatInfo.InvariantInfo.DayNames),
    ];

    /// <summary>Rewrites what a crontab takes and Cronos refuses: whole names, leading zeros, a star in a list, and large steps.</summary>
    public string Normalize(string text)
    {
        var items = Token().Replace(text, token => Shorten(token.Value)).Split(',');
        return string.Join(',', items.Select(item => item.Split('/') switch
        {
            [var range, var step] when Number(step) > Max && range.Split('-') is { Length: <= 2 } ends
                && ends.All(end => !(Number(end) > Max)) => range == "*" ? $"{Min}" : ends[0],
            ["*", ..] when items.Length > 1 => $"{Min}-{Max}{item[1..]}",
            _ => item,
        }));
    }

    /// <summary>The field in words, such as "minute 0 and 30" or "Monday to Friday".</summary>
    public string Describe(string text)
    {
        var items = Normalize(text).Split(',').Select(item => item.Split('/') switch
        {
            ["*" or "?"] => $"every {Unit}",
            ["*" or "?", var step] => $"every {step} {Unit}s",
            [var range, var step] => $"every {step} {Unit}s from {DescribeRange(range)}",
            _ => DescribeRange(item),
        });
        return string.Join(" and ", items);
    }

    private static int? Number(string text) => int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var n) ? n : null;

    [GeneratedRegex("[0-9]+|[A-Za-z]+")]
    private static partial Regex Token();

    private string Shorten(string token) => Number(token)?.ToString(CultureInfo.InvariantCulture) ?? FindName(token)?[..3] ?? token;

    private string? FindName(string token) =>
        token.Length < 3 ? null : Names?.FirstOrDefault(name => name.StartsWith(token, StringComparison.OrdinalIgnoreCase));

    private string NameOf(string value) =>
        Names is not null && Number(value) is { } number ? Names[(number - Min) % Names.Length] : FindName(value) ?? value;

    private string DescribeRange(string range) => range.ToUpperInvariant() switch
    {
        "L" => "the last day",
        [.. var day, 'W'] when Names is null => $"the working day nearest to {DescribeRange(day)}",
        ['L', '-', .. var days] => $"{days} days before the last",
        [.. var day, 'L'] when Unit == "weekday" => $"the month's last {NameOf(day)}",
        [.. var day, '#', var nth] => $"the month's {NameOf(day)} number {nth}",
        _ => (Names is null ? Unit + " " : "") + string.Join(" to ", range.Split('-').Select(NameOf)),
    };
}
