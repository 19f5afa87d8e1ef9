using MesosOrleans.Protocol;
using MesosOrleans.Values;

namespace MesosOrleans.AgentHost.Teams;

/// <summary>Says which ports of the machine are closed to a team. Not safe for several threads.</summary>
/// <param name="ofAgent">Those that the agent offers, or listens on with its router.</param>
/// <param name="folder">Keeps the last grants for the next agent.</param>
internal sealed class TeamPorts(Ranges ofAgent, string folder)
{
    private const string OfAllRoles = "all";

    private readonly Dictionary<string, (string Text, Ranges Ports)> _grants = [];

    /// <summary>The router's. An operator can publish without a grant.</summary>
    public Ranges Published { get; set; } = Ranges.Empty;

    public static Ranges RangesOf(IEnumerable<int> ports) =>
        Ranges.Of([.. ports.Distinct().Select(port => new ValueRange((ulong)port, (ulong)port))]);

    /// <summary>Returns whether this changes the ports of the other teams.</summary>
    public bool Learn(string team, TeamTerms terms)
    {
        Keep(team, terms.OwnPorts);
        return Keep(OfAllRoles, terms.GrantedPorts);
    }

    /// <param name="team">The name of its cgroup.</param>
    /// <param name="held">The resources of its containers.</param>
    public Ranges ClosedTo(string team, IEnumerable<Resources> held)
    {
        var granted = Find(OfAllRoles).Ports + Published - Find(team).Ports;
        return held.Select(resources => resources.RangesOf("ports")).OfType<Ranges>().Aggregate(ofAgent + granted, (all, own) => all - own);
    }

    private bool Keep(string name, string text)
    {
        if (Find(name).Text == text) return false;

        _grants[name] = Parse(text);
        TeamDirectory.Save(PathOf(name), text);
        return true;
    }

    private (string Text, Ranges Ports) Find(string name)
    {
        if (_grants.TryGetValue(name, out var known)) return known;

        return _grants[name] = Parse(File.Exists(PathOf(name)) ? File.ReadAllText(PathOf(name)) : Ranges.Empty.ToString());
    }

    private static (string Text, Ranges Ports) Parse(string text) =>
        (text, Ranges.TryParse(text, out var ports, out _) ? ports : Ranges.Empty);

    private string PathOf(string name) => Path.Combine(folder, name + ".ports");
}
