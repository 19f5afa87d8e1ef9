namespace MesosOrleans.Quota;

/// <summary>
/// A node of the quota tree: a role with quota, or the whole cluster at the root. It has one balance for each resource that any quota
/// names. Amounts are thousandths, in 128 bits so that no sum of slaves overflows.
/// </summary>
internal sealed class QuotaAccount
{
    /// <summary>The scope of an unreserved resource, which every account up to the root is charged for.</summary>
    public const int Unreserved = -1;

    private readonly Balance[] _balances;
    private readonly QuotaAccount? _parent;
    private readonly int _nameLength;

    public QuotaAccount(string role, QuotaAccount? parent, RoleQuota quota, string[] names)
    {
        (_nameLength, _parent, _balances) = (role.Length, parent, new Balance[names.Length]);
        for (var i = 0; i < names.Length; i++)
        {
            _balances[i].Guarantee = RoleQuota.Milli(quota.Guarantees.GetValueOrDefault(names[i]));
            _balances[i].Limit = quota.Limits.TryGetValue(names[i], out var limit) ? RoleQuota.Milli(limit) : null;
            Charge(i, Unreserved, 0);
        }
    }

    /// <summary>What the guarantees at and below this account still lack.</summary>
    public Int128 Need(int resource) => _balances[resource].Need;

    /// <summary>
    /// Whether holding a resource of this scope costs the account anything. The scope of a reservation is the length of its role's name:
    /// that role and its ancestors have paid for it already, and accounts with longer names lie below it.
    /// </summary>
    public bool PaysFor(int scope) => _nameLength > scope;

    public void Charge(int resource, int scope, Int128 amount)
    {
        Int128 needChange = 0;
        for (var account = this; account is not null; account = account._parent)
        {
            ref var balance = ref account._balances[resource];
            balance.Consumed += account.PaysFor(scope) ? amount : 0;
            balance.ChildrenNeed += needChange;
            needChange = Int128.Max(balance.Guarantee - balance.Consumed, balance.ChildrenNeed) - balance.Need;
            balance.Need += needChange;
        }
    }

    /// <summary>Whether its own guarantee or an ancestor's lacks more than other roles are promised.</summary>
    public bool IsEntitled(int resource) =>
        _parent is not null && (_balances[resource].Need > _balances[resource].ChildrenNeed || _parent.IsEntitled(resource));

    public bool IsOverLimit(int resource, int scope) =>
        PaysFor(scope) && (_balances[resource].Consumed > _balances[resource].Limit || _parent?.IsOverLimit(resource, scope) == true);

    /// <summary>How much of <paramref name="wanted"/> the account may take.</summary>
    /// <param name="resource">The resource's index.</param>
    /// <param name="scope">See <see cref="PaysFor"/>.</param>
    /// <param name="wanted">The amount at hand.</param>
    /// <param name="free">The cluster's free amount, which bounds the root as a limit bounds a role.</param>
    /// <param name="unknown">The amount that any role may be consuming unseen.</param>
    public long Allow(int resource, int scope, long wanted, Int128 free, Int128 unknown)
    {
        Int128 room = wanted, entitlement = 0;
        for (var account = this; room > 0 && account is not null && account.PaysFor(scope); account = account._parent)
        {
            ref var balance = ref account._balances[resource];
            entitlement += balance.Need - balance.ChildrenNeed;
            if (balance.Limit is not null || account._parent is null)
            {
                // Beyond its entitlement a role gets only what no guarantee under the same bound needs.
                var left = balance.Limit is { } limit ? limit - balance.Consumed - unknown : free;
                room = Int128.Min(Int128.Min(room, left), entitlement + Int128.Max(0, left - balance.Need));
            }
        }

        return (long)Int128.Max(0, room);
    }

    private struct Balance
    {
        public long Guarantee;
        public long? Limit;
        public Int128 Consumed;
        public Int128 ChildrenNeed;

        /// <summary>The larger of the unmet guarantee and <see cref="ChildrenNeed"/>.</summary>
        public Int128 Need;
    }
}
