using MesosOrleans.Allocation;
using MesosOrleans.Values;
using ValueType = MesosOrleans.Values.ValueType;

namespace MesosOrleans.Quota;

/// <summary>
/// Keeps the accounts of all quotas, and cuts offers to fit them (Mesos 1.11, <c>allocator/mesos/hierarchical.cpp</c>).
/// <para>A role is charged for the reservations of its subtree, used or not, and for whatever else the subtree uses or is offered.
/// Invariants: no offer takes a role past its own limit or an ancestor's, and none takes what another role's guarantee needs.</para>
/// <para>Deviations: nested roles have quota, and a child pays for an ancestor's reservation while it holds it. Only slaves that can be
/// offered count as headroom. Allocation does not pause after a failover: a slave that is not back counts in full against every
/// limit.</para>
/// </summary>
internal sealed class QuotaLedger
{
    private const int Cpus = 0;
    private const int Disk = 1;
    private const int Mem = 2;
    private const int Unreserved = QuotaAccount.Unreserved;

    private readonly Dictionary<string, QuotaAccount> _accounts = new(StringComparer.Ordinal);
    private readonly string[] _names;
    private readonly QuotaAccount _root;
    private readonly Int128[] _free;
    private readonly Int128[] _unknown;
    private readonly List<Cost> _costs = [];

    public QuotaLedger(IReadOnlyDictionary<string, RoleQuota> quotas)
    {
        _names = [.. Enumerable.Union(["cpus", "disk", "mem"], quotas.Values.SelectMany(quota => quota.Names))];
        (_free, _unknown) = (new Int128[_names.Length], new Int128[_names.Length]);
        _root = new QuotaAccount("", null, RoleQuota.None, _names);
        foreach (var (role, quota) in quotas.OrderBy(pair => pair.Key.Length))
        {
            _accounts.Add(role, new QuotaAccount(role, AccountOf(role), quota, _names));
        }
    }

    /// <summary>The account of the nearest role with quota, from this one upwards, or else the root.</summary>
    public QuotaAccount AccountOf(string? role) =>
        role is null ? _root : _accounts.GetValueOrDefault(role) ?? AccountOf(RolePath.Parent(role));

    /// <summary>Adds (1) or removes (-1) the reservations in a slave's total.</summary>
    public void CountReservations(Resources total, int sign)
    {
        foreach (var entry in total.Others)
        {
            if (entry.Role != Resource.AnyRole && IndexOf(entry) is >= 0 and var resource)
            {
                AccountOf(entry.Role).Charge(resource, Unreserved, (Int128)entry.Milli * sign);
            }
        }
    }

    /// <summary>Adds (1) or removes (-1) what is held, free or unknown on a slave.</summary>
    public void Count(AllocationSlave slave, int sign)
    {
        Charge(slave.Held, sign);
        Charge(slave.Proposed, sign);
        CountFree(slave.IsOfferable ? slave.Unreserved : default, slave.Awaited, sign);
    }

    /// <summary>Adds (1) or removes (-1) free resources, and those whose use is unknown.</summary>
    public void CountFree(Resources free, Resources unknown, int sign)
    {
        Sum(_free, free, sign);
        Sum(_unknown, unknown, sign);
    }

    /// <summary>Moves free resources to an account (1), or back (-1).</summary>
    public void Take(QuotaAccount account, Resources resources, int sign = 1)
    {
        foreach (var cost in CostsOf(account, resources))
        {
            Take(account, cost, sign);
        }
    }

    /// <summary>Whether some guarantee lacks something that these unreserved resources have.</summary>
    public bool IsNeeded(Resources unreserved)
    {
        for (var resource = 0; resource < _names.Length; resource++)
        {
            if (_root.Need(resource) > 0 && unreserved.Milli(_names[resource]) > 0)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Whether these unreserved resources bring the account nearer to a guarantee.</summary>
    public bool IsEntitled(QuotaAccount account, Resources unreserved)
    {
        for (var resource = 0; resource < _names.Length; resource++)
        {
            if (account.IsEntitled(resource) && unreserved.Milli(_names[resource]) > 0)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>The part of a candidate that the account must not be offered. A MOUNT disk or volume is left out whole.</summary>
    public Resources Excess(QuotaAccount account, Resources candidate)
    {
        Resources excess = default;
        _costs.Clear();
        // These go first, or the root disk would always use up the room for a MOUNT disk.
        foreach (var entry in candidate.Others)
        {
            if (CostOf(account, entry) is not { } cost)
            {
                continue;
            }

            var over = Excess(account, cost);
            if (over > 0)
            {
                over = entry.IsDivisible ? over : entry.Milli;
                excess += Resources.Of(entry.WithMilli(over));
            }

            // Charged for the moment, because later entries of the same name share the room.
            _costs.Add(cost with { Milli = cost.Milli - over });
            Take(account, _costs[^1], 1);
        }

        var (cpus, disk, mem) = candidate.Common;
        excess += Resources.OfCommon(
            Excess(account, new Cost(Cpus, cpus)), Excess(account, new Cost(Disk, disk)), Excess(account, new Cost(Mem, mem)));
        foreach (var cost in _costs)
        {
            Take(account, cost, -1);
        }

        return excess;
    }

    /// <summary>The slaves whose offers must be rescinded, until no limit is passed and the guarantees can be met.</summary>
    public List<AllocationSlave> PlanRescinds(IEnumerable<AllocationSlave> slaves)
    {
        List<AllocationSlave> chosen = [];
        if (!Enumerable.Range(0, _names.Length).Any(resource =>
            Shortfall(resource) > 0 || _accounts.Values.Any(account => account.IsOverLimit(resource, Unreserved))))
        {
            return chosen;
        }

        foreach (var slave in slaves.Where(slave => slave.IsOfferable && slave.Offers().Any(IsInTheWay)))
        {
            chosen.Add(slave);
            TakeOffers(slave, -1);
        }

        // The offers count until their ledgers report them gone.
        chosen.ForEach(slave => TakeOffers(slave, 1));
        return chosen;
    }

    private void TakeOffers(AllocationSlave slave, int sign)
    {
        foreach (var (holder, resources) in slave.Offers())
        {
            Take(AccountOf(holder.Role), resources, sign);
        }
    }

    private bool IsInTheWay(FrameworkShare offer)
    {
        var account = AccountOf(offer.Holder.Role);
        return CostsOf(account, offer.Resources).Exists(cost =>
        {
            var before = Shortfall(cost.Resource);
            Take(account, cost, -1);
            var helps = Shortfall(cost.Resource) < before;
            Take(account, cost, 1);
            return helps || account.IsOverLimit(cost.Resource, cost.Scope);
        });
    }

    private Int128 Shortfall(int resource) => Int128.Max(0, _root.Need(resource) - _free[resource] - _unknown[resource]);

    private long Excess(QuotaAccount account, Cost cost) =>
        cost.Milli - account.Allow(cost.Resource, cost.Scope, cost.Milli, _free[cost.Resource], _unknown[cost.Resource]);

    private void Take(QuotaAccount account, Cost cost, int sign)
    {
        account.Charge(cost.Resource, cost.Scope, cost.Milli * sign);
        _free[cost.Resource] -= cost.Scope == Unreserved ? cost.Milli * sign : 0;
    }

    private void Charge(List<(AllocationFramework Framework, Resources Resources)> holdings, int sign)
    {
        foreach (var (framework, resources) in holdings)
        {
            var account = framework.Role.Quota!;
            foreach (var cost in CostsOf(account, resources))
            {
                account.Charge(cost.Resource, cost.Scope, cost.Milli * sign);
            }
        }
    }

    private void Sum(Int128[] sums, Resources resources, int sign)
    {
        for (var i = 0; !resources.IsEmpty && i < sums.Length; i++)
        {
            sums[i] += resources.Milli(_names[i]) * sign;
        }
    }

    /// <summary>The list is reused by the next call.</summary>
    private List<Cost> CostsOf(QuotaAccount account, Resources resources)
    {
        _costs.Clear();
        var (cpus, disk, mem) = resources.Common;
        Add(new Cost(Cpus, cpus));
        Add(new Cost(Disk, disk));
        Add(new Cost(Mem, mem));
        foreach (var entry in resources.Others)
        {
            Add(CostOf(account, entry).GetValueOrDefault());
        }

        return _costs;

        void Add(Cost cost)
        {
            if (cost.Milli > 0)
            {
                _costs.Add(cost);
            }
        }
    }

    // A shared volume counts once, as a reservation, however many frameworks hold it.
    private Cost? CostOf(QuotaAccount account, Resource entry)
    {
        var scope = entry.Role == Resource.AnyRole ? Unreserved : entry.Role.Length;
        return account.PaysFor(scope) && !entry.IsShared && IndexOf(entry) is >= 0 and var resource
            ? new Cost(resource, entry.Milli, scope)
            : null;
    }

    private int IndexOf(Resource entry) => entry.Type == ValueType.Scalar ? Array.IndexOf(_names, entry.Name) : -1;

    private readonly record struct Cost(int Resource, long Milli, int Scope = Unreserved);
}
