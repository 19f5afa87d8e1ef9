namespace MesosOrleans.Router.Names;

/// <summary>The records of the domain <c>mesos</c>, by name and by the row that they came from.</summary>
/// <param name="isDead">Tells whether the machine with this address has stopped answering.</param>
internal sealed class DnsZone(Func<string, bool>? isDead = null)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, string[]> _namesOfRow = [];
    private readonly Dictionary<string, Dictionary<string, NameRecord[]>> _names = [];

    /// <summary>Until the first table has come, a missing name proves nothing.</summary>
    public bool IsLoaded { get; private set; }

    public void Set(string key, RouteEntry? entry)
    {
        var records = (entry is null ? [] : MesosNames.Of(entry)).ToLookup(record => record.Name);

        // NXDOMAIN for a parent would tell resolvers that nothing exists below it (RFC 8020).
        var names = records.SelectMany(group => WithParents(group.Key)).Distinct().ToArray();
        lock (_gate)
        {
            foreach (var name in _namesOfRow.Remove(key, out var former) ? former : [])
            {
                if (_names[name].Remove(key) && _names[name].Count == 0) _names.Remove(name);
            }

            foreach (var name in names) (_names.GetValueOrDefault(name) ?? (_names[name] = []))[key] = [.. records[name]];
            if (entry is not null) _namesOfRow[key] = names;
            IsLoaded = _namesOfRow.ContainsKey(RouteEntry.ClusterKey);
        }
    }

    /// <summary>Leaves out the records of dead machines, unless that leaves none: the fault may be this machine's own.</summary>
    public NameRecord[]? FindAlive(string name)
    {
        var all = Find(name);
        if (all is null || isDead is null) return all;

        var alive = Array.FindAll(all, record => record.Machine is null || !isDead(record.Machine));
        return Array.Exists(alive, record => record.Address is not null || record.Target is not null) ? alive : all;
    }

    /// <summary>Returns null if the name does not exist.</summary>
    public NameRecord[]? Find(string name)
    {
        lock (_gate)
        {
            if (!_names.TryGetValue(name, out var rows)) return null;
            var best = rows.Values.SelectMany(records => records).Min(record => (NameRank?)record.Rank);
            if (best > NameRank.Service && IsCopyOrPortOfService(name)) return [];
            var claims = rows.Where(row => row.Value.Any(record => record.Rank == best)).ToList();

            // A name that fits two services equally well must not send one's clients to the other.
            return claims.Count(row => RouteEntry.IsService(row.Key)) > 1
                ? []
                : [.. claims.SelectMany(row => row.Value).Where(record => record.Rank == best).Distinct()];
        }
    }

    /// <summary>The name of a copy or a port belongs to its service, also while no copy is ready.</summary>
    private bool IsCopyOrPortOfService(string name) => name.Split('.', 2) is [var first, var parent]
        && (first.StartsWith('_') || first.All(char.IsAsciiDigit))
        && _names[parent].Values.Any(records => records.Any(record => record.Rank == NameRank.Service));

    private static IEnumerable<string> WithParents(string name)
    {
        yield return name;
        while (name.IndexOf('.') is > 0 and var dot) yield return name = name[(dot + 1)..];
    }
}
