namespace MesosOrleans.Router.Table;

/// <summary>One port of one copy.</summary>
internal sealed class Backend(string host, int port)
{
    private const long SuspicionMilliseconds = 5000;

    private long _suspectUntil;

    public string Host => host;

    public int Port => port;

    public string Origin { get; } = host.Contains(':') ? $"http://[{host}]:{port}" : $"http://{host}:{port}";

    public void RecordFailure(long now) => Volatile.Write(ref _suspectUntil, now + SuspicionMilliseconds);

    public void RecordSuccess() => Volatile.Write(ref _suspectUntil, 0);

    /// <summary>After a failure, only one caller in each period tries the copy, so few requests wait for a silent machine.</summary>
    public bool MayTry(long now) => Volatile.Read(ref _suspectUntil) is var until
        && (until == 0 || (until <= now && Interlocked.CompareExchange(ref _suspectUntil, now + SuspicionMilliseconds, until) == until));
}

/// <summary>Balances over the copies of one service in round-robin order.</summary>
internal sealed class Upstream
{
    /// <summary>Bounds the time that a request spends on copies that do not answer.</summary>
    private const int MaxAttempts = 8;

    private volatile Dictionary<string, Pool> _pools = [];

    public TrafficCounters Counters { get; } = new();

    public void Update(TaskEndpoint[] tasks)
    {
        var known = _pools.Values.SelectMany(pool => pool.Backends).Distinct().ToDictionary(one => (one.Host, one.Port));
        List<(string Name, Backend Backend)> all = [];
        foreach (var task in tasks)
        {
            foreach (var (index, port) in task.Ports.Where(port => port.Protocol == "tcp").Index())
            {
                if ((port.IsOnHost ? task.AgentIp : task.ContainerIp) is not { } host) continue;
                var backend = known[(host, port.Number)] = known.GetValueOrDefault((host, port.Number)) ?? new(host, port.Number);
                if (index == 0) all.Add(("", backend));
                if (port.Name != "") all.Add((port.Name, backend));
            }
        }

        _pools = all.GroupBy(one => one.Name, one => one.Backend).ToDictionary(port => port.Key, port => new Pool([.. port]));
    }

    /// <summary>The next copy that has not been tried, or null. A copy that has failed lately comes last.</summary>
    public Backend? Pick(string portName, long now, List<Backend>? tried = null)
    {
        if (!_pools.TryGetValue(portName, out var pool) || tried?.Count >= MaxAttempts) return null;
        Backend? suspect = null;
        var first = pool.Advance(1);
        for (var skipped = 0; skipped < pool.Backends.Length; skipped++)
        {
            var backend = pool.Backends[(first + skipped) % pool.Backends.Length];
            if (tried?.Contains(backend) == true) continue;
            suspect ??= backend;
            if (!backend.MayTry(now)) continue;

            // The neighbour of a failed copy must not get both shares.
            if (skipped > 0) pool.Advance(skipped);
            return backend;
        }

        return suspect;
    }

    private sealed class Pool(Backend[] backends)
    {
        private long _turn = Random.Shared.Next();

        public Backend[] Backends => backends;

        public long Advance(int turns) => Interlocked.Add(ref _turn, turns);
    }
}
