using System.Collections;
using System.Collections.Immutable;
using System.Globalization;
using Google.Protobuf;
using MesosOrleans.Values;
using Xunit;

namespace MesosOrleans.Tests.Architecture.Protobuf;

/// <summary>Asserts that one of our records says the same as a message, with the schema's defaults for absent fields.</summary>
internal sealed class RecordAssert(Schema schema)
{
    public void Matches(string type, DynamicMessage message, object record)
    {
        foreach (var field in schema[type].Where(field => field.IsRequired && !Deviations.IsPlaceholder(record.GetType())))
            Assert.True(message[field.Name].Length == 1, $"{field} is required");

        foreach (var (property, field, wrapped) in Binding.Of(schema, record.GetType(), type))
        {
            var values = message[field.Name];
            if (wrapped is not null)
                values = [.. values.Cast<DynamicMessage>().SelectMany(wrapper => wrapper[wrapped.Name])];
            var ours = property.GetValue(record);
            if (!SameField(wrapped ?? field, values, ours))
                Assert.Fail($"{field} is [{string.Join(", ", values)}], but {record.GetType().Name}.{property.Name} is '{ours}'");
        }
    }

    private bool SameField(SchemaField field, object[] values, object? ours) => ours switch
    {
        null => values.Length == 0,
        Resources resources => resources.Equals(Resources.Parse(NamedValues.Text(values))),
        Attributes attributes => attributes.Equals(Attributes.Parse(NamedValues.Text(values))),
        IList list when field.IsRepeated =>
            list.Count == values.Length && values.Index().All(one => SameValue(field, one.Item, list[one.Index]!)),
        _ => SameValue(field, values.SingleOrDefault() ?? Default(field, ours.GetType()), ours),
    };

    private bool SameValue(SchemaField field, object value, object ours)
    {
        switch (value, ours)
        {
            case (ByteString bytes, Guid uuid):
                return Convert.ToHexStringLower(bytes.Span) == $"{uuid:N}";
            case (ByteString bytes, ImmutableArray<byte> data):
                return bytes.Span.SequenceEqual(data.AsSpan());
            case (SchemaField member, Enum named):
                return Schema.SameName(member.Name, Binding.WireName(named));
            case (DynamicMessage duration, TimeSpan time):
                return (long)duration["nanoseconds"].Single() / TimeSpan.NanosecondsPerTick == time.Ticks;
            case (DynamicMessage nested, _) when Binding.IsRecord(ours.GetType()):
                Matches(field.Type, nested, ours);
                return true;
            default:
                return value.Equals(ours);
        }
    }

    private object Default(SchemaField field, Type ours) => field.Type switch
    {
        "string" => field.Default,
        "bytes" => ByteString.Empty,
        _ when schema.IsMessage(field.Type) => new DynamicMessage([]),
        _ when schema.IsEnum(field.Type) => schema[field.Type].First(row => field.Default == "" || row.Name == field.Default),
        _ => Convert.ChangeType(field.Default == "" ? 0 : field.Default, ours, CultureInfo.InvariantCulture),
    };
}
