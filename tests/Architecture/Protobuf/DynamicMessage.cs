using Google.Protobuf;
using Xunit;
using static Google.Protobuf.WireFormat;

namespace MesosOrleans.Tests.Architecture.Protobuf;

/// <summary>
/// A message as a list of fields, encoded and decoded by Google.Protobuf. That library has no dynamic messages, and classes generated
/// for all of Mesos would slow down every build. An enum's value is its <see cref="SchemaField"/>.
/// </summary>
internal sealed class DynamicMessage(IEnumerable<(SchemaField Field, object Value)> fields)
{
    public IReadOnlyList<(SchemaField Field, object Value)> Fields { get; } = [.. fields];

    public object[] this[string name] => [.. Fields.Where(one => one.Field.Name == name).Select(one => one.Value)];

    /// <summary>Fails on any field, wire type or enum value that the schema does not have.</summary>
    public static DynamicMessage Parse(Schema schema, string type, byte[] bytes)
    {
        List<(SchemaField, object)> fields = [];
        using var input = new CodedInputStream(bytes);
        while (input.ReadTag() is not 0 and var tag)
        {
            var field = Numbered(type, GetTagFieldNumber(tag));
            object value = field.Type switch
            {
                "bool" => input.ReadBool(),
                "int32" => input.ReadInt32(),
                "uint32" => input.ReadUInt32(),
                "int64" => input.ReadInt64(),
                "uint64" => input.ReadUInt64(),
                "double" => input.ReadDouble(),
                "string" => input.ReadString(),
                "bytes" => input.ReadBytes(),
                _ when schema.IsEnum(field.Type) => Numbered(field.Type, input.ReadEnum()),
                _ => Parse(schema, field.Type, input.ReadBytes().ToByteArray()),
            };
            Assert.Equal(WireTypeOf(value), GetTagWireType(tag));
            fields.Add((field, value));
        }

        return new DynamicMessage(fields);

        SchemaField Numbered(string owner, int number) =>
            schema[owner].FirstOrDefault(row => row.Number == number) ?? throw new InvalidDataException($"{owner} has no number {number}");
    }

    /// <param name="packed">Whether repeated numbers use the packed encoding, which every reader must accept.</param>
    public byte[] ToBytes(bool packed) => Encode(output =>
    {
        foreach (var values in Fields.GroupBy(one => one.Field, one => one.Value))
        {
            var pack = packed && values.Key.IsRepeated && WireTypeOf(values.First()) != WireType.LengthDelimited;
            foreach (var value in pack ? [Pack(values)] : values.ToArray())
            {
                output.WriteTag(values.Key.Number, WireTypeOf(value));
                Write(output, value is DynamicMessage nested ? ByteString.CopyFrom(nested.ToBytes(packed)) : value);
            }
        }
    });

    public override string ToString() => $"{{ {string.Join(", ", Fields.Select(one => $"{one.Field.Name}: {one.Value}"))} }}";

    private static ByteString Pack(IEnumerable<object> values) =>
        ByteString.CopyFrom(Encode(output => values.ToList().ForEach(value => Write(output, value))));

    private static byte[] Encode(Action<CodedOutputStream> write)
    {
        using var bytes = new MemoryStream();
        using (var output = new CodedOutputStream(bytes, bufferSize: 256))
            write(output);
        return bytes.ToArray();
    }

    private static WireType WireTypeOf(object value) => value switch
    {
        double => WireType.Fixed64,
        string or ByteString or DynamicMessage => WireType.LengthDelimited,
        _ => WireType.Varint,
    };

    private static void Write(CodedOutputStream output, object value)
    {
        switch (value)
        {
            case bool flag: output.WriteBool(flag); break;
            case int number: output.WriteInt32(number); break;
            case uint number: output.WriteUInt32(number); break;
            case long number: output.WriteInt64(number); break;
            case ulong number: output.WriteUInt64(number); break;
            case double number: output.WriteDouble(number); break;
            case string text: output.WriteString(text); break;
            case SchemaField member: output.WriteEnum(member.Number); break;
            default: output.WriteBytes((ByteString)value); break;
        }
    }
}
