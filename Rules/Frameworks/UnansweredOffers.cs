using MesosOrleans.Protocol;

namespace MesosOrleans.Frameworks;

/// <summary>
/// Finds the offers whose answer a libmesos driver may have sent to a silo that was down. The driver neither notices that nor repeats
/// the answer, so the framework would hold those resources for ever. Offers are in doubt for a while after a silo has left or joined.
/// </summary>
/// <param name="membership">The version of the silos' membership when the driver registered. Null after a takeover of its link.</param>
internal sealed class UnansweredOffers(long? membership)
{
    /// <summary>An offer gets 15 to 30 seconds. The doubt lasts two minutes, so that a load balancer can notice the change too.</summary>
    private const int TicksPerCheck = 3, TicksOfDoubt = 24;

    private HashSet<OfferId> _seen = [];
    private long? _membership = membership;
    private int _ticksLeft;
    private int _phase;

    /// <summary>Call this at each <see cref="FrameworkPings.Interval"/>. Returns the offers to rescind.</summary>
    public OfferId[] Tick(long currentMembership, IEnumerable<OfferId> outstanding)
    {
        _ticksLeft = currentMembership == _membership ? Math.Max(0, _ticksLeft - 1) : TicksOfDoubt;
        _membership = currentMembership;
        _phase = _ticksLeft == 0 ? 0 : (_phase % TicksPerCheck) + 1;
        if (_phase != 1)
        {
            return [];
        }

        var before = _seen;
        _seen = [.. outstanding];
        return [.. _seen.Where(before.Contains)];
    }
}
