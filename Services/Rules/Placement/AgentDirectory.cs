using MesosOrleans.Protocol;
using MesosOrleans.Values;

namespace MesosOrleans.Services;

/// <summary>Knows which agents copies must leave, and which agents a service on every agent needs.</summary>
internal sealed class AgentDirectory
{
    private const int SpareCandidates = 64;

    private static readonly TimeSpan MaintenanceNotice = TimeSpan.FromMinutes(5);

    /// <summary>Inverse offers repeat while an agent is scheduled, and nothing says that it no longer is.</summary>
    private static readonly TimeSpan InverseOfferLifetime = TimeSpan.FromSeconds(20);

    private readonly Dictionary<string, DateTimeOffset> _scheduled = [];
    private AgentFacts _facts = new([], [], null);
    private IEnumerable<string> _limited = [];
    private HashSet<string> _keptWhole = [];
    private List<(string Id, Resources Size, AgentPlace Place)>? _byZone;

    public bool IsKnown => _facts is { Agents: not null, OverQuota: not null };

    /// <summary>A new scheduler has heard of all drains and maintenance windows by this time. It is null before the first facts.</summary>
    public DateTimeOffset? InformedAt { get; private set; }

    public AddressOwners Owners => _facts.Owners;

    public static bool IsNear(Unavailability? window, DateTimeOffset now) =>
        window is not null && window.StartsAt <= now + MaintenanceNotice && !(window.EndsAt <= now);

    /// <summary>Returns true if anything has changed.</summary>
    public bool Observe(AgentFacts facts, bool watchesAll, DateTimeOffset now)
    {
        var expired = _scheduled.Where(pair => pair.Value < now).ToList();
        expired.ForEach(pair => _scheduled.Remove(pair.Key));
        var (before, isFirst) = (_facts, InformedAt is null);
        InformedAt ??= now + InverseOfferLifetime;
        (_facts, _byZone, _limited) = (facts with { Inspected = [] }, null, facts.Limited ?? _limited);

        // A list that merely comes and goes with the scheduler's needs is no reason to plan every service.
        var comparable = watchesAll ? before : before with { Agents = facts.Agents };
        return isFirst || expired.Count > 0 || !comparable.IsSameAs(facts);
    }

    public bool Observe(InverseOffer offer, DateTimeOffset now)
    {
        var (wasNear, isNear) = (_scheduled.Remove(offer.SlaveId.Value), IsNear(offer.Unavailability, now));
        if (isNear)
        {
            _scheduled[offer.SlaveId.Value] = now + InverseOfferLifetime;
        }

        return wasNear != isNear;
    }

    /// <inheritdoc cref="GpuHeadroom.Choose"/>
    public void KeepWhole(IEnumerable<SlaveInfo> agents, decimal percent) => _keptWhole = GpuHeadroom.Choose(agents, percent);

    public bool IsKeptWhole(string agent) => _keptWhole.Contains(agent);

    public bool IsGone(string agent) => _facts.Agents?.ContainsKey(agent) == false;

    public bool IsListed(string agent) => _facts.Agents?.ContainsKey(agent) == true;

    /// <summary>A schedule moves only the copies that can run elsewhere.</summary>
    public bool IsLeaving(string agent, string host, ServiceDefinition service) =>
        IsDrained(agent, host) || (service is { EveryAgent: false, Volumes.IsEmpty: true } && _scheduled.ContainsKey(agent));

    /// <summary>The agent's maintenance is near or under way.</summary>
    public bool IsScheduled(string agent) => _scheduled.ContainsKey(agent);

    public bool HasDrains => !_facts.Draining.IsEmpty;

    public bool HasSickMachines => !_facts.Sick.IsEmpty;

    public bool IsSick(string host) => HasSickMachines && _facts.Sick.Contains(host.ToLowerInvariant());

    public bool IsDrained(string agent, string host) =>
        !_facts.Draining.IsEmpty && (_facts.Draining.Contains(agent) || _facts.Draining.Contains(host.ToLowerInvariant()));

    /// <summary>True if what the copy frees is enough for its replacement, and would be offered again.</summary>
    public bool CanRestartInPlace(CopyState copy, ServiceDefinition target)
    {
        if (VolumeGrowth.IsNeeded(copy, target)) return false;

        var task = target.Task;
        return _facts.OverQuota is { } over && !_facts.Deactivated.Contains(copy.Task.AgentId) && task.Role == copy.Task.Role
            && (copy.HasVolumes || copy.Resources.Unreserved.Cpus == 0
                || !over.Any(role => role == task.Role || Reservation.IsBelow(task.Role, role)))
            && (copy.HasVolumes || (task.Constraints.All(SurelyFits) && !copy.Place.IsTooFarFor(task)))
            && copy.FreedFor(task).Flatten().Contains(TaskAmounts.Of(task, task.Ports.Select(port => port.HostPort)));

        // A new constraint that counts copies may allow only some of the places that are in use.
        bool SurelyFits(PlacementConstraint constraint) => Constraints.Fits(constraint, copy.Place, new Peers([]))
            && (copy.Definition.Task.Constraints.Contains(constraint)
                || constraint.Operator is ConstraintOperator.Is or ConstraintOperator.Like or ConstraintOperator.Unlike);
    }

    public bool IsDeactivated(string agent) => _facts.Deactivated.Contains(agent);

    public bool HasLimit(string role) => _limited.Any(other => other == role || Reservation.IsBelow(role, other));

    /// <summary>Enough of the agents that could take a copy if they had room, or null if the agents are not known.</summary>
    public Dictionary<string, AgentPlace>? Candidates(ServiceDefinition service)
    {
        // The zones take turns, so that a short list has them all.
        _byZone ??= (IsKnown ? _facts.Agents : null)?.Where(pair => pair.Value.Checkpoint && !IsDeactivated(pair.Key))
            .Select(pair => (pair.Key, pair.Value.Resources, Place: AgentPlace.Among(Owners, pair.Value)))
            .GroupBy(agent => Spread.ZoneOf(agent.Place)).SelectMany(zone => zone.Index()).OrderBy(one => one.Index)
            .Select(one => one.Item).ToList();
        var none = new Peers([]);
        var fitting = _byZone?.Where(agent => CouldHost(service, agent.Id, agent.Place, agent.Size, none));

        // GPU machines get a share only of work without GPUs that fits nowhere else.
        var plain = fitting?.Where(agent => !GpuPacking.HasGpus(agent.Size));
        return (service.Task.Gpus > 0 || plain?.Any() == true ? plain : fitting)
            ?.Take(SpareCandidates + Math.Min(service.Instances, _byZone!.Count)).ToDictionary(agent => agent.Id, agent => agent.Place);
    }

    /// <summary>The reachable agents that have this host name and port, and so may be the same agent under a new ID.</summary>
    public IEnumerable<string> At(string host, int? port) =>
        (_facts.Agents ?? Enumerable.Empty<KeyValuePair<string, SlaveInfo>>())
            .Where(pair => pair.Value.Hostname == host && pair.Value.Port == port).Select(pair => pair.Key);

    /// <summary>The agents that should have a copy, or null if the agents are not known yet.</summary>
    public HashSet<string>? Matching(ServiceDefinition service, IEnumerable<CopyState> copies)
    {
        if (_facts.Agents is null)
        {
            return null;
        }

        var used = copies.Select(copy => copy.Task.AgentId).ToHashSet();
        var peers = new Peers([]);
        HashSet<string> chosen = [];
        foreach (var (id, agent) in _facts.Agents.OrderBy(pair => !used.Contains(pair.Key)))
        {
            var place = AgentPlace.Among(Owners, agent);
            var isOpen = used.Contains(id) || (!_facts.Deactivated.Contains(id) && agent.Checkpoint);
            if (isOpen && CouldHost(service, id, place, agent.Resources, peers))
            {
                chosen.Add(id);
                peers.Add(place);
            }
        }

        return chosen;
    }

    /// <summary>Whether a copy could run on the agent if it were empty. Ports and disks are judged only when it offers.</summary>
    private bool CouldHost(ServiceDefinition service, string agent, AgentPlace place, Resources size, Peers peers)
    {
        var task = service.Task;
        return !IsLeaving(agent, place.Host, service)
            && !FitRule.CheckAmounts(task, size.AllocatableTo(task.Role)).Any()
            && !FitRule.CheckPlace(task, place, peers).Any();
    }
}
