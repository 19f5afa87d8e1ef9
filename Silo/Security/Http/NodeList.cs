using MesosOrleans.Allocation;
using MesosOrleans.Api;
using MesosOrleans.Authentication;
using MesosOrleans.Machines;
using MesosOrleans.Protocol;
using MesosOrleans.Security;
using MesosOrleans.Slaves;

namespace MesosOrleans.Silo.Security.Http;

/// <summary>The nodes that the access records and the registry know.</summary>
internal sealed class NodeList(AccessView view, IReadOnlyDictionary<string, StoredNode> stored, ILookup<string, SlaveInfo> agents)
{
    public const string Removed = "removed";

    public IReadOnlyDictionary<string, StoredNode> Stored => stored;

    public NodeAnswer[] All =>
    [
        .. view.State.Silos.Select(silo => new NodeAnswer(silo.Address, JoinToken.Silo, silo.Names, null)),
        .. stored.Values.Where(node => !view.IsRemoved(node.Id) || agents.Contains(node.Id)).Select(Describe),
        // A restored backup can lack the record of an agent that has registered.
        .. agents.ExceptBy(stored.Keys, one => one.Key)
            .Select(one => new NodeAnswer(one.Key, KindOf(one.Key), [one.First().Hostname], null)),
    ];

    /// <summary>The names of the sick machines.</summary>
    public static HashSet<string> SickIn(MachinesView machines) =>
        machines.Machines.Where(machine => machine.IsSick()).Select(machine => machine.Name).ToHashSet(StringComparer.OrdinalIgnoreCase);

    public static NodeAnswer WithAgents(
        NodeAnswer node, IReadOnlyCollection<SlaveView> shown, AllocationOrders orders, HashSet<string> sick)
    {
        var newest = shown.MaxBy(agent => agent.HeardAt);
        return node with
        {
            State = NodeLife.StateOf(shown, orders, sick.Contains),
            LastContact = NodeLife.LastContact(shown),
            Version = newest?.Version,
            ClockOffsetSeconds = Seconds(newest?.ClockOffset),
        };
    }

    /// <param name="node">A silo.</param>
    /// <param name="isMember">Whether the cluster counts it as alive.</param>
    /// <param name="presence">What it last said, if anything.</param>
    public static NodeAnswer WithPresence(NodeAnswer node, bool isMember, SiloPresence? presence) => node with
    {
        State = isMember ? NodeLife.Active : NodeLife.Absent,
        LastContact = presence?.SentAt - presence?.ClockOffset,
        Version = presence?.Version,
        ClockOffsetSeconds = Seconds(presence?.ClockOffset),
    };

    public SlaveInfo[] AgentsOf(NodeAnswer node) => [.. agents[node.Id]];

    public StoredToken? TokenOf(NodeAnswer node) =>
        view.State.Tokens.FirstOrDefault(token => token.Id == stored.GetValueOrDefault(node.Id)?.Token);

    private static double? Seconds(TimeSpan? offset) => offset is { } known ? Math.Round(known.TotalSeconds, 3) : null;

    private NodeAnswer Describe(StoredNode node) =>
        new(node.Id, KindOf(node.Id), node.Names, node.Expires) { RetireAfterSeconds = node.RetireAfter?.TotalSeconds };

    private string KindOf(string node) => view.IsRemoved(node) ? Removed : JoinToken.Agent;
}
