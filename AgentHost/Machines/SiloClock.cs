namespace MesosOrleans.AgentHost.Machines;

/// <summary>The silos' time, as last heard and carried forward by the monotonic clock, which no wrong setting moves.</summary>
internal sealed class SiloClock(TimeProvider time)
{
    /// <summary>A reading may be wrong by half of its round trip.</summary>
    private static readonly TimeSpan MaxRoundTrip = TimeSpan.FromSeconds(4);

    private volatile Reading? _reading;

    /// <summary>This machine's own time until a silo has answered.</summary>
    public DateTimeOffset Now => _reading is { } reading ? reading.SiloTime + time.GetElapsedTime(reading.At) : time.GetUtcNow();

    /// <summary>How far this machine's clock is ahead, or null if that is unknown.</summary>
    public TimeSpan? Offset => _reading is null ? null : time.GetUtcNow() - Now;

    /// <param name="siloTime">The time in an answer that has just come.</param>
    /// <param name="askedAt">The timestamp of the question.</param>
    public void Record(DateTimeOffset siloTime, long askedAt)
    {
        var roundTrip = time.GetElapsedTime(askedAt);
        if (roundTrip <= MaxRoundTrip) _reading = new(siloTime + (roundTrip / 2), time.GetTimestamp());
    }

    private sealed record Reading(DateTimeOffset SiloTime, long At);
}
