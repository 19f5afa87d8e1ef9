using System.Collections.Immutable;

namespace MesosOrleans.Services;

/// <summary>Something of which the scheduler has a fixed amount for all teams.</summary>
internal sealed record SharedPool(string Name, long Capacity, string Unit)
{
    public static readonly SharedPool Definitions = new("definitions", 100_000, "services, jobs and groups");

    public static readonly SharedPool ServiceBytes = new("service_bytes", 256 << 20, "bytes of services with their versions");

    public static readonly SharedPool JobBytes = new("job_bytes", 256 << 20, "bytes of jobs with their runs");

    public static readonly SharedPool ArrayBytes = new("array_bytes", 256 << 20, "bytes of arrays' outcomes and batches' lines");

    public static readonly SharedPool Ports = new("ports", ChangePlan.LastPort - ChangePlan.FirstPort + 1, "service ports");

    /// <summary>The masters refuse a framework with more than 64 KiB of text.</summary>
    public static readonly SharedPool Roles = new("role_bytes", 48 << 10, "bytes of role names");

    public static ImmutableArray<SharedPool> All { get; } = [Definitions, ServiceBytes, JobBytes, ArrayBytes, Ports, Roles];

    /// <summary>The share of a principal that is alone.</summary>
    public long LargestShare => Capacity / 2;

    /// <summary>Lets all work of the largest share have a second version, which a restart stores.</summary>
    public long RepairLimit => (2 * LargestShare) + (Capacity / 16);
}

/// <summary>One principal's part of a pool. A request without a login has the empty principal.</summary>
internal readonly record struct ShareKey(string Principal, SharedPool Pool)
{
    public static ShareKey Of(Holding holding) => new(holding.Principal ?? "", holding.Pool);
}

/// <summary>
/// Counts what each principal holds of each pool. A principal may grow only while it holds no more than stays free, so one alone gets half
/// of a pool, and a newcomer still finds room (dynamic thresholds, Choudhury and Hahne 1998). Stored work always loads, and may shrink.
/// Ended work counts as free, because <see cref="EndedWorkCollector"/> removes it when the room is needed.
/// </summary>
internal sealed class SharedCapacity
{
    /// <summary>A change that adds no more than this to a definition is a repair.</summary>
    public const long MaxRepairBytes = 4 << 10;

    private readonly Dictionary<string, Holding[]> _holdings = [];
    private readonly Dictionary<ShareKey, long> _held = [];
    private readonly HashSet<ShareKey> _grown = [];
    private readonly HashSet<ShareKey> _beyondHalf = [];

    /// <summary>The ended work at the last count. Whatever was freed since is taken off, because it may have been this.</summary>
    private readonly Dictionary<ShareKey, long> _ended = [];

    private readonly Dictionary<SharedPool, long> _endedInPool = [];

    /// <summary>For each role, the principal that brought it and the number of its holdings.</summary>
    private readonly Dictionary<string, (string Principal, int Count)> _roles = [];

    public ImmutableDictionary<SharedPool, long> Used { get; private set; } = SharedPool.All.ToImmutableDictionary(pool => pool, _ => 0L);

    public IEnumerable<string> Roles => _roles.Keys;

    /// <summary>Calls <see cref="SetEnded"/>, unless the last count is recent. It is only needed when a share looks full.</summary>
    public Action? CountEnded { get; set; }

    public long HeldIn(ShareKey share) => _held.GetValueOrDefault(share);

    public long EndedIn(ShareKey share) => _ended.GetValueOrDefault(share);

    /// <summary>
    /// The use of a pool that others must make room for. Accepted work can outgrow its share, as by its copies or its failures. That stops
    /// its principal's next request, and nobody else's.
    /// </summary>
    public long CountedIn(SharedPool pool) => Used[pool] - _beyondHalf.Where(share => share.Pool == pool).Sum(ExcessOf);

    /// <summary>Half of what the live work of the others leaves.</summary>
    public long LimitOf(ShareKey share)
    {
        var live = CountedIn(share.Pool) - _endedInPool.GetValueOrDefault(share.Pool);
        var ofOthers = live - (HeldIn(share) - EndedIn(share) - ExcessOf(share));
        return Math.Max(0, share.Pool.Capacity - ofOthers) / 2;
    }

    public void SetEnded(IEnumerable<Holding> holdings)
    {
        _ended.Clear();
        _endedInPool.Clear();
        foreach (var holding in holdings)
        {
            AddEnded(ShareKey.Of(holding), holding.Amount);
        }
    }

    /// <summary>The shares that have grown since the last call.</summary>
    public List<ShareKey> TakeGrown()
    {
        var grown = _grown.ToList();
        _grown.Clear();
        return grown;
    }

    /// <summary>Changes what a principal holds. For the pools of bytes, only <see cref="StorageLedger"/> does that.</summary>
    public void Add(string? principal, SharedPool pool, long amount)
    {
        if (amount == 0) return;

        var share = new ShareKey(principal ?? "", pool);
        _held[share] = HeldIn(share) + amount;
        Used = Used.SetItem(pool, Used[pool] + amount);
        if (HeldIn(share) > pool.Capacity / 2) _beyondHalf.Add(share);
        else _beyondHalf.Remove(share);

        if (amount > 0) _grown.Add(share);
        else if (EndedIn(share) > 0) AddEnded(share, Math.Max(amount, -EndedIn(share)));
    }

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
            if (Refusal(principal, pool, growth) is { } refusal) return refusal;
        }

        return null;
    }

    /// <summary>
    /// Why the principal may not hold this much more, or null. Others can shrink a share that is full, so a repair of stored work has a
    /// limit that does not depend on them.
    /// </summary>
    public string? Refusal(string? principal, SharedPool pool, long growth, bool isRepair = false)
    {
        var share = new ShareKey(principal ?? "", pool);
        if (growth <= 0 || HeldIn(share) + growth <= LimitOf(share)) return null;

        CountEnded?.Invoke();
        var wanted = HeldIn(share) - EndedIn(share) + growth;

        // The repairs of all principals together must leave a state that fits into a backup.
        var mayExceed = isRepair && Used[pool] + growth <= 2 * pool.Capacity;
        var limit = mayExceed ? pool.RepairLimit : LimitOf(share);
        if (wanted <= limit) return null;

        return $"Principal {principal ?? "(nobody)"} would hold {wanted} {pool.Unit}, but its share is {limit}. "
            + "Stop or remove work that it no longer needs, or wait until some has ended.";
    }

    private long ExcessOf(ShareKey share) => Math.Max(0, HeldIn(share) - EndedIn(share) - (share.Pool.Capacity / 2));

    private void AddEnded(ShareKey share, long amount)
    {
        _ended[share] = EndedIn(share) + amount;
        _endedInPool[share.Pool] = _endedInPool.GetValueOrDefault(share.Pool) + amount;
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

        Add(principal, holding.Pool, sign * holding.Amount);
    }
}
