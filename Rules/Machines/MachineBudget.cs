namespace MesosOrleans.Machines;

/// <summary>Counts the machines that are out, overall and by attribute, during one round.</summary>
internal sealed class MachineBudget(MachineTable table, MachineSettings settings)
{
    private const int NamesShown = 3;

    private readonly SortedSet<string> _out = new(
        table.Outages.Where(record => record.Outage!.IsOut).Select(record => record.Name).Concat(table.Survey.OtherwiseOut),
        StringComparer.Ordinal);

    private readonly Dictionary<string, ILookup<string?, string>> _byAttribute = [];
    private readonly Dictionary<(string Attribute, string? Value), string?> _obstacles = [];

    public int Limit { get; } = settings.MaxOut.Of(table.Fleet.Count());

    public IReadOnlySet<string> Out => _out;

    /// <summary>Why the machine cannot go out now, or null if it can.</summary>
    public string? Obstacle(string machine) => _out.Contains(machine) ? null
        : _out.Count >= Limit ? $"waiting for the budget: --max_machines_out allows {Limit}, and {List(_out)} out"
        : settings.MaxOutPer.Keys.Order(StringComparer.Ordinal).Select(attribute => Obstacle(attribute, ValueOf(machine, attribute)))
            .FirstOrDefault(obstacle => obstacle is not null);

    public void Take(string machine)
    {
        _out.Add(machine);
        _obstacles.Clear();
    }

    private static string List(IReadOnlyCollection<string> names) => string.Join(", ", names.Take(NamesShown))
        + (names.Count > NamesShown ? $" and {names.Count - NamesShown} more are" : names.Count > 1 ? " are" : " is");

    // Machines without the attribute form one group, so a misspelt attribute tightens the limit and shows in the message.
    private string? Obstacle(string attribute, string? value)
    {
        if (_obstacles.TryGetValue((attribute, value), out var known))
        {
            return known;
        }

        if (!_byAttribute.TryGetValue(attribute, out var groups))
        {
            _byAttribute[attribute] = groups = table.Fleet.ToLookup(machine => ValueOf(machine, attribute));
        }

        var limit = settings.MaxOutPer[attribute].Of(groups[value].Count());
        var taken = groups[value].Where(_out.Contains).ToList();
        var group = value is null ? $"without the attribute {attribute}" : $"with {attribute}:{value}";
        return _obstacles[(attribute, value)] =
            taken.Count < limit ? null : $"waiting for the budget: --max_machines_out_per allows {limit} {group}, and {List(taken)} out";
    }

    private string? ValueOf(string machine, string attribute) => table.AttributesOf(machine).Find(attribute)?.ValueText;
}
