namespace MesosOrleans.Security;

/// <summary>Decides what the removal of an agent's node must take with it.</summary>
internal static class NodeRemoval
{
    /// <summary>
    /// A machine that knows its token could join again under a new key. That is no concern if the node has stopped, and another one has
    /// joined with the same token under all of its names: the machine was reinstalled, and is a member anyway.
    /// </summary>
    /// <param name="node">The node to remove.</param>
    /// <param name="holderOf">Gives the node that claimed a name last.</param>
    /// <param name="mayBeConnected">Whether one of its agents is connected, or that is unknown.</param>
    public static bool MustRevokeToken(StoredNode node, Func<string, StoredNode?> holderOf, bool mayBeConnected) =>
        mayBeConnected || !node.Names.All(name => holderOf(name) is { } holder && holder.Id != node.Id && holder.Token == node.Token);
}
