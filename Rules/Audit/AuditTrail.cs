namespace MesosOrleans.Audit;

/// <summary>
/// The stored entries. A full trail drops the oldest entry of whoever has the most, so a flood of requests cannot erase what others have
/// done (invariant 12).
/// </summary>
internal sealed class AuditTrail
{
    private readonly Dictionary<string, Queue<AuditEntry>> _byAccount = [];
    private readonly HashSet<Guid> _ids = [];

    public AuditTrail(IEnumerable<AuditEntry> stored)
    {
        foreach (var entry in stored.OrderBy(entry => entry.Number)) Keep(entry);
    }

    public long LastNumber { get; private set; }

    /// <summary>Returns the entries to store, with their numbers, and the stored ones to delete.</summary>
    public (List<AuditEntry> Added, List<AuditEntry> Dropped) Append(IEnumerable<AuditEntry> entries, int capacity)
    {
        List<AuditEntry> added = [], dropped = [];
        foreach (var entry in entries.Where(entry => !_ids.Contains(entry.Id)))
        {
            added.Add(entry with { Number = LastNumber + 1 });
            Keep(added[^1]);
        }

        while (_ids.Count > capacity)
        {
            var oldest = DropOne();
            if (!added.Remove(oldest)) dropped.Add(oldest);
        }

        return (added, dropped);
    }

    /// <summary>The last entries that match, oldest first.</summary>
    public AuditEntry[] Read(string? principal, DateTimeOffset? since, int limit)
    {
        var all = _byAccount.Values.SelectMany(entries => entries);
        var matching = all.Where(entry => (principal is null || entry.Principal == principal) && (since is null || entry.At >= since));
        return [.. matching.OrderBy(entry => entry.Number).TakeLast(limit)];
    }

    private void Keep(AuditEntry entry)
    {
        var account = entry.Owner();
        _byAccount.TryAdd(account, []);
        _byAccount[account].Enqueue(entry);
        _ids.Add(entry.Id);
        LastNumber = entry.Number;
    }

    private AuditEntry DropOne()
    {
        var (account, entries) = _byAccount.MaxBy(one => (one.Value.Count, -one.Value.Peek().Number));
        var oldest = entries.Dequeue();
        _ids.Remove(oldest.Id);
        if (entries.Count == 0) _byAccount.Remove(account);
        return oldest;
    }
}
