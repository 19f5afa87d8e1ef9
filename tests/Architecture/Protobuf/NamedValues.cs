using CsCheck;

namespace MesosOrleans.Tests.Architecture.Protobuf;

/// <summary>Resources and attributes. The product validates and sums them while it reads, so they are compared by their text.</summary>
internal static class NamedValues
{
    /// <summary>Valid lists of the message Resource or Attribute.</summary>
    public static Gen<object[]> Generate(Schema schema, string type)
    {
        return Gen.Select(Gen.Int[0, 2], Gen.Int[1, 1_000_000]).Array[0, 3]
            .Select(entries => entries.Select((entry, index) => (object)Entry($"name{index}", entry.Item1, entry.Item2)).ToArray());

        DynamicMessage Entry(string name, int shape, int number)
        {
            var (kind, value) = shape switch
            {
                0 => ("scalar", Make("Value.Scalar", ("value", number / 1000.0))),
                1 => ("ranges", Make("Value.Ranges", ("range", Make("Value.Range", ("begin", 1ul), ("end", (ulong)number))))),
                _ when type == "Resource" => ("set", Make("Value.Set", ("item", "a"), ("item", $"b{number}"))),
                _ => ("text", Make("Value.Text", ("value", $"text{number}"))),
            };
            (string, object)[] role = type == "Resource" && number % 2 == 0 ? [("role", "ads")] : [];
            return Make(type, [("name", name), ("type", Member("Value.Type", kind.ToUpperInvariant())), (kind, value), .. role]);
        }

        DynamicMessage Make(string owner, params (string Name, object Value)[] fields) =>
            new(fields.Select(field => (Member(owner, field.Name), field.Value)));

        SchemaField Member(string owner, string name) => schema[owner].Single(row => row.Name == name);
    }

    /// <summary>The entries as the flags --resources and --attributes take them.</summary>
    public static string Text(object[] entries) => string.Join(';', entries.Cast<DynamicMessage>().Select(entry =>
    {
        var kind = ((SchemaField)entry["type"].Single()).Name.ToLowerInvariant();
        var value = (DynamicMessage)entry[kind].Single();
        var text = kind switch
        {
            "ranges" => $"[{string.Join(',', value["range"].Cast<DynamicMessage>().Select(one => $"{one["begin"][0]}-{one["end"][0]}"))}]",
            "set" => $"{{{string.Join(',', value["item"])}}}",
            _ => $"{value["value"].Single()}",
        };
        return $"{entry["name"].Single()}{(entry["role"] is [var role] ? $"({role})" : "")}:{text}";
    }));
}
