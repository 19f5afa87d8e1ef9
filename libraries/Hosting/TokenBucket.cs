namespace MesosOrleans;

/// <summary>How much of a silo's time one client may take. It begins full, and may be overdrawn: what is missing is brought first.</summary>
/// <param name="burst">Tokens that there are after a pause.</param>
/// <param name="perSecond">Tokens that each second brings.</param>
/// <param name="time">Brings them.</param>
internal sealed class TokenBucket(int burst, int perSecond, TimeProvider time)
{
    private readonly long _begin = time.GetTimestamp();

    /// <summary>Since the beginning: when the seconds will have brought all that was spent.</summary>
    private TimeSpan _fullAt;

    /// <summary>Nothing is left, for now.</summary>
    public bool IsSpent => Debt >= TimeSpan.Zero;

    /// <summary>Until what is missing is brought, in whole milliseconds, since timers know no less; the rest stays owed.</summary>
    public TimeSpan Wait => TimeSpan.FromMilliseconds(Math.Max(0, Debt.Ticks / TimeSpan.TicksPerMillisecond));

    private TimeSpan Debt => _fullAt - Now - TimeOf(burst);

    private TimeSpan Now => time.GetElapsedTime(_begin);

    public void Spend(int tokens)
    {
        var now = Now;
        _fullAt = (_fullAt > now ? _fullAt : now) + TimeOf(tokens);
    }

    private TimeSpan TimeOf(int tokens) => TimeSpan.FromTicks(tokens * TimeSpan.TicksPerSecond / perSecond);
}
