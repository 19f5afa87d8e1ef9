using MesosOrleans.Connection;

namespace MesosOrleans.Announcement;

/// <summary>
/// What one silo does with the nodes in ZooKeeper. A new leading node makes every driver register again, and Marathon restart. So a node is
/// persistent and belongs to an address, and each silo at that address holds it with an ephemeral child.
/// </summary>
/// <param name="Own">The nodes that this silo holds; empty if it must create them.</param>
/// <param name="Stale">The nodes to delete.</param>
internal sealed record AnnouncementPlan(IReadOnlyList<MasterNode> Own, IReadOnlyList<MasterNode> Stale)
{
    /// <summary>Old clients exit if the leading node is JSON, so the protobuf node comes first.</summary>
    public static string[] LabelsOf(string format) => format switch
    {
        "json" => [MasterNode.JsonLabel],
        "protobuf" => [MasterNode.ProtobufLabel],
        _ => [MasterNode.ProtobufLabel, MasterNode.JsonLabel],
    };

    /// <summary>Decides from the nodes in their order, the silo's address and labels, and the addresses of the cluster's silos.</summary>
    public static AnnouncementPlan Of(IReadOnlyList<MasterNode> nodes, string address, string[] labels, IReadOnlyList<string> members)
    {
        var ours = nodes.Where(node => !node.IsEphemeral && node.Address is not null).ToList();
        var own = new List<MasterNode>();
        foreach (var node in ours.Where(node => node.Address == address))
        {
            if (own.Count < labels.Length && node.Label == labels[own.Count])
            {
                own.Add(node);
            }
        }

        // A member without a holder has only lost its ZooKeeper session, and its address still works.
        var stale = ours.Except(own).Where(node => node.Holders.Count == 0 && (node.Address == address || !members.Contains(node.Address)));
        return own.Count < labels.Length ? new([], []) : new(own, [.. stale]);
    }
}
