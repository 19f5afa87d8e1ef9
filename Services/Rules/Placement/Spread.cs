namespace MesosOrleans.Services;

/// <summary>Counts the copies of a demand in each zone, on each machine and on each agent. The lowest rank gets the next copy.</summary>
internal sealed class Spread
{
    private readonly Dictionary<string, int> _zones = [], _hosts = [], _agents = [];

    public Spread(LaunchDemand demand)
    {
        // A volume keeps its place while its copy is down.
        foreach (var copy in demand.Service.Copies.Where(copy => copy.HasVolumes
            ? !copy.Record.IsWiped
            : copy is { IsLive: true, Record.UnreachableSince: null } && copy.Task.ConfigVersion == demand.Definition.ConfigVersion))
        {
            Add(copy.Task.AgentId, copy.Place);
        }
    }

    public (int Zone, int Host, int Agent) RankOf(string agent, AgentPlace place) => _agents.Count == 0
        ? default
        : (_zones.GetValueOrDefault(ZoneOf(place)), _hosts.GetValueOrDefault(place.Host), _agents.GetValueOrDefault(agent));

    public void Add(string agent, AgentPlace place)
    {
        var (zone, host, own) = RankOf(agent, place);
        (_zones[ZoneOf(place)], _hosts[place.Host], _agents[agent]) = (zone + 1, host + 1, own + 1);
    }

    private static string ZoneOf(AgentPlace place) => place.ValueOf("@zone") ?? "";
}
