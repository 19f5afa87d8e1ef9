using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;

namespace MesosOrleans.Services;

/// <summary>Keeps the framework subscribed with the workloads' roles, gives them its events, and sends their decisions.</summary>
internal sealed class FrameworkSession(
    string? frameworkId, SchedulerState state, ServiceBook services, DemandTable demands, IReadOnlyList<IWorkload> workloads)
{
    public const string FrameworkName = "services";

    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(1), RevivePause = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan ReconcileInterval = TimeSpan.FromMinutes(10), FailoverTimeout = TimeSpan.FromDays(3650);

    /// <summary>A revive has every agent offered, so a steady stream of changes must revive less often in a larger cluster.</summary>
    private static readonly TimeSpan RevivePausePerOffer = TimeSpan.FromMilliseconds(1), RevivePauseMax = TimeSpan.FromSeconds(5);

    /// <summary>A change of roles needs a new subscription, which voids every team's offers.</summary>
    private static readonly TimeSpan AddRolePause = TimeSpan.FromSeconds(3), DropRolePause = TimeSpan.FromSeconds(10);

    /// <summary>Declined resources need not come back soon, because new work revives them.</summary>
    private static readonly Filters Declined = new() { RefuseSeconds = 60 };

    /// <summary>Long enough for the allocator to ask the other roles. What they leave should come back soon.</summary>
    private static readonly Filters Passed = new() { RefuseSeconds = 0.25 };

    private readonly Dictionary<OfferId, OfferPool> _offers = [];
    private readonly List<StatusUpdate> _updates = [];
    private readonly List<(TaskId Task, string? Reason)> _kills = [];
    private readonly List<(InverseOffer Offer, bool CanLeave)> _inverseOffers = [];
    private HashSet<string> _roles = [], _offeredRoles = [];
    private DateTimeOffset? _retryAt, _reviveAt, _reconcileAt, _rolesDueAt, _rotateAt;
    private DateTimeOffset _revivedAt, _subscribedAt, _gatherUntil;
    private long _offersSinceRevive;

    /// <summary>It is short at first, because the masters know an unstored task only once its agent is back.</summary>
    private TimeSpan _reconcilePause = frameworkId is null ? ReconcileInterval : TimeSpan.FromSeconds(10);

    public string? FrameworkId { get; private set; } = frameworkId;

    /// <summary>The offers that are not answered yet, with what this turn has taken from them.</summary>
    public IReadOnlyCollection<OfferPool> Offers => _offers.Values;

    /// <summary>The roles that need offers now.</summary>
    public IEnumerable<string> WantedRoles => demands.Roles.Concat(workloads.SelectMany(workload => workload.VolumeRoles));

    public bool IsGatheringGpus => _offers.Values.Any(pool => pool.IsGathering);

    public DateTimeOffset? NextWake =>
        _retryAt ?? new[] { _reviveAt, _reconcileAt, _rolesDueAt, _rotateAt, _offers.Values.Min(pool => pool.KeptUntil) }.Min();

    private HashSet<string> NeededRoles =>
        RoleSharing.Fitting(workloads.SelectMany(workload => workload.Roles).Distinct().Where(state.Settings.HasRole));

    public bool IsSubscribed(string role) => _roles.Contains(role);

    /// <summary>Even without services, a registered framework must kill the tasks that return from a partition.</summary>
    public bool MustSubscribe(DateTimeOffset now)
    {
        var needed = NeededRoles;
        _rolesDueAt = state.Recovery.Pause is not null ? null
            : !needed.IsSubsetOf(_roles) || (FrameworkId is not null && _roles.Count == 0) ? _subscribedAt + AddRolePause
            : _roles.Any(role => role != "*" && !needed.Contains(role)) ? _subscribedAt + DropRolePause
            : null;
        return state.Recovery.Pause is null && (_retryAt ?? _rolesDueAt) <= now;
    }

    /// <summary>The new offers, and the kept ones that are due, in the order in which jobs fill them.</summary>
    public List<OfferPool> OffersToMatch(Turn turn)
    {
        _offers.Values.Where(pool => pool.KeptUntil is { } until && (until <= turn.Now || (turn.RetriesKeptOffers && !pool.IsGathering)))
            .ToList().ForEach(pool => Add(pool.Offer, turn));
        return [.. _offers.Values.Where(pool => pool.KeptUntil is null).OrderBy(pool => GpuPacking.RankOf(pool.Left, pool.IsKeptWhole))];
    }

    /// <summary>Asks about all tasks soon, once there is a subscription.</summary>
    public void ReconcileSoon(Turn turn) => _reconcileAt = _reconcileAt is null ? null : turn.Now;

    /// <summary>Stores the framework's ID before each attempt, so that a scheduler that was replaced cannot subscribe.</summary>
    public void PrepareSubscription(string id, Turn turn) => turn.Put(ServiceRecords.Framework, "", FrameworkId = id);

    /// <inheritdoc cref="IWorkload.ExcuseOutage"/>
    public void ExcuseOutage()
    {
        foreach (var workload in workloads)
        {
            workload.ExcuseOutage();
        }
    }

    public void RetryLater(Turn turn) => _retryAt = turn.Now + RetryPause;

    /// <summary>Call this when the turn is stored. If it returns a framework, replace the driver with one for that framework.</summary>
    public FrameworkInfo? Send(ISchedulerDriver? driver, Turn turn)
    {
        _kills.AddRange(turn.Kills.Select(task => (task, turn.KillReasons.GetValueOrDefault(task))));
        if (driver is not null && _retryAt is null)
        {
            Answer(driver, turn);
            Reconcile(driver, turn.Now);
        }
        else
        {
            _offers.Clear();
        }

        _updates.Clear();
        _inverseOffers.Clear();
        return turn.Writes.ContainsKey((ServiceRecords.Framework.Name, "")) ? Subscribe(turn.Now) : null;
    }

    public void Handle(SchedulerEvent happening, Turn turn)
    {
        switch (happening)
        {
            case SchedulerEvent.Subscribed subscribed:
                _offers.Clear();
                (_offeredRoles, _reconcileAt, turn.Revive) = ([.. _roles], turn.Now, true);
                if (subscribed.Again)
                {
                    ExcuseOutage();
                }

                break;
            case SchedulerEvent.OffersMade made:
                foreach (var offer in made.Offers)
                {
                    Add(offer, turn);
                    GatherIfGpus(_offers[offer.Id], turn.Now);
                }

                break;
            case SchedulerEvent.OfferRescinded rescinded:
                _offers.Remove(rescinded.OfferId);
                break;
            case SchedulerEvent.InverseOffersMade made:
                _inverseOffers.AddRange(made.InverseOffers.Select(offer => (offer, services.Observe(offer))));
                break;
            case SchedulerEvent.TaskUpdated { Update: { Status: var status } update }:
                _updates.Add(update);
                if (!workloads.Any(workload => workload.Update(status, turn)))
                {
                    // An agent that dies in the middle of a kill does not go on with it.
                    var runs = status.State is TaskState.Staging or TaskState.Starting or TaskState.Running or TaskState.Killing;
                    turn.Kills.AddRange(runs && !state.Recovery.IsUnseen(status.SlaveId?.Value) ? [status.TaskId] : []);
                    turn.NeedsFence |= !status.IsReconciliation;
                }

                break;
            case SchedulerEvent.Error error:
                _offers.Clear();
                FrameworkId = error.Message == SubscribeAnswer.Removed ? null : FrameworkId;
                RetryLater(turn);
                break;
        }
    }

    private static Filters FiltersOf(OfferPool pool)
    {
        if (pool.YieldsQuota) return Filters.Default;

        // After a launch, a filter on the rest would also hide the same amount when a task frees it.
        if (pool.IsUsed) return Filters.None;

        return pool.PassedTo is null ? Declined : Passed;
    }

    private void Add(Offer offer, Turn turn) => _offers[offer.Id] = new(offer, turn.Random)
    {
        // A sick machine offers more than its reservations only for the sake of its volumes.
        IsInMaintenance = AgentDirectory.IsNear(offer.Unavailability, turn.Now)
            || (state.Agents.IsSick(offer.Hostname) && !offer.Resources.Unreserved.IsEmpty),
        IsKeptWhole = state.Agents.IsKeptWhole(offer.SlaveId.Value),
    };

    private void GatherIfGpus(OfferPool pool, DateTimeOffset now)
    {
        if (GpuPacking.HasGpus(pool.Left))
        {
            _gatherUntil = _gatherUntil > now ? _gatherUntil : now + GpuPacking.GatherPeriod;
            (pool.KeptUntil, pool.IsGathering) = (_gatherUntil, true);
        }
    }

    private FrameworkInfo Subscribe(DateTimeOffset now)
    {
        (_subscribedAt, _rolesDueAt, _rotateAt) = (now, null, null);
        _offers.Clear();
        (_roles, _offeredRoles, _retryAt, _reconcileAt) = ([.. NeededRoles.DefaultIfEmpty("*")], [], null, null);
        return new()
        {
            Id = new(FrameworkId!),
            Name = FrameworkName,
            Principal = state.Settings.Principal,
            Role = _roles.First(),
            Roles = [.. _roles],
            Checkpoint = true,
            FailoverTimeout = FailoverTimeout.TotalSeconds,
            Capabilities =
            [
                new(FrameworkCapabilityType.MultiRole), new(FrameworkCapabilityType.PartitionAware),
                new(FrameworkCapabilityType.TaskKillingState), new(FrameworkCapabilityType.GpuResources),
                new(FrameworkCapabilityType.RegionAware),
            ],
        };
    }

    private void Answer(ISchedulerDriver scheduler, Turn turn)
    {
        var waiting = WantedRoles.Where(_roles.Contains).ToHashSet();
        var wanted = RoleSharing.Active(waiting, state.Capacity.PrincipalOf, turn.Now);
        _rotateAt = wanted.Count < waiting.Count ? turn.Now + RoleSharing.RotationPeriod : null;
        if (_offeredRoles.Except(wanted).ToList() is [_, ..] idle)
        {
            scheduler.Suppress(idle);
            _offeredRoles.ExceptWith(idle);
        }

        var answered = _offers.Values.Where(pool => !pool.IsKept || !wanted.Contains(pool.Offer.Role)).ToList();
        foreach (var pool in answered)
        {
            _offers.Remove(pool.Offer.Id);
            scheduler.Accept(pool.Offer, [.. pool.Operations, OfferOperation.Launch(pool.Launches)], FiltersOf(pool));
        }

        _inverseOffers.ForEach(inverse => scheduler.Answer(inverse.Offer, inverse.CanLeave));
        _kills.ForEach(kill => scheduler.Kill(kill.Task, kill.Reason));
        _kills.Clear();
        _updates.FindAll(update => !update.Status.IsReconciliation).ForEach(scheduler.Acknowledge);
        _offersSinceRevive += answered.Count;
        var pause = Math.Clamp(RevivePausePerOffer.Ticks * _offersSinceRevive, RevivePause.Ticks, RevivePauseMax.Ticks);
        var needsRevive = wanted.Count > 0 && (turn.Revive || _reviveAt is not null || !wanted.SetEquals(_offeredRoles));
        _reviveAt = needsRevive ? _revivedAt.AddTicks(pause) : null;
        if (_reviveAt <= turn.Now)
        {
            scheduler.Revive(wanted);
            (_offeredRoles, _revivedAt, _reviveAt, _offersSinceRevive) = (wanted, turn.Now, null, 0);
        }
    }

    private void Reconcile(ISchedulerDriver scheduler, DateTimeOffset now)
    {
        if (_reconcileAt <= now)
        {
            _reconcileAt = now + _reconcilePause;
            _reconcilePause = _reconcilePause * 3 < ReconcileInterval ? _reconcilePause * 3 : ReconcileInterval;
            scheduler.Reconcile(workloads.SelectMany(workload => workload.Tasks)
                .Select(known => new TaskStatus { TaskId = known.Task, SlaveId = known.Agent, State = TaskState.Staging }));
            // This finds tasks that are not stored, as after a restore.
            scheduler.Reconcile([]);
        }
    }
}
