using MesosOrleans.Protocol;

namespace MesosOrleans.Services;

/// <summary>
/// All decisions about services. It has no I/O and no clock, and a turn costs only as much as the services that it touches.
/// </summary>
internal sealed class ServiceBook : IWorkload
{
    private readonly ServiceTable _table;
    private readonly AgentDirectory _agents = new();
    private readonly VolumeReleases _releases;
    private readonly CopyRules _copies;
    private readonly HealthRules _health;
    private readonly ServiceReconciler _reconciler;
    private readonly DeploymentRules _deployments;
    private readonly Func<LaunchRound> _newRound;
    private readonly List<OfferPool> _offers = [];
    private readonly HashSet<ServiceState> _onEveryAgent = [];
    private bool _replansAll;

    public ServiceBook(IStoredRecords stored, IServiceAccess access, string principal, Turn turn)
    {
        _table = new(stored, turn);
        _releases = new(_table, stored);
        _copies = new(_table, _releases);
        _health = new(_table, _copies);
        _reconciler = new(_table, _copies, _agents);
        _deployments = new(_table);
        _newRound = () => new(_table, _agents, access.DefaultUser, principal);
        Requests = new(_table, _deployments, _copies, access);
        _copies.HoldKills();
    }

    public ServiceRequests Requests { get; }

    public bool IsEmpty => _table.Services.Count == 0;

    public bool NeedsAgents => _onEveryAgent.Count > 0;

    public IEnumerable<string> Roles => _table.Roles.Concat(_releases.Roles);

    public IEnumerable<string> WantedRoles =>
        _table.Waiting.SelectMany(service => service.Demands).Select(demand => demand.Definition.Task.Role).Concat(_releases.Roles);

    public IEnumerable<(TaskId Task, SlaveId Agent)> Tasks =>
        _table.Copies.Values.Where(copy => !copy.HasEnded).Select(copy => (new TaskId(copy.Task.Id), new SlaveId(copy.Task.AgentId)));

    public DateTimeOffset? NextWake => _table.NextWake;

    /// <summary>All calls until <see cref="Publish"/> belong to this turn.</summary>
    public void Begin(Turn turn) => _table.Turn = turn;

    public bool Update(TaskStatus status, Turn turn)
    {
        if (_table.FindTask(status.TaskId.Value) is not { HasEnded: false } copy)
        {
            return false;
        }

        _copies.Update(copy, status);
        _health.Update(copy, status);
        return true;
    }

    public void Offer(OfferPool offer, Turn turn) => _offers.Add(offer);

    public void Observe(AgentFacts facts) => _replansAll |= _agents.Observe(facts, _table.Now);

    /// <summary>Returns false if a copy cannot leave the agent, because its volumes are there.</summary>
    public bool Observe(InverseOffer offer)
    {
        _replansAll |= _agents.Observe(offer, _table.Now);
        return !_table.Services.Values.Any(service =>
            !service.Definition.Volumes.IsEmpty && service.Copies.Any(copy => copy.IsLive && copy.Task.AgentId == offer.SlaveId.Value));
    }

    public void Probed(Probe probe, string? problem) => _health.Probed(probe, problem);

    /// <summary>A silo was lost or the masters did not answer. That must neither fail a deployment nor surprise a load balancer.</summary>
    public void ExcuseOutage()
    {
        _copies.HoldKills();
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
        Plan();
        if (_offers.Count > 0)
        {
            _offers.ForEach(_releases.Offer);
            _newRound().Run(_offers);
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

    private void Plan()
    {
        while (_table.Unplanned.Count > 0)
        {
            _table.Unplanned.ToList().ForEach(Plan);
            _deployments.Advance();
        }
    }

    private void Plan(ServiceState service)
    {
        _table.Unplanned.Remove(service);
        foreach (var copy in service.Copies.ToList())
        {
            _copies.Tend(copy);
            _health.Tend(copy);
        }

        _deployments.Report(service, _reconciler.Reconcile(service));
        if (service is { Record.IsDeleted: true, Copies.Count: 0, Lock: null })
        {
            _table.Remove(service);
        }

        _ = service.Versions.Any(version => version.EveryAgent) ? _onEveryAgent.Add(service) : _onEveryAgent.Remove(service);
    }
}
