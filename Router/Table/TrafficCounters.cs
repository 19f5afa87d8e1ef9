using System.Collections.Concurrent;

namespace MesosOrleans.Router.Table;

/// <summary>Bounds and counts the traffic of one service.</summary>
internal sealed class TrafficCounters
{
    private readonly long[] _buckets = new long[ServiceTraffic.Bounds.Count];
    private readonly ConcurrentDictionary<string, long> _failures = [];
    private long _errors, _rejected, _retries, _ticks;
    private int _open, _udpSessions;

    public bool IsUsed { get; private set; }

    public FailureStreak Streak { get; } = new();

    /// <summary>A caller that gets true must call <see cref="Leave"/>.</summary>
    public bool TryEnter(int limit) => TryCount(ref _open, limit);

    public void Leave() => Interlocked.Decrement(ref _open);

    /// <summary>UDP sessions have a bound of their own, because each lasts long after its last datagram.</summary>
    public bool TryEnterUdp(int limit) => TryCount(ref _udpSessions, limit);

    public void LeaveUdp() => Interlocked.Decrement(ref _udpSessions);

    public bool HasRoomForUdp(int limit) => Volatile.Read(ref _udpSessions) < limit;

    public void RecordRetry() => Interlocked.Increment(ref _retries);

    public void RecordFailure(string cause) => _failures.AddOrUpdate(cause, 1, (_, count) => count + 1);

    public void Record(TimeSpan latency, bool isError)
    {
        var bucket = 0;
        while (latency.TotalSeconds > ServiceTraffic.Bounds[bucket]) bucket++;
        Interlocked.Increment(ref _buckets[bucket]);
        Interlocked.Add(ref _ticks, latency.Ticks);
        if (isError) Interlocked.Increment(ref _errors);
    }

    public ServiceTraffic Read(string service) =>
        new(service, _errors, _rejected, _retries, _open + _udpSessions, TimeSpan.FromTicks(_ticks).TotalSeconds, [.. _buckets])
        {
            Failures = new(_failures),
            Failing = Streak.Read(),
        };

    private bool TryCount(ref int count, int limit)
    {
        IsUsed = true;
        if (Interlocked.Increment(ref count) <= limit) return true;

        Interlocked.Decrement(ref count);
        Interlocked.Increment(ref _rejected);
        Record(TimeSpan.Zero, isError: true);
        return false;
    }
}
