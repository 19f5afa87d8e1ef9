using Cronos;

namespace MesosOrleans.Services.Jobs;

/// <summary>
/// A cron expression in a time zone. As in Vixie cron, a fixed time that daylight saving skips occurs at the end of the gap, and one
/// that it repeats occurs only the first time.
/// </summary>
internal sealed class CronSchedule
{
    private const string Expected = "expected minute, hour, day of month, month and day of week, for example '30 2 * * *'";

    private readonly CronExpression[] _alternatives;
    private readonly TimeZoneInfo _zone;

    /// <exception cref="FormatException">The text is not a cron expression.</exception>
    public CronSchedule(string text, TimeZoneInfo zone)
    {
        _zone = zone;
        var fields = text.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
        if (fields is not ({ Length: 5 or 6 } or [['@', ..]]))
        {
            throw new FormatException($"'{text}' is not a cron expression: {Expected}");
        }

        // Cron runs on a day that matches either of two restricted day fields. Cronos demands both, so it gets one at a time.
        string[][] alternatives = fields is [.. var time, [not ('*' or '?'), ..] day, var month, [not ('*' or '?'), ..] weekday]
            ? [[.. time, day, month, "*"], [.. time, "*", month, weekday]]
            : [fields];
        try
        {
            var format = fields.Length == 6 ? CronFormat.IncludeSeconds : CronFormat.Standard;
            _alternatives = [.. alternatives.Select(one => CronExpression.Parse(string.Join(' ', one), format))];
        }
        catch (Exception e) when (e is FormatException or MissingSeedException)
        {
            var reason = e is MissingSeedException ? "H is not supported" : e.Message.Split("invalid format. ")[^1].TrimEnd('.');
            throw new FormatException($"'{text}' is not a cron expression ({reason}): {Expected}", e);
        }
    }

    /// <summary>The first occurrence after this time, or null if there is none, as for 30 February.</summary>
    public DateTimeOffset? Next(DateTimeOffset after) =>
        _alternatives.Min(one => one.GetNextOccurrence(after, _zone))?.ToUniversalTime();

    /// <summary>The last occurrence in (after, until]. It bisects, because an old backup may be millions of occurrences behind.</summary>
    public DateTimeOffset? Last(DateTimeOffset after, DateTimeOffset until)
    {
        DateTimeOffset? last = null;
        while (Next(after) is { } first && first <= until)
        {
            var middle = first + ((until - first) / 2);
            (after, until) = Next(middle) is { } later && later <= until ? (later, until) : (first, middle);
            last = after;
        }

        return last;
    }
}
