namespace MesosOrleans.Security;

/// <summary>
/// Times the absences of ephemeral nodes. Only time that one silo has itself watched counts, on its monotonic clock. So neither an outage
/// of the masters nor a step of a clock retires a machine (invariant 8).
/// </summary>
internal sealed class EphemeralNodes
{
    private Dictionary<string, TimeSpan> _absentSince = [];

    /// <summary>The silo could not watch for a while.</summary>
    public void Reset() => _absentSince.Clear();

    /// <summary>Returns the nodes that have been absent for as long as they may be.</summary>
    /// <param name="nodes">All nodes.</param>
    /// <param name="present">The nodes with a connected agent.</param>
    /// <param name="now">The monotonic time.</param>
    public List<StoredNode> Observe(IEnumerable<StoredNode> nodes, IReadOnlySet<string> present, TimeSpan now)
    {
        // If no agent answers, it may be the silos that are cut off.
        var absent = nodes.Where(node => present.Count > 0 && node.RetireAfter is not null && !present.Contains(node.Id)).ToList();
        _absentSince = absent.ToDictionary(node => node.Id, node => _absentSince.GetValueOrDefault(node.Id, now));
        return absent.FindAll(node => now - _absentSince[node.Id] >= node.RetireAfter);
    }
}
