namespace MesosOrleans.Authentication;

/// <summary>
/// How fast one connection of a gateway is read: a token bucket that holds a second's messages. Beyond it each message is paid for by its own short wait, never by the rest of a second: a busy client's
/// batches grow meanwhile, and none of its tasks stands still.
/// </summary>
internal sealed class MessagePace(TimeProvider time)
{
    /// <summary>Who sends more in a second is read no faster.</summary>
    public const int PerSecond = 5_000;

    private long _at = time.GetTimestamp();
    private double _tokens = PerSecond;

    /// <summary>So many messages were read. Answers how long the next ones wait, in whole milliseconds, since timers know no less; what is left over stays owed.</summary>
    public TimeSpan Spend(int messages)
    {
        var now = time.GetTimestamp();
        _tokens = Math.Min(PerSecond, _tokens + (time.GetElapsedTime(_at, now).TotalSeconds * PerSecond)) - messages;
        _at = now;
        return TimeSpan.FromMilliseconds((long)(Math.Max(0, -_tokens) * 1000 / PerSecond));
    }
}
