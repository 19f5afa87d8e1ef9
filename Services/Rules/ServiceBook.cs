using MesosOrleans.Protocol;
using MesosOrleans.Slaves;

namespace MesosOrleans.Services;

/// <summary>
/// All decisions about services. It has no I/O and no clock, and a turn costs only as much as the services that it touches.
/// </summary>
internal sealed class ServiceBook : IWorkload
{
    /// <summary>A service is planned a few times in a turn. Far more would mean that a rule never comes to rest.</summary>
    private const int PlansMax = 1000;

    /// <summary>A service that stops more copies goes on in its next plan, so that the turn's budget can apply.</summary>
    private const int StopsMax = 4000;

    private readonly ServiceTable _table;
    private readonly AgentDirectory _agents = new();
    private readonly VolumeReleases _releases;
    private readonly CopyRules _copies;
    private readonly HealthRules _health;
    private readonly Recovery _recovery;
    private readonly OrphanVolumes _orphans;
    private readonly DeploymentRules _deployments;
    private readonly Func<LaunchRound> _newRound;
    private readonly List<OfferPool> _offers = [];
    private readonly HashSet<ServiceState> _onEveryAgent = [], _updating = [];
    private bool _replansAll;

    public ServiceBook(IStoredRecords stored, IServiceAccess access, string principal, Recovery recovery, Turn turn)
    {
        _recovery = recovery;
        _table = new(stored, turn);
        _releases = new(_table, stored);
        _copies = new(_table, _releases);
        _health = new(_table, _copies);
        _orphans = new(_table, stored, _copies, _releases, access, principal);
        _deployments = new(_table, access);
        _newRound = () => new(_table, _agents, recovery, access.DefaultUser, principal);
        (Publishing, Uses) = (new(_table, stored, access), new(_table, access));
        _table.Routes.IsWithdrawn = Publishing.IsWithdrawn;
        Setups = new(_table, access.DefaultUser);
        QueueGrants = new(stored, access);
        Requests = new(_table, _deployments, _copies, _orphans, access, Publishing, Uses, Setups.Volumes, QueueGrants);
        Volumes = new(new(_table, _agents, _copies, _orphans, _releases, recovery), stored, access, principal);
        Adoption = new(_table, _deployments, _orphans, _releases, access);
        _copies.HoldKills();
    }

    public ServiceRequests Requests { get; }

    public CopyAdoption Adoption { get; }

    public VolumeBook Volumes { get; }

    public PublishRules Publishing { get; }

    public UseRules Uses { get; }

    public QueueGrants QueueGrants { get; }

    public UsageLedger Usage => _table.Usage;

    /// <summary>What the queue reads and changes of the services.</summary>
    public (ServiceTable Table, AgentDirectory Agents, CopyRules Copies) Parts => (_table, _agents, _copies);

    public TaskSetups Setups { get; }

    /// <summary>A deployment waits for a job, so <see cref="Advance"/> must follow each change of the jobs.</summary>
    public bool FollowsJobs => _table.WithJobs.Count > 0;

    /// <summary>A volume operation has changed a service since the last <see cref="Advance"/>.</summary>
    public bool HasUnplanned => _table.Unplanned.Count > 0;

    public bool NeedsRouters => _table.Routed.Count > 0;

    /// <summary>Null while the copies are those of a backup. The routers' last tables are newer.</summary>
    public RouteExport? Routes => _recovery.Hold is null ? _table.Routes : null;

    public SharedCapacity Capacity => _table.Capacity;

    public bool IsEmpty => _table.Services.Count == 0;

    public bool NeedsAgents => _onEveryAgent.Count > 0 || NeedsCandidates || _table.InDoubt.Count > 0;

    /// <summary>An update stops a copy ahead of its replacement only while the role is within its quota.</summary>
    public bool NeedsQuota => _updating.Count > 0 || NeedsCandidates;

    public IEnumerable<string> AgentsToInspect => _orphans.Unverified.DistinctBy(record => record.Task.AgentId).SelectMany(record =>
        _agents.IsListed(record.Task.AgentId) ? [record.Task.AgentId] : _agents.At(record.Task.Host, record.AgentPort));

    public bool HasUnverifiedVolumes => _orphans.Unverified.Any();

    public IEnumerable<string> UnreachableAgents => _table.InDoubt.Where(copy => !copy.HasEnded).Select(copy => copy.Task.AgentId);

    public IEnumerable<string> Roles => Capacity.Roles.Concat(_releases.Roles);

    /// <summary>An offer is how the volume of an unreachable copy shows up under another agent ID.</summary>
    public IEnumerable<string> WantedRoles =>
        _table.Waiting.SelectMany(service => service.Demands).Select(demand => demand.Definition.Task.Role).Concat(_releases.Roles)
            .Concat(_table.InDoubt.Where(copy => copy is { HasVolumes: true, HasEnded: false }).Select(copy => copy.Task.Role));

    public IEnumerable<(TaskId Task, SlaveId Agent)> Tasks =>
        _table.Copies.Values.Where(copy => !copy.HasEnded)
            .SelectMany(copy => copy.Task.UnfinishedIds(), (copy, id) => (new TaskId(id), new SlaveId(copy.Task.AgentId)));

    public DateTimeOffset? NextWake => _table.NextWake;

    private bool NeedsCandidates => _table.Waiting.Any(service => service.SpreadWait is { Expected: null });

    public void Attach(Jobs.JobBook jobs)
    {
        _table.Jobs = jobs;
        Uses.Jobs = () => jobs.Definitions;
    }

    /// <summary>All calls until <see cref="Publish"/> belong to this turn.</summary>
    public void Begin(Turn turn) => _table.Turn = turn;

    public bool Update(TaskStatus status, Turn turn)
    {
        if (_table.FindTask(status.TaskId.Value) is not { HasEnded: false } copy)
        {
            return false;
        }

        Guard(copy.Service, () =>
        {
            _copies.Update(copy, status);
            _health.Update(copy, status);
        });
        return true;
    }

    public void Offer(OfferPool offer, Turn turn) => _offers.Add(offer);

    public void Observe(AgentFacts facts)
    {
        _replansAll |= _agents.Observe(facts, watchesAll: _onEveryAgent.Count > 0, _table.Now);
        _table.Turn.RetriesKeptOffers |= _agents.IsKnown && NeedsCandidates;
        _updating.ToList().ForEach(_table.Touch);
        foreach (var agent in facts.Inspected)
        {
            _orphans.Verify(agent, facts.AskedAt);
            Volumes.Marks.Verify(agent);
        }
    }

    public void FindVolumes(SlaveView agent) => _orphans.Found(agent.Info, agent.Session, agent.Total);

    public bool IsDrained(Offer offer) => _agents.IsDrained(offer.SlaveId.Value, offer.Hostname);

    public void ReplanAll() => _replansAll = true;

    /// <summary>Returns false if a copy cannot leave the agent, because its volumes are there.</summary>
    public bool Observe(InverseOffer offer)
    {
        _replansAll |= _agents.Observe(offer, _table.Now);
        return !_table.Services.Values.Any(service =>
            !service.Definition.Volumes.IsEmpty && service.Copies.Any(copy => copy.IsLive && copy.Task.AgentId == offer.SlaveId.Value));
    }

    public void Probed(Probe probe, string? problem) => _health.Probed(probe, problem);

    public void Skipped(Probe probe) => _health.Skipped(probe);

    /// <summary>A silo was lost or the masters did not answer. That must neither fail a deployment nor surprise a load balancer.</summary>
    public void ExcuseOutage()
    {
        _copies.HoldKills();
        Volumes.ExcuseOutage();
        _replansAll = true;
        foreach (var service in _table.Services.Values)
        {
            service.Progress = service.Progress with { At = _table.Now };
        }
    }

    public void Advance(Turn turn)
    {
        if (_replansAll)
        {
            _table.Services.Values.ToList().ForEach(_table.Touch);
            (_replansAll, turn.Revive) = (false, true);
        }

        _table.FireTimers();
        if (FollowsJobs && _recovery.ExclusiveHold is null)
        {
            _deployments.FollowJobs();
            _deployments.Advance();
        }

        Plan();
        if (_offers.Count > 0)
        {
            _offers.ForEach(_releases.Offer);
            _offers.ForEach(pool => OwnersIn(pool));
            _offers.ForEach(Volumes.Marks.Offer);
            Plan();
            _offers.ForEach(pool => OwnersIn(pool).ForEach(copy => Guard(copy.Service, () => VolumeMatcher.WithholdRoom(copy, pool))));
            _offers.ForEach(_orphans.WithholdRoom);
            var idle = _table.Copies.Values.Where(copy => copy is { HasEnded: true, HasVolumes: true }).Select(copy => copy.Record);
            VolumeMatcher.WithholdSeparatedRoom(idle.Concat(_orphans.All), _offers);
            _newRound().Run(_offers, Guard);
            _offers.Clear();
            Plan();
        }
    }

    /// <summary>Call this when the turn is stored.</summary>
    public (ServiceSnapshot Snapshot, Probe[] Probes) Publish(DateTimeOffset now)
    {
        _copies.Published(now);
        Probe[] probes = [.. _health.Probes];
        _health.Probes.Clear();
        return (_table.Publish(), probes);
    }

    private List<CopyState> OwnersIn(OfferPool pool) => pool.Left.Volumes.IsEmpty ? [] : _orphans.Found(
        new() { Id = pool.Offer.SlaveId, Hostname = pool.Offer.Hostname, Port = pool.Offer.Port, Attributes = pool.Place.Attributes },
        pool.Offer.SlaveEpoch.Number, pool.Left);

    private void Plan()
    {
        for (var round = 0; _table.Unplanned.Count > 0; round++)
        {
            foreach (var service in _table.Unplanned.ToList())
            {
                _table.Unplanned.Remove(service);
                if ((service.Failure is not { RetryAt: var at } || _table.IsDue(service, at))
                    && !_table.Turn.Planning.TryRun(service.Principal, () => Guard(service, Step)))
                {
                    _table.Deferred.Add(service);
                }

                void Step() => Plan(round < PlansMax ? service : throw new InvalidOperationException("Its plan never settles."));
            }

            _deployments.Advance();
        }
    }

    /// <summary>One bad definition stops only itself (invariant 12).</summary>
    private void Guard(ServiceState service, Action rule)
    {
        if (RuleFailure.Catch(rule) is not { } reason)
        {
            return;
        }

        (service.Failure, service.Demands) = ((reason, _table.Now + RuleFailure.RetryPause), []);
        _table.Waiting.Remove(service);
        _table.Touch(service);
        if (service.Lock is var (deployment, _))
        {
            _deployments.End(deployment, DeploymentState.Failed, $"{service.Id}: {reason}");
        }
    }

    private void Plan(ServiceState service)
    {
        service.Failure = null;
        if (!service.Definition.Volumes.IsEmpty && !service.Record.IsDeleted && _recovery.Hold is null)
        {
            _orphans.Claim(service);
        }

        foreach (var copy in service.Copies.ToList())
        {
            _copies.Tend(copy);
            _health.Tend(copy);
        }

        service.MovesWithVolumes = Setups.Volumes.MoveOnDrain(service.Definition);
        var isExclusive = service.Definition.Volumes.IsEmpty && DrainPolicy.StopsFirst(service.Definition);
        var hold = isExclusive ? _recovery.ExclusiveHold : _recovery.Hold;
        var result = hold is null ? ServiceReconciler.Reconcile(service, _agents, _table.Now) : new(_table.Now) { Wanted = service.Wanted };
        hold ??= result.Queue is not null && !service.Definition.Volumes.IsEmpty ? _recovery.NewVolumesHold : null;
        hold ??= result.Queue is not null ? Volumes.HoldOf(service) : null;
        service.HoldReason = hold ?? result.HoldReason;
        service.Progress = hold is null ? service.Progress : service.Progress with { At = _table.Now };
        service.Home = result.Queue is null ? null : Setups.Volumes.HomeOf(service.Definition);
        Apply(service, result);
        _deployments.Report(service, result.Progress);
        if (service is { Record.IsDeleted: true, Lock: null })
        {
            FinishDeletion(service);
        }

        var isUpdating = service.Copies.Any(copy => copy.IsLive && copy.Task.ConfigVersion != service.Definition.ConfigVersion);
        _ = isUpdating ? _updating.Add(service) : _updating.Remove(service);
        _ = service.Versions.Any(version => version.EveryAgent) ? _onEveryAgent.Add(service) : _onEveryAgent.Remove(service);
    }

    private void Apply(ServiceState service, Reconciliation result)
    {
        if (result.Numbers is { } numbers)
        {
            _table.Put(service, numbers.StoreIn(service.Record));
        }

        result.Stops.Where(copy => !copy.Record.IsStopping).Take(StopsMax).ToList().ForEach(Stop);
        result.Forgotten.ForEach(_table.Remove);
        _table.Wake(service, result.WakeAt);
        _table.Turn.Revive |= result.Launches.Any(demand => !service.Demands.Any(old => old.Definition.Version == demand.Definition.Version
            && old.Count >= demand.Count && old.NeedRoom.Count >= demand.NeedRoom.Count));
        (service.Demands, service.Queue, service.Wanted) = (result.Launches, result.Queue, result.Wanted);
        _ = service.Demands.Count > 0 ? _table.Waiting.Add(service) : _table.Waiting.Remove(service);
        if (service.SpreadWait is { Until: { } until } wait && _table.IsDue(service, until))
        {
            wait.EndPeriod();
            _table.Turn.Revive |= _agents.HasLimit(service.Definition.Task.Role);
        }
    }

    private void Stop(CopyState copy)
    {
        var (service, deployment) = (copy.Service, copy.Service.Lock?.Deployment.Record);
        var by = deployment?.Principal is { } principal ? $" by {principal}" : "";
        copy.StopReason = "by the scheduler, " + (
            service.Record.IsDeleted ? $"because the service was removed{by}"
            : copy.Task.ConfigVersion != service.Definition.ConfigVersion ? deployment?.Reverts is null ? $"for an update{by}"
                : "for a rollback"
            : _agents.IsDrained(copy.Task.AgentId, copy.Task.Host) ? MesosOrleans.Tasks.TaskEvent.ForDrain
            : _agents.IsLeaving(copy.Task.AgentId, copy.Task.Host, service.Definition) ? "because its machine has a maintenance window"
            : deployment is null ? "because the service has too many copies"
            : $"because the service was scaled down{by}");
        _copies.Stop(copy);
    }

    /// <summary>A deletion can be undone until its deployment has ended, so the volumes go only then.</summary>
    private void FinishDeletion(ServiceState service)
    {
        foreach (var copy in service.Copies.ToList())
        {
            if (!service.Record.KeepsVolumes || !copy.HasVolumes || copy.Record.IsWiped)
            {
                _copies.Stop(copy, wipe: true);
            }
            else if (copy.HasEnded || copy.Task.State == TaskState.Unreachable)
            {
                _orphans.Abandon(copy);
            }
        }

        if (service.Copies.Count == 0)
        {
            _table.Remove(service);
        }
    }
}
