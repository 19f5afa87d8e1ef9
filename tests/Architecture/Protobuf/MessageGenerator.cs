using CsCheck;
using Google.Protobuf;
using MesosOrleans.Values;

namespace MesosOrleans.Tests.Architecture.Protobuf;

/// <summary>
/// Generates messages from the schema, in any field order and with the fields that our records lack. The C# type only narrows values
/// that the product validates: UUIDs, enums, resources and attributes.
/// </summary>
internal sealed class MessageGenerator(Schema schema)
{
    private static readonly Gen<string> Text =
        Gen.OneOf("a", "\0", "é", "☃", "😀", new string('x', 126)).Array[0, 4].Select(parts => string.Concat(parts));

    private readonly Dictionary<(string, Type?, int), Gen<DynamicMessage>> _cache = [];

    /// <summary>Optional messages nest at most <paramref name="depth"/> levels deep.</summary>
    public Gen<DynamicMessage> Message(string type, Type? record, int depth)
    {
        if (_cache.TryGetValue((type, record, depth), out var known))
            return known;

        var bindings = record is null ? [] : Binding.Of(schema, record, type);
        var fields = Gen.Const(Array.Empty<(SchemaField, object)>());
        foreach (var field in schema[type])
        {
            var values = Values(field, bindings.SingleOrDefault(binding => binding.Field == field), depth);
            fields = Gen.Select(fields, values, Gen.Bool, (others, items, first) =>
            {
                var added = items.Select(item => (field, item));
                return (first ? added.Concat(others) : others.Concat(added)).ToArray();
            });
        }

        return _cache[(type, record, depth)] = fields.Select(all => new DynamicMessage(all));
    }

    private static Gen<object> Box<T>(Gen<T> values, params T[] edges) where T : notnull =>
        (edges.Length == 0 ? values : Gen.OneOf(values, Gen.OneOf(edges))).Select(value => (object)value);

    private Gen<object[]> Values(SchemaField field, Binding? binding, int depth)
    {
        var type = binding?.ItemType;
        var least = field.IsRequired || Deviations.Required.Contains($"{field}") ? 1 : 0;
        if (least == 0 && depth <= 0 && schema.IsMessage(field.Type))
            return Gen.Const(Array.Empty<object>());
        if (type == typeof(Resources) || type == typeof(Attributes))
            return NamedValues.Generate(schema, field.Type);

        var item = binding?.Wrapped is { } inner
            ? Box(Item(inner.Type, type, depth).Array[0, 3].Select(items => new DynamicMessage(items.Select(one => (inner, one)))))
            : Item(field.Type, type, binding is null ? 0 : depth);
        return item.Array[least, field.IsRepeated ? 3 : 1];
    }

    private Gen<object> Item(string type, Type? ours, int depth) => type switch
    {
        "bool" => Box(Gen.Bool),
        "int32" => Box(Gen.Int, 0, int.MinValue, int.MaxValue),
        "uint32" => Box(Gen.UInt, 0u, uint.MaxValue),
        "int64" => Box(Gen.Long, 0, long.MinValue, long.MaxValue),
        "uint64" => Box(Gen.ULong, 0ul, ulong.MaxValue),
        "double" => Box(Gen.Double, 0, double.NaN, double.PositiveInfinity),
        "string" => Box(Text),
        "bytes" => Box((ours == typeof(Guid) ? Gen.Byte.Array[16] : Gen.Byte.Array[0, 140]).Select(bytes => ByteString.CopyFrom(bytes))),
        _ when schema.IsEnum(type) =>
            Box(Gen.OneOf(schema[type].Where(row => ours is null || Enum.IsDefined(ours, row.Number)).ToArray())),
        _ => Box(Message(type, ours, depth - 1)),
    };
}
