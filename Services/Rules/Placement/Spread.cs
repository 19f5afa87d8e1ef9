namespace MesosOrleans.Services;

/// <summary>Counts the copies of a demand in each zone, on each machine and on each agent. The lowest rank gets the next copy.</summary>
internal sealed class Spread
{
    private readonly Domain _all = new();
    private readonly Dictionary<string, Domain[]> _paths = [];

    public Spread(LaunchDemand demand, AgentDirectory agents)
    {
        // A volume keeps its place while its copy is down.
        foreach (var copy in demand.Service.Copies.Where(copy => copy.HasVolumes
            ? !copy.Record.IsWiped
            : copy is { IsLive: true, Record.UnreachableSince: null } && copy.Task.ConfigVersion == demand.Definition.ConfigVersion
                && !agents.IsLeaving(copy.Task.AgentId, copy.Task.Host, demand.Definition)))
        {
            Add(copy.Task.AgentId, copy.Place);
        }
    }

    public static string ZoneOf(AgentPlace place) => place.ValueOf("@zone") ?? "";

    public (int Zone, int Host, int Agent) RankOf(string agent, AgentPlace place) =>
        _all.Copies > 0 && PathOf(agent, place) is [var zone, var host, var own] ? (zone.Copies, host.Copies, own.Copies) : default;

    public void Add(string agent, AgentPlace place) => Array.ForEach([_all, .. PathOf(agent, place)], domain => domain.Copies++);

    /// <summary>Counts the agent in (1) or out (-1) of those that should get their share.</summary>
    public void Expect(string agent, AgentPlace place, int change) =>
        Array.ForEach(PathOf(agent, place), domain => domain.ExpectedAgents += change);

    /// <summary>
    /// True if the agent can take one of the waiting copies, and the rest can still even out the expected agents. In a round robin,
    /// about <paramref name="ahead"/> of the rest would come before it.
    /// </summary>
    public bool IsWithinShare(string agent, AgentPlace place, int waiting, out int ahead)
    {
        (var parent, ahead) = (_all, 0);
        foreach (var domain in PathOf(agent, place).TakeWhile(domain => domain.Copies > 0))
        {
            var others = parent.Parts.Values.Where(other => other != domain && other.ExpectedAgents > 0).CountBy(other => other.Copies)
                .ToList();
            if (Shortfall(domain.Copies) >= waiting)
            {
                return false;
            }

            ahead += (int)Shortfall(domain.Copies);

            // A binary search finds how many copies this domain is sure to get. Its parts share those.
            var (low, high) = (1, waiting);
            while (low < high)
            {
                var middle = high - ((high - low) / 2);
                (low, high) = middle + Shortfall((long)domain.Copies + middle) <= waiting ? (middle, high) : (low, middle - 1);
            }

            (parent, waiting) = (domain, low);

            long Shortfall(long level) => others.Sum(alike => Math.Max(0, level - alike.Key) * alike.Value);
        }

        return true;
    }

    private Domain[] PathOf(string agent, AgentPlace place)
    {
        if (_paths.TryGetValue(agent, out var known))
        {
            return known;
        }

        var zone = _all.Part(ZoneOf(place));
        var host = zone.Part(place.Host);
        return _paths[agent] = [zone, host, host.Part(agent)];
    }

    /// <summary>A fault domain: the cluster, a zone, a machine or an agent.</summary>
    private sealed class Domain
    {
        public int Copies { get; set; }

        public int ExpectedAgents { get; set; }

        public Dictionary<string, Domain> Parts => field ??= [];

        public Domain Part(string name) => Parts.TryGetValue(name, out var part) ? part : Parts[name] = new();
    }
}
