namespace MesosOrleans.Services.Jobs;

/// <summary>Says a valid cron expression in words, so that its author sees a misread field before the first run.</summary>
internal static class CronWords
{
    public static string Of(string cron)
    {
        var given = Expand(cron.Trim()).Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
        string[] fields = given.Length == 6 ? given : ["0", .. given];
        var words = fields.Zip(CronField.All, (text, field) => field.Describe(text)).ToArray();
        var clock = fields[(6 - given.Length)..3];
        var time = clock.All(text => text.All(char.IsAsciiDigit))
            ? string.Join(':', Enumerable.Reverse(clock).Select(text => text.PadLeft(2, '0')))
            : string.Join(" of ", words[(6 - given.Length)..3]);
        var days = (fields[3], fields[5]) switch
        {
            (_, "*" or "?") => words[3],
            ("*" or "?", _) => words[5],
            (['*', ..], _) or (_, ['*', ..]) => $"{words[3]}, but only {With("on", words[5])}",
            _ => $"{words[3]} and also {With("on", words[5])}",
        };
        return $"{With("at", time)}, {With("on", days)}" + (fields[4] is "*" or "?" ? "" : $", {With("in", words[4])}");
    }

    private static string With(string preposition, string words) =>
        words.StartsWith("every", StringComparison.Ordinal) ? words : $"{preposition} {words}";

    private static string Expand(string cron) => cron.ToLowerInvariant() switch
    {
        "@every_second" => "* * * * * *",
        "@every_minute" => "* * * * *",
        "@hourly" => "0 * * * *",
        "@daily" or "@midnight" => "0 0 * * *",
        "@weekly" => "0 0 * * 0",
        "@monthly" => "0 0 1 * *",
        "@yearly" or "@annually" => "0 0 1 1 *",
        _ => cron,
    };
}
