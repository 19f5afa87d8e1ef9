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
            || !slave.TryGetCandidate(role.Name, out var candidate)
            || (_isForGuarantee && !quota!.IsEntitled(role.Quota!, slave.Unreserved)))
        {
            return null;
        }

        ResourceFeatures? shapedFor = null;
        var isOfUse = false;
        foreach (var client in role.Frameworks.Order)
        {
            var framework = client.Item;
            var features = framework.Features & slave.Features;
            if (features != shapedFor)
            {
                shapedFor = features;
                Offer = Cut(role, features == slave.Features ? candidate : candidate.VisibleTo(features));
                isOfUse = AllocationSlave.IsOfUse(Offer);
                if (!isOfUse && features == slave.Features && !features.HasFlag(ResourceFeatures.Shared))
                {
                    return null;
                }
            }

            if ((isOfUse || slave.HasNewSharedVolume(framework.Holder, Offer))
                && (!framework.Checkpoint || slave.Checkpoint)
                && !OfferFilters.Blocks(framework, slave, Offer))
            {
                return framework;
            }
        }

        return null;
    }

    private Resources Cut(AllocationRole role, Resources candidate)
    {
        if (quota?.Excess(role.Quota!, candidate) is not { IsEmpty: false } excess)
        {
            return candidate;
        }

        HasCut = true;
        var rest = candidate - excess;
        return _isForGuarantee && !quota.IsEntitled(role.Quota!, rest.Unreserved) ? default : rest;
    }
}
