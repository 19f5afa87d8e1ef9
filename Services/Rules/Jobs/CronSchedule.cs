using Cronos;
using NodaTime;
using NodaTime.TimeZones;

namespace MesosOrleans.Services.Jobs;

/// <summary>
/// A cron expression in a time zone. As in Vixie cron, a fixed time that daylight saving skips occurs at the end of the gap, and one
/// that it repeats occurs only the first time.
/// <para>Cronos only matches wall-clock times. The offsets come from NodaTime's copy of tzdata, because .NET misreads zones with a
/// negative saving, such as Europe/Dublin.</para>
/// </summary>
internal sealed class CronSchedule
{
    private const string Expected = "expected minute, hour, day of month, month and day of week, for example '30 2 * * *'";

    /// <summary>A schedule has no occurrences outside these Unix times, which keeps the search within the years of Cronos.</summary>
    private const long FirstSecond = 0, LastSecond = 400L * 365 * 24 * 3600;

    private readonly CronExpression[] _alternatives;
    private readonly DateTimeZone _zone;
    private readonly bool _isFixedTime;

    /// <exception cref="FormatException">The text is not a cron expression.</exception>
    public CronSchedule(string text, DateTimeZone zone)
    {
        _zone = zone;
        var fields = text.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
        if (fields is not ({ Length: 5 or 6 } or [['@', ..]]))
        {
            throw new FormatException($"'{text}' is not a cron expression: {Expected}");
        }

        if (fields is ["@reboot"])
        {
            throw new FormatException("@reboot is not supported: use a service with everyAgent to run something on each machine");
        }

        _isFixedTime = fields is [var macro]
            ? macro.ToLowerInvariant() is not ("@hourly" or "@every_minute" or "@every_second")
            : !fields[..^3].Any(part => part.AsSpan().ContainsAny("*?-/"));

        // Cron runs on a day that matches either of two restricted day fields. Cronos demands both, so it gets one at a time.
        string[][] alternatives = fields is [.. var time, [not ('*' or '?'), ..] day, var month, [not ('*' or '?'), ..] weekday]
            ? [[.. time, day, month, "*"], [.. time, "*", month, weekday]]
            : [fields];
        try
        {
            var format = fields.Length == 6 ? CronFormat.IncludeSeconds : CronFormat.Standard;
            _alternatives = [.. alternatives.Select(one => CronExpression.Parse(Normalize(one), format))];
        }
        catch (Exception e) when (e is FormatException or MissingSeedException)
        {
            var reason = e is MissingSeedException ? "H is not supported" : e.Message.Split("invalid format. ")[^1].TrimEnd('.');
            throw new FormatException($"'{text}' is not a cron expression ({reason}): {Expected}", e);
        }
    }

    /// <summary>Finds a zone by its name in tzdata, or by another path that it has below /usr/share/zoneinfo.</summary>
    public static DateTimeZone? FindZone(string name)
    {
        var id = name.Split('/', StringSplitOptions.RemoveEmptyEntries).Where(part => part != ".").ToArray() switch
        {
            ["posixrules"] => "America/New_York",
            ["Factory"] or ["posix" or "right", "Factory"] => "UTC",
            ["posix" or "right", .. var rest] => string.Join('/', rest),
            var parts => string.Join('/', parts),
        };
        return TzdbDateTimeZoneSource.Default.CanonicalIdMap.ContainsKey(id) ? DateTimeZoneProviders.Tzdb[id] : null;
    }

    /// <summary>The first occurrence after this time, or null if there is none, as for 30 February.</summary>
    public DateTimeOffset? Next(DateTimeOffset after)
    {
        // Each pass searches one period in which the zone's offset is constant.
        for (var from = Math.Max(FirstSecond, after.ToUnixTimeSeconds() + 1); from <= LastSecond;)
        {
            var period = _zone.GetZoneInterval(Instant.FromUnixTimeSeconds(from));
            var wallClock = DateTimeOffset.FromUnixTimeSeconds(EarliestWallClock(period, from));
            if (_alternatives.Min(one => one.GetNextOccurrence(wallClock.UtcDateTime, inclusive: true)) is not { } match)
            {
                return null;
            }

            var next = Math.Max(from, new DateTimeOffset(match).ToUnixTimeSeconds() - period.WallOffset.Seconds);
            from = period.HasEnd ? period.End.ToUnixTimeSeconds() : long.MaxValue;
            if (next < from)
            {
                return next <= LastSecond ? DateTimeOffset.FromUnixTimeSeconds(next) : null;
            }
        }

        return null;
    }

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

    private static string Normalize(string[] fields) => fields is [var macro]
        ? macro
        : string.Join(' ', fields.Zip(CronField.All[^fields.Length..], (text, field) => field.Normalize(text)));

    /// <summary>The earliest wall-clock time that is still due at the Unix time <paramref name="from"/>, in seconds.</summary>
    private long EarliestWallClock(ZoneInterval period, long from)
    {
        var shown = from + period.WallOffset.Seconds;
        if (!period.HasStart)
        {
            return shown;
        }

        var start = period.Start.ToUnixTimeSeconds();
        var shownBeforeChange = start + _zone.GetUtcOffset(Instant.FromUnixTimeSeconds(start - 1)).Seconds;
        var endsGap = from == start && shownBeforeChange < shown;
        var isRepeated = shown < shownBeforeChange;
        return endsGap || (isRepeated && _isFixedTime) ? shownBeforeChange : shown;
    }
}
