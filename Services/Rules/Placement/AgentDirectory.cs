using MesosOrleans.Protocol;

namespace MesosOrleans.Services;

/// <summary>Knows which agents copies must leave, and which agents a service on every agent needs.</summary>
internal sealed class AgentDirectory
{
    private static readonly TimeSpan MaintenanceNotice = TimeSpan.FromMinutes(5);

    /// <summary>Inverse offers repeat while an agent is scheduled, and nothing says that it no longer is.</summary>
    private static readonly TimeSpan InverseOfferLifetime = TimeSpan.FromSeconds(20);

    private readonly Dictionary<string, DateTimeOffset> _scheduled = [];
    private AgentFacts _facts = new([], [], null);

    public static bool IsNear(Unavailability? window, DateTimeOffset now) =>
        window is not null && window.StartsAt <= now + MaintenanceNotice && !(window.EndsAt <= now);

    /// <summary>Returns true if anything has changed.</summary>
    public bool Observe(AgentFacts facts, DateTimeOffset now)
    {
        var expired = _scheduled.Where(pair => pair.Value < now).ToList();
        expired.ForEach(pair => _scheduled.Remove(pair.Key));
        (var before, _facts) = (_facts, facts);
        return expired.Count > 0 || !before.IsSameAs(facts);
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

    public bool IsListed(string agent) => _facts.Agents?.ContainsKey(agent) == true;

    /// <summary>A schedule moves only the copies that can run elsewhere.</summary>
    public bool IsLeaving(string agent, string host, ServiceDefinition service) =>
        (!_facts.Draining.IsEmpty && (_facts.Draining.Contains(agent) || _facts.Draining.Contains(host.ToLowerInvariant())))
        || (service is { EveryAgent: false, Volumes.IsEmpty: true } && _scheduled.ContainsKey(agent));

    /// <summary>The agents that should have a copy, or null if the agents are not known yet.</summary>
    public HashSet<string>? Matching(ServiceDefinition service, IEnumerable<CopyState> copies)
    {
        if (_facts.Agents is null)
        {
            return null;
        }

        var (task, used) = (service.Task, copies.Select(copy => copy.Task.AgentId).ToHashSet());
        Dictionary<string, AgentPlace> chosen = [];
        foreach (var (id, agent) in _facts.Agents.OrderBy(pair => !used.Contains(pair.Key)))
        {
            var place = new AgentPlace(agent.Hostname, agent.Attributes);
            if (!IsLeaving(id, agent.Hostname, service)
                && (used.Contains(id) || (!_facts.Deactivated.Contains(id) && agent.Checkpoint))
                && OfferMatcher.Shortage(task, agent.Resources.AllocatableTo(task.Role)) is null
                && task.Constraints.All(constraint => Constraints.Fits(constraint, place, chosen.Values)))
            {
                chosen[id] = place;
            }
        }

        return [.. chosen.Keys];
    }
}
