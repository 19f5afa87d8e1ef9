using System.Globalization;
using System.Text;
using MesosOrleans.Cli.Cluster;
using MesosOrleans.Flags;
using MesosOrleans.Terminal;

namespace MesosOrleans.Cli.SandboxFiles;

/// <summary>The end of a log that <c>--tail</c> and <c>--since</c> ask for.</summary>
internal sealed record LogRange(int? Lines, DateTimeOffset? Since)
{
    public static readonly Flag<int?> TailFlag = Flag.OptionalValue(
        "tail", FlagKinds.Integer(0, int.MaxValue, 100), "Prints only the last lines of each log.").FromCommandLineOnly();

    public static readonly Flag<string?> SinceFlag = Flag.Optional(
        "since", FlagKinds.Word, "Leaves out what is older than a duration such as 10m, or a time such as 2030-01-31T12:00Z.")
        .FromCommandLineOnly();

    public static readonly LogRange Whole = new(null, null);

    private const int PageSize = 64 << 10;

    public static LogRange Of(FlagValues values) =>
        new(values.Get(TailFlag), values.Get(SinceFlag) is { } text ? ParseTime(text, TimeProvider.System.GetUtcNow()) : null);

    /// <summary>Where a <see cref="LogReader"/> must begin.</summary>
    public async Task<(string? File, long Offset)> FindStart(SlaveHttp slaves, SandboxTarget log, CancellationToken cancel)
    {
        (string? File, long Offset) start = ("first", 0);
        if (Since is { } since)
        {
            // An age does not depend on the agent's clock.
            var page = await slaves.FindTime(log.Slave, log.Address, log.Path, TimeProvider.System.GetUtcNow() - since, cancel);
            start = (page.File, page.Offset);
            if (!page.IsTimed)
            {
                var name = TerminalText.Escape(Path.GetFileName(log.Path));
                await Console.Error.WriteLineAsync($"mesos logs: the agent does not know the times of {name}, so it shows older lines too");
            }
        }

        return Lines is { } lines ? await FindLines(slaves, log, lines, start, cancel) : start;
    }

    private static DateTimeOffset ParseTime(string text, DateTimeOffset now)
    {
        if (DurationText.TryParse(text, out var age) && age >= TimeSpan.Zero)
        {
            return age < now - DateTimeOffset.UnixEpoch ? now - age : DateTimeOffset.UnixEpoch;
        }

        // Only a whole date is taken, because the parser would make one of "1.5".
        var hasDate = text.Length >= 10 && text[4] == '-';
        if (!hasDate || !DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeLocal, out var time))
        {
            throw new FlagException($"--since is '{text}': expected a duration such as 10m, or a time such as 2030-01-31T12:00Z");
        }

        return time <= now ? time : throw new FlagException($"--since is '{text}', which is in the future; a time without Z is local");
    }

    /// <summary>Walks back from the newest file through the rotated ones, and not beyond <paramref name="floor"/>.</summary>
    private static async Task<(string? File, long Offset)> FindLines(
        SlaveHttp slaves, SandboxTarget log, int lines, (string? File, long Offset) floor, CancellationToken cancel)
    {
        var counter = new LineCounter(lines);
        for (var age = 0; ; age++)
        {
            if (await FindEnd(slaves, log, age, cancel) is not { } end) return floor;
            if (lines == 0) return (end.File, end.Offset);

            var isFloor = end.File == floor.File;
            var least = isFloor ? floor.Offset : 0;
            for (var at = end.Offset; at > least; at -= PageSize)
            {
                var from = Math.Max(least, at - PageSize);
                var page = await slaves.Read(log.Slave, log.Address, log.Path, from, cancel, end.File);
                if (page.File != end.File || page.Data.Length < at - from) return floor;

                var bytes = Encoding.Latin1.GetBytes(page.Data, 0, (int)(at - from));
                if (counter.FindStart(bytes) is { } found) return (end.File, from + found);
            }

            if (isFloor) return floor;
        }
    }

    private static async Task<FilePageEntry?> FindEnd(SlaveHttp slaves, SandboxTarget log, int age, CancellationToken cancel)
    {
        try
        {
            return await slaves.Read(log.Slave, log.Address, age == 0 ? log.Path : $"{log.Path}.{age}", -1, cancel, "last");
        }
        catch (FileNotFoundException) when (age > 0)
        {
            return null;
        }
    }

    /// <summary>Counts lines in pages that come from the end of a log to its start.</summary>
    private sealed class LineCounter(int wanted)
    {
        private int _left = wanted;
        private bool _isAtEnd = true;

        /// <summary>Where in this page the wanted lines begin, or null if they begin earlier.</summary>
        public int? FindStart(ReadOnlySpan<byte> page)
        {
            // A newline at the very end begins no line.
            if (_isAtEnd && page is [.., (byte)'\n']) page = page[..^1];
            _isAtEnd = false;
            for (var at = page.LastIndexOf((byte)'\n'); at >= 0; at = page[..at].LastIndexOf((byte)'\n'))
            {
                _left--;
                if (_left == 0) return at + 1;
            }

            return null;
        }
    }
}
