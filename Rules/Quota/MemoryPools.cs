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

    private readonly Dictionary<string, Pool> _pools = [];
    private ImmutableDictionary<string, RoleQuota>? _quotas;
    private DateTimeOffset _nextSweep;

    public TeamShare Report(SlaveId agent, TeamUse use, ImmutableDictionary<string, RoleQuota> quotas, DateTimeOffset now)
    {
        if (quotas != _quotas) Follow(quotas);
        if (now >= _nextSweep) Sweep(now);
        if (_pools.GetValueOrDefault(use.Cgroup.Split('.')[^1]) is not { } pool) return new(use.Cgroup, null, 0, MustShed: false);

        // An agent's numbers must not spoil the sum.
        if (use.Used is not (>= 0 and < int.MaxValue)) use = use with { Used = 0 };
        pool.Put(agent, use, now);
        var mustShed = pool.Used > pool.Limit && pool.FurthestAbove() == (agent, use);
        return new(use.Cgroup, pool.Limit, Math.Max(0, pool.Used - use.Used), mustShed);
    }

    private void Follow(ImmutableDictionary<string, RoleQuota> quotas)
    {
        _quotas = quotas;
        var former = _pools.ToDictionary();
        _pools.Clear();
        foreach (var (role, quota) in quotas)
        {
            if (role.Contains('/', StringComparison.Ordinal) || !quota.Limits.TryGetValue("mem", out var limit)) continue;

            var pool = _pools[TeamUse.KeyOf(role)] = former.GetValueOrDefault(TeamUse.KeyOf(role)) ?? new();
            pool.Limit = limit;
        }
    }

    private void Sweep(DateTimeOffset now)
    {
        _nextSweep = now + (Lifetime / 10);
        foreach (var pool in _pools.Values) pool.Forget(now - Lifetime);
    }

    private sealed class Pool
    {
        private readonly Dictionary<(SlaveId Agent, string Cgroup), (TeamUse Use, DateTimeOffset At)> _reports = [];

        public double Limit { get; set; }

        public double Used { get; private set; }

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
