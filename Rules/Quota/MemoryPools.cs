using System.Collections.Immutable;
using MesosOrleans.Protocol;

namespace MesosOrleans.Quota;

/// <summary>
/// Holds the memory that a team really uses to its quota, on all agents together. Offers count only requests, above which tasks can burst.
/// Nothing is stored, because the agents repeat their reports.
/// </summary>
internal sealed class MemoryPools
{
    /// <summary>A report counts for this long, so a lost agent gives its part back.</summary>
    public static readonly TimeSpan Lifetime = TimeSpan.FromSeconds(30);

    /// <summary>By <see cref="TeamUse.KeyOf"/>, as are the limits.</summary>
    private readonly Dictionary<string, Pool> _pools = [];

    private readonly Dictionary<string, double> _limits = [];
    private ImmutableDictionary<string, RoleQuota>? _quotas;
    private DateTimeOffset _nextSweep;

    public TeamShare Report(SlaveId agent, TeamUse use, ImmutableDictionary<string, RoleQuota> quotas, DateTimeOffset now)
    {
        if (quotas != _quotas) Follow(quotas);
        Sweep(now);

        // An agent's numbers must not spoil the sum.
        if (use.Used is not (>= 0 and < int.MaxValue)) use = use with { Used = 0 };

        var key = use.Cgroup.Split('.')[^1];
        if (!_pools.TryGetValue(key, out var pool)) _pools[key] = pool = new();
        pool.Put(agent, use, now);
        if (!_limits.TryGetValue(key, out var limit)) return new(use.Cgroup, Limit: null, MustShed: false);

        return new(use.Cgroup, limit, MustShed: pool.Used > limit && pool.FurthestAbove() == (agent, use));
    }

    /// <summary>Fills in <see cref="RoleUsage.UsedMem"/>.</summary>
    public UsageReport AddTo(UsageReport usage, DateTimeOffset now)
    {
        Sweep(now);
        if (_pools.Count == 0) return usage;

        var roles = usage.Roles.ToDictionary(role => role.Key, role => role.Value with { UsedMem = UsedBy(role.Key) });
        return usage with { Roles = roles };
    }

    private static bool IsTeam(string role) => !role.Contains('/', StringComparison.Ordinal);

    private double UsedBy(string role) => IsTeam(role) ? _pools.GetValueOrDefault(TeamUse.KeyOf(role))?.Used ?? 0 : 0;

    private void Follow(ImmutableDictionary<string, RoleQuota> quotas)
    {
        _quotas = quotas;
        _limits.Clear();
        foreach (var (role, quota) in quotas)
        {
            if (IsTeam(role) && quota.Limits.TryGetValue("mem", out var limit)) _limits[TeamUse.KeyOf(role)] = limit;
        }
    }

    private void Sweep(DateTimeOffset now)
    {
        if (now < _nextSweep) return;

        _nextSweep = now + (Lifetime / 10);
        foreach (var (key, pool) in _pools)
        {
            pool.Forget(now - Lifetime);
            if (pool.IsEmpty) _pools.Remove(key);
        }
    }

    private sealed class Pool
    {
        private readonly Dictionary<(SlaveId Agent, string Cgroup), (TeamUse Use, DateTimeOffset At)> _reports = [];

        public double Used { get; private set; }

        public bool IsEmpty => _reports.Count == 0;

        public void Put(SlaveId agent, TeamUse use, DateTimeOffset now)
        {
            Used += use.Used - (_reports.GetValueOrDefault((agent, use.Cgroup)).Use?.Used ?? 0);
            _reports[(agent, use.Cgroup)] = (use, now);
        }

        public void Forget(DateTimeOffset before)
        {
            foreach (var (key, _) in _reports.Where(report => report.Value.At < before).ToList()) _reports.Remove(key);
            Used = _reports.Values.Sum(report => report.Use.Used);
        }

        /// <summary>Null if all keep to their requests, as after a quota was lowered.</summary>
        public (SlaveId, TeamUse)? FurthestAbove()
        {
            var (key, (use, _)) = _reports.MaxBy(report => report.Value.Use.Used - report.Value.Use.Requested);
            return use.Used > use.Requested ? (key.Agent, use) : null;
        }
    }
}
