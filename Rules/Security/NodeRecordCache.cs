namespace MesosOrleans.Security;

/// <summary>
/// The record of one link's node, so that a check-in which changes nothing needs no read of the registry. Only the node's own
/// check-ins change that record. Its deletion changes the access records too, so their revision says whether the copy still counts.
/// </summary>
internal sealed class NodeRecordCache
{
    private volatile Entry? _entry;

    public StoredNode? Find(string node, AccessState access) =>
        _entry is { } entry && entry.Node.Id == node && entry.Revision == access.Revision ? entry.Node : null;

    public void Keep(StoredNode node, AccessState access) => _entry = new(node, access.Revision);

    private sealed record Entry(StoredNode Node, long Revision);
}
