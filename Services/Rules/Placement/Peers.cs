namespace MesosOrleans.Services;

/// <summary>
/// The agents of the copies that count for constraints, one entry for each copy. It counts a field's values once, so that thousands of
/// copies are not walked for each of thousands of agents. It reads <paramref name="placed"/> only if a constraint asks.
/// </summary>
internal sealed class Peers(IEnumerable<AgentPlace> placed)
{
    private readonly List<AgentPlace> _added = [];
    private readonly Dictionary<string, OrderedDictionary<string, int>> _counts = [];

    public void Add(AgentPlace place)
    {
        _added.Add(place);
        foreach (var (field, counts) in _counts)
        {
            Count(place, field, counts);
        }
    }

    /// <summary>How many peers have each value of the field. The first peer's value comes first.</summary>
    public IReadOnlyDictionary<string, int> CountBy(string field)
    {
        if (_counts.TryGetValue(field, out var known))
        {
            return known;
        }

        var counts = new OrderedDictionary<string, int>();
        foreach (var place in placed.Concat(_added))
        {
            Count(place, field, counts);
        }

        _counts[field] = counts;
        return counts;
    }

    /// <summary>How many peers have the same value of the field as this agent.</summary>
    public int CountAlike(AgentPlace place, string field) =>
        place.ValueOf(field) is { } value ? CountBy(field).GetValueOrDefault(value) : 0;

    private static void Count(AgentPlace place, string field, OrderedDictionary<string, int> counts)
    {
        if (place.ValueOf(field) is { } value)
        {
            counts[value] = counts.GetValueOrDefault(value) + 1;
        }
    }
}
