using System.Collections.Immutable;
using MesosOrleans.Protocol;
using MesosOrleans.Sessions;
using MesosOrleans.Values;

namespace MesosOrleans.Allocation;

/// <summary>One slave as its last ledger and the proposals since show it.</summary>
internal sealed class AllocationSlave(SlaveId id)
{
    private FreeReservations? _reserved;
    private Resources _unreserved;
    private bool _isUnreservedOfUse;
    private ImmutableArray<FrameworkShare> _offers = [];

    /// <summary>The entries of <see cref="Held"/> from this index on are grants that no ledger has shown yet.</summary>
    private int _grantsFrom;

    public SlaveId Id { get; } = id;

    public Resources Total { get; set; } = Resources.Empty;

    /// <summary>The size of a slave whose agent is not back since a failover, so that nobody knows who uses it. Otherwise empty.</summary>
    public Resources Awaited { get; set; }

    /// <inheritdoc cref="SlaveLedgerView.Basis"/>
    public Epoch Basis { get; set; }

    public bool Active { get; set; }

    public bool Checkpoint { get; set; }

    public AgentRestrictions Restrictions { get => IsOpened ? field | AgentRestrictions.Drained : field; set; }

    /// <summary>See <see cref="AllocationOrders.Opened"/>.</summary>
    public bool IsOpened { get; set; }

    /// <summary>What the service scheduler keeps for waiting work. See <see cref="AllocationOrders.Holds"/>.</summary>
    public Resources Kept { get; set; }

    /// <summary>The part of <see cref="Unreserved"/> that other frameworks may be offered.</summary>
    public Resources Unkept => Kept.IsEmpty ? Unreserved : Unreserved - Unreserved.Intersect(Kept);

    public string Hostname { get; set; } = "";

    /// <summary>Whether the whitelist has it, and no operator has deactivated it.</summary>
    public bool Allowed { get; set; } = true;

    /// <summary>The machine is sick, so only its reservations are offered. Their work and their volumes have no other place.</summary>
    public bool IsWithheld
    {
        get;
        set
        {
            field = value;
            SetUnreserved(_unreserved);
        }
    }

    /// <summary>
    /// The unreserved resources that are neither held nor proposed. Invariant: nothing in it is negative, though a slave that came back
    /// smaller holds more than it has.
    /// </summary>
    public Resources Unreserved { get; private set; }

    /// <summary>What a framework must understand to be offered all that is free.</summary>
    public ResourceFeatures Features { get; private set; }

    /// <summary>Who holds what by the ledger: used and offered.</summary>
    public List<(AllocationFramework Framework, Resources Resources)> Held { get; } = [];

    /// <summary>
    /// On its way to the ledger. While there is any, nothing more is proposed: the ledger's word is worth more than a guess.
    /// </summary>
    public List<(AllocationFramework Framework, Resources Resources)> Proposed { get; } = [];

    /// <summary>What frameworks do not want of it now.</summary>
    public Dictionary<AllocationFramework, List<OfferFilter>> Filters { get; } = [];

    /// <summary>Stands in the queue of slaves to look at.</summary>
    public bool Dirty { get; set; }

    /// <summary>Stands in <see cref="Quota.CutSlaves"/>.</summary>
    public bool IsCut { get; set; }

    public bool Removed { get; set; }

    /// <summary>Where it stands in the allocator's list of slaves.</summary>
    public int Index { get; set; }

    /// <summary>The slave has something to offer. A revive asks every slave, so a full one must answer cheaply.</summary>
    public bool IsOpen => HasFree && IsOfferable && Proposed.Count == 0;

    public bool IsOfferable => Active && Allowed && !Removed;

    public bool HasFree => _isUnreservedOfUse || _reserved is not null || Unreserved.Common.Cpus > 0;

    /// <summary>A task of a service or job may fit. Such a task needs some CPU, and may need nothing else.</summary>
    public static bool IsRemainder(Resources resources) => resources.Milli("cpus") > 0;

    /// <summary>
    /// Rule 7.3: at least a tenth of a processor, and more than 32 whole megabytes. An idle dynamic reservation or volume is enough too,
    /// because a framework needs an offer to release it.
    /// </summary>
    public static bool IsOfUse(Resources resources)
    {
        if (IsEnough(resources.Common.Cpus, resources.Common.Mem))
        {
            return true;
        }

        foreach (var entry in resources.Others)
        {
            if ((entry.IsDynamicallyReserved || entry.IsVolume) && !entry.IsShared)
            {
                return true;
            }
        }

        return IsEnough(resources.Milli("cpus"), resources.Milli("mem"));

        static bool IsEnough(long cpus, long mem) =>
            cpus >= AllocatorSettings.MinCpusMilli && mem / 1000 * 1000 > AllocatorSettings.MinMemMilli;
    }

    /// <summary>Call this once <see cref="Held"/> is that of the ledger.</summary>
    public void SetAvailable(Resources available, ImmutableArray<FrameworkShare> offers)
    {
        available = available.Allocatable;
        (_offers, _grantsFrom, _reserved, Features) = (offers, Held.Count, FreeReservations.Of(available), ResourceFeatures.None);
        SetUnreserved(available.Unreserved);
        foreach (var entry in available.Others)
        {
            Features |= entry.Features;
        }
    }

    /// <summary>What is proposed is not available any more, unless it is shared.</summary>
    /// <param name="framework">Who is to be offered it.</param>
    /// <param name="offer">All of it.</param>
    /// <param name="unreservedPart">See <see cref="OfferChooser.UnreservedPart"/>.</param>
    public void Propose(AllocationFramework framework, Resources offer, Resources? unreservedPart)
    {
        SetUnreserved(_unreserved - (unreservedPart ?? offer));
        if (_reserved is not null && unreservedPart is { } part)
        {
            framework.Allocate(part + _reserved.RemoveOwn(framework.Role.Name));
        }
        else
        {
            _reserved?.Remove(framework.Role.Name, offer.NonShared);
            framework.Allocate(offer);
        }

        _reserved = _reserved is { IsEmpty: false } ? _reserved : null;
        Proposed.Add((framework, offer));
    }

    /// <summary>Gets what is free for the role besides <see cref="Unreserved"/>. False if the two cannot make an offer.</summary>
    public bool TryGetReserved(string role, out ReservedPart reserved)
    {
        reserved = _reserved is null ? default : _reserved.For(role);
        return _isUnreservedOfUse || !reserved.Resources.IsEmpty;
    }

    /// <summary>A shared volume is always free, so it is a reason for an offer only while the framework has no offer of it.</summary>
    public bool HasNewSharedVolume(FrameworkRole holder, Resources candidate) =>
        Features.HasFlag(ResourceFeatures.Shared) && !SumOf(Offers(), holder).Contains(candidate.Shared);

    /// <summary>The offers that are out or on their way.</summary>
    public IEnumerable<FrameworkShare> Offers()
    {
        foreach (var offer in _offers)
        {
            yield return offer;
        }

        for (var i = _grantsFrom; i < Held.Count + Proposed.Count; i++)
        {
            var (framework, resources) = i < Held.Count ? Held[i] : Proposed[i - Held.Count];
            yield return new(framework.Holder, resources);
        }
    }

    /// <summary>Whether another framework than the service scheduler has an offer of room that is kept.</summary>
    public bool OffersKeptRoom(Func<FrameworkRole, bool> isScheduler)
    {
        var bySchedulers = Offers().ToLookup(offer => isScheduler(offer.Holder), offer => offer.Resources.Unreserved);
        var safe = bySchedulers[true].Aggregate(Unreserved, (sum, offer) => sum + offer);
        var missing = Kept - Kept.Intersect(safe);
        return bySchedulers[false].Any(offer => !offer.Intersect(missing).IsEmpty);
    }

    /// <summary>What tasks and executors use.</summary>
    public IEnumerable<FrameworkShare> Uses()
    {
        for (var i = 0; i < _grantsFrom; i++)
        {
            var (framework, resources) = Held[i];
            yield return new(framework.Holder, _offers.IsEmpty ? resources : resources - SumOf(_offers, framework.Holder));
        }
    }

    private static Resources SumOf(IEnumerable<FrameworkShare> shares, FrameworkRole holder) =>
        shares.Where(share => share.Holder == holder).Aggregate(Resources.Empty, (sum, share) => sum + share.Resources);

    private void SetUnreserved(Resources unreserved)
    {
        _unreserved = unreserved;
        Unreserved = IsWithheld ? Resources.Empty : unreserved;
        _isUnreservedOfUse = IsOfUse(Unreserved);
    }
}
