using System.Collections.Immutable;
using MesosOrleans.Protocol;
using MesosOrleans.Services.Definitions;
using MesosOrleans.Services.Jobs;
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
    private readonly IServiceAccess _access;
    private readonly AgentDirectory _agents;
    private readonly VolumeReleases _releases;
    private readonly CopyRules _copies;
    private readonly HealthRules _health;
    private readonly Recovery _recovery;
    private readonly RemovedUsers _removedUsers;
    private readonly OrphanVolumes _orphans;
    private readonly DeploymentRules _deployments;
    private readonly GroupVolumes _groupVolumes;
    private readonly OwnerChanges _ownerChanges;
    private readonly RouteExport _routes;
    private readonly HashSet<ServiceState> _onEveryAgent = [], _updating = [];
    private bool _replansAll;

    /// <param name="state">The shared state.</param>
    /// <param name="jobs">Deployments store jobs and start their runs.</param>
    public ServiceBook(SchedulerState state, JobBook jobs)
    {
        var access = _access = state.Access;
        _table = state.Services;
        _agents = state.Agents;
        _recovery = state.Recovery;
        _removedUsers = state.RemovedUsers;
        _releases = state.Releases;
        _copies = state.Copies;
        _orphans = state.Orphans;
        _groupVolumes = state.Setups.Volumes;
        _ownerChanges = state.Setups.OwnerChanges;
        _routes = state.Routes;
        _health = new(_table, _copies);
        _deployments = new(_table, jobs, access);
        Publishing = state.Publishing;
        Requests = new(_table, _deployments, _copies, _orphans, access, Publishing, state.Uses, _groupVolumes, state.Grants, jobs.Requests);
        Adoption = new(_table, _deployments, _orphans, _releases, access);
        Rivals = new(_table, _orphans, _copies, access);
        Demands = new CopyDemands(state, Guard);
        _copies.DelayKills();
    }

    public ServiceRequests Requests { get; }

    public CopyAdoption Adoption { get; }

    public RivalVolumes Rivals { get; }

    public PublishRules Publishing { get; }

    public IDemandSource Demands { get; }

    public bool NeedsRouters => _table.Routed.Count > 0;

    /// <summary>Null while the copies are those of a backup. The routers' last tables are newer.</summary>
    public RouteExport? Routes => _recovery.Pause is null ? _routes : null;

    public bool IsEmpty => _table.Services.Count == 0;

    public bool NeedsAgents => _onEveryAgent.Count > 0 || NeedsCandidates || _table.InDoubt.Count > 0;

    /// <summary>An update stops a copy ahead of its replacement only while the role is within its quota.</summary>
    public bool NeedsQuota => _updating.Count > 0 || NeedsCandidates;

    public IEnumerable<string> AgentsToInspect => _orphans.Unverified.DistinctBy(record => record.Task.AgentId).SelectMany(record =>
        _agents.IsListed(record.Task.AgentId) ? [record.Task.AgentId] : _agents.At(record.Task.Host, record.AgentPort));

    public bool HasUnverifiedVolumes => _orphans.Unverified.Any();

    public IEnumerable<string> UnreachableAgents => _table.InDoubt.Where(copy => !copy.HasEnded).Select(copy => copy.Task.AgentId);

    public IEnumerable<string> Roles => _table.Capacity.Roles.Concat(_releases.Roles);

    /// <summary>An offer is how the volume of an unreachable copy shows up under another agent ID.</summary>
    public IEnumerable<string> VolumeRoles =>
        _releases.Roles.Concat(_table.InDoubt.Where(copy => copy is { HasVolumes: true, HasEnded: false }).Select(copy => copy.Task.Role));

    public IEnumerable<(TaskId Task, SlaveId Agent)> Tasks =>
        _table.Copies.Values.Where(copy => !copy.HasEnded)
            .SelectMany(copy => copy.Task.UnfinishedIds(), (copy, id) => (new TaskId(id), new SlaveId(copy.Task.AgentId)));

    public DateTimeOffset? NextWake => _table.NextWake;

    private bool NeedsCandidates => _table.Waiting.Any(service => service.SpreadWait is { Expected: null });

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

    public void Observe(AgentFacts facts)
    {
        _replansAll |= _agents.Observe(facts, watchesAll: _onEveryAgent.Count > 0, _table.Now);
        _table.Turn.RetriesKeptOffers |= _agents.IsKnown && NeedsCandidates;
        _updating.ToList().ForEach(_table.Touch);
        foreach (var agent in facts.Inspected)
        {
            _orphans.Verify(agent, facts.AskedAt);
        }
    }

    public void FindVolumes(SlaveView agent) => _orphans.Found(agent.Info, agent.Session, agent.Total);

    /// <summary>See <see cref="TeamNames"/>.</summary>
    public ImmutableArray<string> OuterNames(string? principal, string team)
    {
        var services = _table.Services.Values.Select(service => (service.Id, service.Definition.Task));
        var jobs = _table.Jobs.All.Select(job => (job.Definition.Id, job.Definition.Task));
        var outside = services.Concat(jobs).Where(work => work.Task.Role.StartsWith(team, StringComparison.Ordinal))
            .Select(work => (Name: TeamNames.FirstPartOf(work.Id), work.Task)).Where(work => work.Name != team);
        return [.. outside.Where(work => _access.Shows(principal, work.Task)).Select(work => work.Name).Distinct()];
    }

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
        _copies.DelayKills();
        _replansAll = true;
        foreach (var service in _table.Services.Values)
        {
            service.Progress = service.Progress with { At = _table.Now };
        }
    }

    /// <summary>Plans the services whose timers are due, and those that have changed.</summary>
    public void Advance(Turn turn)
    {
        if (_replansAll)
        {
            _table.Services.Values.ToList().ForEach(_table.Touch);
            (_replansAll, turn.Revive) = (false, true);
        }

        _table.FireTimers();
        Plan();
    }

    /// <summary>Plans the services that have changed. A job's end can begin a deployment's next step, which can start jobs.</summary>
    public void Plan()
    {
        foreach (var copy in _ownerChanges.TakeCopiesToStop())
        {
            copy.StopReason = "by the scheduler, because its group's volume goes to another user";
            _copies.Stop(copy);
        }

        var followsJobs = _recovery.ExclusivePause is null;
        do
        {
            if (followsJobs)
            {
                _deployments.FollowJobs();
                _deployments.Advance();
            }

            PlanChanged();
        }
        while (followsJobs && _deployments.HasUnstartedJobs);
    }

    /// <summary>Destroys the offered volumes that have an order for it, and notes where the others are.</summary>
    public void FindVolumes(List<OfferPool> offers)
    {
        offers.ForEach(_releases.Offer);
        offers.ForEach(pool => OwnersIn(pool));
    }

    /// <summary>Takes the room that belongs to copies with volumes out of the offers, so that no other work gets it.</summary>
    public void WithholdRoom(List<OfferPool> offers)
    {
        offers.ForEach(pool => OwnersIn(pool).ForEach(copy => Guard(copy.Service, () => VolumeMatcher.WithholdRoom(copy, pool))));
        offers.ForEach(_orphans.WithholdRoom);
        var idle = _table.Copies.Values.Where(copy => copy is { HasEnded: true, HasVolumes: true }).Select(copy => copy.Record);
        VolumeMatcher.WithholdSeparatedRoom(idle.Concat(_orphans.All), offers);
    }

    /// <summary>Call this when the turn is stored.</summary>
    public (ServiceSnapshot Snapshot, Probe[] Probes) Publish(DateTimeOffset now)
    {
        _copies.Published(now);
        Probe[] probes = [.. _health.Probes];
        _health.Probes.Clear();
        foreach (var service in _table.Unpublished)
        {
            _routes.Touch(service.Id);
        }

        return (_table.Publish(), probes);
    }

    private List<CopyState> OwnersIn(OfferPool pool) => pool.Left.Volumes.IsEmpty ? [] : _orphans.Found(
        new() { Id = pool.Offer.SlaveId, Hostname = pool.Offer.Hostname, Port = pool.Offer.Port, Attributes = pool.Place.Attributes },
        pool.Offer.SlaveEpoch.Number, pool.Left);

    private void PlanChanged()
    {
        for (var round = 0; _table.Unplanned.Count > 0; round++)
        {
            foreach (var service in _table.Unplanned.ToList())
            {
                _table.BeginPlan(service);
                if ((service.Failure is not { RetryAt: var at } || _table.IsDue(service, at))
                    && !_table.Turn.Planning.TryRun(service.Principal, () => Guard(service, Step)))
                {
                    _table.DeferPlan(service);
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

        service.Failure = (reason, _table.Now + RuleFailure.RetryPause);
        _table.SetDemands(service, []);
        _table.Touch(service);
        if (service.Lock is var (deployment, _))
        {
            _deployments.End(deployment, DeploymentState.Failed, $"{service.Id}: {reason}");
        }
    }

    private void Plan(ServiceState service)
    {
        service.Failure = null;
        if (!service.Definition.Volumes.IsEmpty && !service.Record.IsDeleted && _recovery.Pause is null)
        {
            _orphans.Claim(service);
            Rivals.Settle(service);
        }

        service.Replaced = service.Definition.Volumes.IsEmpty ? [] : [.. _orphans.ReplacedOf(service)];

        foreach (var copy in service.Copies.ToList())
        {
            _copies.Tend(copy);
            _health.Tend(copy);
        }

        service.MovesWithVolumes = _groupVolumes.MoveOnDrain(service.Definition);
        var isExclusive = service.Definition.Volumes.IsEmpty && DrainPolicy.StopsFirst(service.Definition);
        var pause = isExclusive ? _recovery.ExclusivePause : _recovery.Pause;
        service.RemovedUserHold = service.Record.IsDeleted ? null : _removedUsers.HoldOf(service.Definition);
        pause ??= service.RemovedUserHold;
        var result = pause is null
            ? ServiceReconciler.Reconcile(service, _agents, _table.Now)
            : new(_table.Now) { Wanted = service.Wanted };
        pause ??= service.Record.IsDeleted ? null : RivalVolumes.Describe(service);
        pause ??= result.Queue is not null && !service.Definition.Volumes.IsEmpty ? _recovery.NewVolumesPause : null;
        pause ??= result.Queue is not null ? CopyPauses.Of(service, _table) : null;
        service.HoldReason = pause ?? result.HoldReason;
        service.Progress = pause is null ? service.Progress : service.Progress with { At = _table.Now };
        service.Home = result.Queue is null ? null : _groupVolumes.HomeOf(service.Definition);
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
        service.Queue = result.Queue;
        service.Wanted = result.Wanted;
        _table.SetDemands(service, result.Launches);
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
            if (!service.Record.KeepsVolumes) _orphans.DestroyReplaced(service);

            _table.Remove(service);
        }
    }
}
