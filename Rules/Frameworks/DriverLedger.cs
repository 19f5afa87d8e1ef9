using System.Collections.Immutable;
using MesosOrleans.Protocol;

namespace MesosOrleans.Frameworks;

/// <summary>
/// Keeps for a driver what the SDK keeps for itself, so that the next silo can rescind its offers and look for its launches.
/// <para>The next silo reports a stored launch as lost if the agent does not know it. An agent forgets a task at its last
/// acknowledgement, so the ledger <see cref="Withholds"/> acknowledgements until the launch has left the storage.</para>
/// </summary>
internal sealed class DriverLedger
{
    /// <summary>Bounds one write. Further offers and launches are not stored.</summary>
    public const int MaxOffers = 10_000, MaxLaunches = 1_000;

    private readonly Dictionary<OfferId, string> _offerRoles = [];
    private readonly Dictionary<TaskId, DriverLaunch> _launches = [];
    private HashSet<TaskId> _stored = [];
    private HashSet<(TaskId, OfferId)> _inherited = [];
    private long _epoch;

    public DriverCheckpoint Current => new() { Epoch = _epoch, Offers = [.. _offerRoles.Keys], Launches = [.. _launches.Values] };

    public void Reset(long epoch, ImmutableArray<DriverLaunch> launches)
    {
        _epoch = epoch;
        _offerRoles.Clear();
        _launches.Clear();
        foreach (var launch in launches) _launches[launch.Task.TaskId] = launch;
        _inherited = [.. launches.Select(launch => (launch.Task.TaskId, launch.Offer))];
    }

    /// <summary>Returns true if the ledger must be stored before the driver gets these events.</summary>
    public bool Prepare(ReadOnlySpan<SchedulerEvent> events)
    {
        var before = _offerRoles.Count;
        foreach (var happening in events)
        {
            if (happening is not SchedulerEvent.OffersMade made) continue;
            foreach (var offer in made.Offers.Take(MaxOffers - _offerRoles.Count)) _offerRoles[offer.Id] = offer.Role;
        }

        return _offerRoles.Count > before;
    }

    /// <summary>Returns true if the ledger must be stored before the call is carried out.</summary>
    public bool Prepare(FrameworkId framework, SchedulerCall call, Func<TaskId, bool> isLive)
    {
        if (call is not SchedulerCall.Accept { OfferIds: [var first, ..] } accept || IsRepeat(call)) return Withholds(call);
        var (before, role) = (_launches.Count, "*");
        foreach (var offer in accept.OfferIds) role = _offerRoles.Remove(offer, out var offered) ? offered : role;
        // A launch with the ID of a live task is refused, and must not stand in for that task after a failover.
        foreach (var task in accept.Tasks.Where(task => !isLive(task.TaskId)).Take(MaxLaunches - before))
        {
            _launches.TryAdd(task.TaskId, new(TaskSummary.Of(framework, task) with { Role = role }, first));
        }

        return _launches.Count > before;
    }

    /// <summary>Returns true if the masters have ended a stored launch. The driver does not acknowledge that.</summary>
    public bool RecordSent(SchedulerEvent happening)
    {
        if (happening is SchedulerEvent.OfferRescinded rescinded) _offerRoles.Remove(rescinded.OfferId);
        return happening is SchedulerEvent.TaskUpdated { Update.Status: var status }
            && (!status.IsReconciliation || status.State.IsTerminal())
            && _launches.Remove(status.TaskId) && status.Source == TaskStatusSource.Master;
    }

    /// <summary>A launch without an update cannot be acknowledged: such a call is about a former task with the same ID.</summary>
    public bool Withholds(SchedulerCall call) =>
        call is SchedulerCall.Acknowledge { TaskId: var task } && _stored.Contains(task) && !_launches.ContainsKey(task);

    /// <summary>A forwarding silo repeats a call whose receipt was lost. Its tasks may run, so it must not be refused.</summary>
    public bool IsRepeat(SchedulerCall call) => call is SchedulerCall.Accept { OfferIds: [var offer, ..], Tasks: [_, ..] tasks }
        && tasks.All(task => _inherited.Contains((task.TaskId, offer)));

    /// <summary>A write that fails may still have taken effect, so its launches count as stored from now on.</summary>
    public DriverCheckpoint BeginWrite()
    {
        _stored.UnionWith(_launches.Keys);
        return Current;
    }

    public void EndWrite(DriverCheckpoint written) => _stored = [.. written.Launches.Select(launch => launch.Task.TaskId)];
}
