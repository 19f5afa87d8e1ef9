using System.Globalization;
using MesosOrleans.Tests.Support;
using MesosOrleans.Wire;

namespace MesosOrleans.Tests.Architecture.Protobuf;

/// <summary>A field of a message or, without label and type, a value of an enum.</summary>
internal sealed record SchemaField(string Owner, string Name, int Number, string Label, string Type, string Default)
{
    public bool IsRequired => Label == "required";

    public bool IsRepeated => Label == "repeated";

    public override string ToString() => $"{Owner}.{Name}";
}

/// <summary>Mesos's own protobuf schema for one dialect, from the tables beside this file.</summary>
internal sealed class Schema(Dialect dialect)
{
    private readonly ILookup<string, SchemaField> _members =
        (dialect == Dialect.V1 ? Load("v1") : Unversioned()).ToLookup(row => row.Owner);

    public Dialect Dialect => dialect;

    public IEnumerable<SchemaField> this[string type] => _members[type];

    public bool IsEnum(string type) => this[type].FirstOrDefault()?.Label == "";

    public bool IsMessage(string type) => type.Any(char.IsUpper) && !IsEnum(type);

    public override string ToString() => $"{dialect}";

    /// <summary>Whether two names are equal apart from case, underscores, and "agent" for "slave".</summary>
    public static bool SameName(string left, string right) => Normalize(left) == Normalize(right);

    private static string Normalize(string name) => name.Replace("_", "").ToUpperInvariant().Replace("SLAVE", "AGENT");

    /// <summary>The schema of 0.19, plus what later versions added under numbers that were free.</summary>
    private static IEnumerable<SchemaField> Unversioned()
    {
        var later = Load("v1").Select(row => row with { Owner = OldName(row.Owner), Type = OldName(row.Type) });
        return Load("libprocess").Concat(Load("v0")).Concat(later).DistinctBy(row => (row.Owner, row.Number));
    }

    private static string OldName(string type) => type.Replace("Agent", "Slave").Replace("HealthCheck.HTTPCheckInfo", "HealthCheck.HTTP");

    private static IEnumerable<SchemaField> Load(string table) =>
        from line in File.ReadLines(Path.Combine(Repository.Root, $"tests/Architecture/Protobuf/{table}.tsv"))
        where !line.StartsWith('#')
        let cells = $"{line}\t\t\t".Split('\t')
        select new SchemaField(cells[0], cells[1], int.Parse(cells[2], CultureInfo.InvariantCulture), cells[3], cells[4], cells[5]);
}
