using System.Globalization;
using System.Text.Json.Nodes;
using MesosOrleans.Tests.Support;

namespace MesosOrleans.Tests.Unit.Wire;

/// <summary>One row of <c>task-fields.tsv</c>.</summary>
internal sealed record SchemaField(string Message, string Name, int Number, string Label, string Type, string Class, string Context)
{
    public bool IsReported => Class is "refused" or "warned";
}

/// <summary>Builds tasks in JSON and protobuf from <c>task-fields.tsv</c>, without the product's codecs.</summary>
internal static class TaskSchema
{
    public static readonly ILookup<string, SchemaField> Messages = File
        .ReadLines(Path.Combine(Repository.Root, "tests/Unit/Wire/task-fields.tsv"))
        .Where(line => line[0] != '#').Select(line => line.Split('\t'))
        .Select(row => new SchemaField(
            row[0], row[1], int.Parse(row[2], CultureInfo.InvariantCulture), row[3], row[4], row[5], row.ElementAtOrDefault(6) ?? "{}"))
        .ToLookup(row => row.Message);

    /// <summary>One path to each field: the shortest among those through the fewest refused or ignored fields.</summary>
    public static IEnumerable<SchemaField[]> Paths() => PathsFrom("TaskInfo")
        .OrderBy(path => path.Count(step => step.IsReported)).ThenBy(path => path.Length).DistinctBy(path => path[^1]);

    /// <summary>The smallest task that sets the last field of the path.</summary>
    public static JsonNode TaskWith(SchemaField[] path)
    {
        var task = SampleOf("TaskInfo");
        var node = task;
        foreach (var step in path)
        {
            foreach (var (name, value) in JsonNode.Parse(step.Context)!.AsObject()) node[name] = value?.DeepClone();
            node[step.Name] ??= SampleOf(step);
            node = ValueAt(node, [step])!;
        }

        return task;
    }

    public static JsonNode? ValueAt(JsonNode? root, SchemaField[] path) =>
        path.Aggregate(root, (node, step) => step.Label == "repeated" ? node?[step.Name]?[0] : node?[step.Name]);

    public static byte[] Protobuf(string message, JsonNode node) =>
    [
        .. Messages[message].Where(row => node[row.Name] is not null).SelectMany(row => Encode(row, ValueAt(node, [row])!)),
    ];

    private static IEnumerable<SchemaField[]> PathsFrom(string message) => Messages[message]
        .SelectMany(row => PathsFrom(row.Type).Prepend([]).Select(rest => (SchemaField[])[row, .. rest]));

    private static JsonNode SampleOf(SchemaField row) => row.Label == "repeated" ? new JsonArray(SampleOf(row.Type)) : SampleOf(row.Type);

    private static JsonNode SampleOf(string type) => type switch
    {
        "string" => JsonValue.Create("x"),
        "bytes" => JsonValue.Create("eA=="),
        "bool" => JsonValue.Create(true),
        "double" or "uint32" or "uint64" or "int64" => JsonValue.Create(700),
        _ when type.Split('=') is [var first, _, ..] => JsonValue.Create(first),
        _ => new JsonObject(Messages[type].Where(row => row.Label == "required" || Messages[type].Count() == 1)
            .Select(row => KeyValuePair.Create(row.Name, (JsonNode?)SampleOf(row)))),
    };

    private static byte[] Encode(SchemaField row, JsonNode value) => row.Type switch
    {
        "string" => Bytes.Text(row.Number, (string)value!),
        "bytes" => Bytes.Message(row.Number, Convert.FromBase64String((string)value!)),
        "bool" => Bytes.Varint(row.Number, (bool)value ? 1UL : 0UL),
        "double" => Bytes.Double(row.Number, (int)value),
        "uint32" or "uint64" or "int64" => Bytes.Varint(row.Number, (ulong)(int)value),
        "map" => Bytes.Message(row.Number, Bytes.Text(1, "cpus"), Bytes.Message(2, Protobuf("Value.Scalar", value["cpus"]!))),
        "secret map" => Bytes.Message(row.Number, Bytes.Text(1, "k"), Bytes.Message(2, Protobuf("Secret", value["k"]!))),
        "text map" => Bytes.Message(row.Number, Bytes.Text(1, "k"), Bytes.Text(2, (string)value["k"]!)),
        _ when value is JsonObject => Bytes.Message(row.Number, Protobuf(row.Type, value)),
        _ => Bytes.Varint(row.Number, ulong.Parse(
            row.Type.Split(' ', '=').SkipWhile(word => word != (string)value!).ElementAt(1), CultureInfo.InvariantCulture)),
    };
}
