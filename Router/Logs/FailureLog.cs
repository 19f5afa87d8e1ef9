using System.Threading.Channels;

namespace MesosOrleans.Router.Logs;

/// <summary>Writes failures to standard error. Each kind gets one line in ten seconds, so an outage cannot flood the log.</summary>
internal static class FailureLog
{
    private const long QuietMilliseconds = 10_000;
    private const int MaxKinds = 4096;

    private static readonly Lock Gate = new();
    private static readonly Dictionary<string, (long QuietUntil, int Skipped)> Kinds = [];

    /// <summary>The callers' threads poll sockets, and must not wait for a pipe.</summary>
    private static readonly Channel<string> Lines = Start();

    public static void Write(string kind, string message)
    {
        var now = Environment.TickCount64;
        lock (Gate)
        {
            if (Kinds.Count > MaxKinds) Kinds.Clear();

            var (quietUntil, skipped) = Kinds.GetValueOrDefault(kind);
            if (now < quietUntil)
            {
                Kinds[kind] = (quietUntil, skipped + 1);
                return;
            }

            Kinds[kind] = (now + QuietMilliseconds, 0);
            var more = skipped == 0 ? "" : $" ({skipped} more since the last line)";
            Lines.Writer.TryWrite($"{AccessLogFiles.Stamp(TimeProvider.System.GetUtcNow())} {message.ReplaceLineEndings(" ")}{more}");
        }
    }

    private static Channel<string> Start()
    {
        var lines = Channel.CreateBounded<string>(new BoundedChannelOptions(1000) { FullMode = BoundedChannelFullMode.DropWrite });
        _ = Task.Run(async () =>
        {
            await foreach (var line in lines.Reader.ReadAllAsync()) await Console.Error.WriteLineAsync(line);
        });
        return lines;
    }
}
