using MesosOrleans.Quota;
using MesosOrleans.Values;

namespace MesosOrleans.Allocation;

/// <summary>
/// Finds the next offer on one slave: a depth-first walk of the roles in DRF order, first for roles that it brings nearer to a guarantee,
/// and then for all.
/// </summary>
internal ref struct OfferChooser(AllocationSlave slave, QuotaLedger? quota)
{
    private bool _isForGuarantee;

    /// <summary>What the framework that <see cref="Choose"/> returned is to be offered.</summary>
    public Resources Offer { get; private set; }

    /// <summary>
    /// Set in the usual case that the rest of the offer is all of the role's own reservations. Those cost no quota and move as one
    /// group, so their number does not matter.
    /// </summary>
    public Resources? UnreservedPart { get; private set; }

    /// <summary>Quota kept something from some role.</summary>
    public bool HasCut { get; private set; }

    public AllocationFramework? Choose(DrfSorter<AllocationRole> roles)
    {
        _isForGuarantee = quota is not null && quota.IsNeeded(slave.Unreserved);
        if (_isForGuarantee && Walk(roles, null) is { } entitled)
        {
            return entitled;
        }

        _isForGuarantee = false;
        return Walk(roles, null);
    }

    private AllocationFramework? Walk(DrfSorter<AllocationRole> siblings, AllocationRole? parent)
    {
        foreach (var client in siblings.Order)
        {
            var role = client.Item;
            if ((role != parent && role.Children is { } children ? Walk(children, role) : ChooseIn(role)) is { } framework)
            {
                return framework;
            }
        }

        return null;
    }

    private AllocationFramework? ChooseIn(AllocationRole role)
    {
        if (role.Frameworks.Count == 0
            || (_isForGuarantee && !quota!.IsEntitled(role.Quota!, slave.Unreserved))
            || (!slave.TryGetReserved(role.Name, out var reserved) && role.RemainderTakers == 0))
        {
            return null;
        }

        (ResourceFeatures Features, bool SeesKept)? shapedFor = null;
        var isOfUse = false;
        foreach (var client in role.Frameworks.Order)
        {
            var framework = client.Item;
            if (framework.IsPaused || (framework.Checkpoint && !slave.Checkpoint) || (slave.Restrictions & ~framework.Accepts) != 0)
            {
                continue;
            }

            var features = framework.Features & slave.Features;

            // A guarantee comes before a hold, so quota can go on counting held room as free.
            var seesKept = slave.Kept.IsEmpty || framework.TakesRemainders || _isForGuarantee;
            if ((features, seesKept) != shapedFor)
            {
                shapedFor = (features, seesKept);
                var unreserved = seesKept ? slave.Unreserved : slave.Unkept;
                var seesAll = features == slave.Features && !features.HasFlag(ResourceFeatures.Shared);
                UnreservedPart = seesAll && !reserved.IsInherited ? Cut(role, unreserved) : null;
                Offer = UnreservedPart is { } part
                    ? part + reserved.Resources
                    : Cut(role, (unreserved + reserved.Resources).VisibleTo(features));
                isOfUse = (UnreservedPart is not null && reserved.IsOfUse) || AllocationSlave.IsOfUse(Offer);
                if (_isForGuarantee && !quota!.IsEntitled(role.Quota!, UnreservedPart ?? Offer.Unreserved))
                {
                    (Offer, isOfUse) = (default, false);
                }

                if (!isOfUse && seesAll && role.RemainderTakers == 0)
                {
                    return null;
                }
            }

            var isWanted = isOfUse || (framework.TakesRemainders && AllocationSlave.IsRemainder(Offer))
                || slave.HasNewSharedVolume(framework.Holder, Offer);
            if (isWanted && (!OfferFilters.Blocks(framework, slave, Offer)
                || (framework.TakesRemainders && HasCut && !_isForGuarantee && TryOtherCuts(framework, reserved.Resources))))
            {
                return framework;
            }
        }

        return null;
    }

    /// <summary>
    /// A cut spends the quota's room on extra disks and ancestors' reservations first. Once the framework has declined those, this leaves
    /// them out, or it would never see the resources behind them.
    /// </summary>
    private bool TryOtherCuts(AllocationFramework framework, Resources reserved)
    {
        var (role, offer) = (framework.Role, Offer);
        var candidate = (slave.Unreserved + reserved).VisibleTo(framework.Features & slave.Features);
        while (candidate.Where(entry => !IsPreferred(entry) || offer.Intersect(Resources.Of(entry)).IsEmpty) is var rest
            && rest != candidate)
        {
            offer = Cut(role, candidate = rest);
            if (AllocationSlave.IsRemainder(offer) && !OfferFilters.Blocks(framework, slave, offer))
            {
                (Offer, UnreservedPart) = (offer, null);
                return true;
            }
        }

        return false;

        bool IsPreferred(Resource entry) => entry.Role == Resource.AnyRole ? entry.Disk is not null : entry.Role != role.Name;
    }

    private Resources Cut(AllocationRole role, Resources candidate)
    {
        if (candidate.IsEmpty || quota?.Excess(role.Quota!, candidate) is not { IsEmpty: false } excess)
        {
            return candidate;
        }

        HasCut = true;
        return candidate - excess;
    }
}
