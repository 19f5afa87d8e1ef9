using System.Collections.Immutable;

namespace MesosOrleans.Services;

/// <summary>Something of which the scheduler has a fixed amount for all teams.</summary>
internal sealed record SharedPool(string Name, long Capacity, string Unit)
{
    public static readonly SharedPool Definitions = new("definitions", 100_000, "services, jobs and groups");

    public static readonly SharedPool ServiceBytes = new("service_bytes", 256 << 20, "bytes of services with their versions");

    /// <summary>A restore rewrites all jobs in one entry of the log.</summary>
    public static readonly SharedPool JobBytes = new("job_bytes", 24 << 20, "bytes of jobs");

    public static readonly SharedPool ArrayBytes = new("array_bytes", 256 << 20, "bytes of arrays' outcomes and batches' lines");

    public static readonly SharedPool Ports = new("ports", ChangePlan.LastPort - ChangePlan.FirstPort + 1, "service ports");

    /// <summary>The masters refuse a framework with more than 64 KiB of text.</summary>
    public static readonly SharedPool Roles = new("role_bytes", 48 << 10, "bytes of role names");

    public static ImmutableArray<SharedPool> All { get; } = [Definitions, ServiceBytes, JobBytes, ArrayBytes, Ports, Roles];
}

/// <summary>
/// Counts what each principal holds of each pool. A principal may grow only while it holds no more than stays free, so one alone gets half
/// of a pool, and a newcomer still finds room (dynamic thresholds, Choudhury and Hahne 1998). Stored work always loads, and may shrink.
/// </summary>
internal sealed class SharedCapacity
{
    private readonly Dictionary<string, Holding[]> _holdings = [];
    private readonly Dictionary<(string Principal, SharedPool Pool), long> _held = [];

    /// <summary>For each role, the principal that brought it and the number of its holdings.</summary>
    private readonly Dictionary<string, (string Principal, int Count)> _roles = [];

    public ImmutableDictionary<SharedPool, long> Used { get; private set; } = SharedPool.All.ToImmutableDictionary(pool => pool, _ => 0L);

    public IEnumerable<string> Roles => _roles.Keys;

    public string PrincipalOf(string role) => _roles.GetValueOrDefault(role).Principal ?? "";

    /// <summary>Replaces what one service, job or group holds.</summary>
    public void Set(string key, IEnumerable<Holding> holdings)
    {
        Holding[] next = [.. holdings];
        Array.ForEach(next, holding => Count(holding, 1));
        Array.ForEach(_holdings.Remove(key, out var former) ? former : [], holding => Count(holding, -1));
        if (next.Length > 0)
        {
            _holdings[key] = next;
        }
    }

    /// <summary>Why the principal may not replace the holdings under these keys, or null.</summary>
    public string? Refusal(string? principal, IReadOnlyCollection<(string Key, IEnumerable<Holding> Next)> changes)
    {
        var next = changes.SelectMany(change => change.Next).ToLookup(holding => holding.Pool);
        var former = changes.SelectMany(change => _holdings.GetValueOrDefault(change.Key, [])).ToLookup(holding => holding.Pool);
        foreach (var pool in SharedPool.All)
        {
            var growth = pool == SharedPool.Roles
                ? next[pool].DistinctBy(one => one.Role).Where(one => !_roles.ContainsKey(one.Role!)).Sum(one => one.Amount)
                : next[pool].Sum(one => one.Amount) - former[pool].Sum(one => one.Amount);
            var held = _held.GetValueOrDefault((principal ?? "", pool));
            var limit = Math.Max(0, pool.Capacity - (Used[pool] - held)) / 2;
            if (growth > 0 && held + growth > limit)
            {
                return $"Principal {principal ?? "(nobody)"} would hold {held + growth} {pool.Unit}, but its share is {limit}. "
                    + "Remove services, jobs or groups that it no longer needs.";
            }
        }

        return null;
    }

    private void Count(Holding holding, int sign)
    {
        var principal = holding.Principal ?? "";
        if (holding.Role is { } role)
        {
            (principal, var count) = _roles.GetValueOrDefault(role, (principal, 0));
            _roles[role] = (principal, count + sign);
            if (count + sign == 0)
            {
                _roles.Remove(role);
            }
            else if (count > 0)
            {
                return;
            }
        }

        _held[(principal, holding.Pool)] = _held.GetValueOrDefault((principal, holding.Pool)) + (sign * holding.Amount);
        Used = Used.SetItem(holding.Pool, Used[holding.Pool] + (sign * holding.Amount));
    }
}
