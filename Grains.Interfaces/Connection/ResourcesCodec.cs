using System.Buffers;
using MesosOrleans.Values;
using Orleans.Serialization.Buffers;
using Orleans.Serialization.Codecs;
using Orleans.Serialization.GeneratedCodeHelpers;
using Orleans.Serialization.WireProtocol;

namespace MesosOrleans.Connection;

/// <summary>
/// <see cref="Resources"/> for the serializer of Orleans: an object whose field 0 lists the entries, as registries and checkpoints hold it. The tasks of a batch mostly ask for the same; that is written once and
/// then referred to, which a generated codec does not do for a struct.
/// </summary>
[RegisterSerializer]
internal sealed class ResourcesCodec : IFieldCodec<Resources>
{
    private const int RecentBits = 8;

    private readonly IFieldCodec<Resource[]> _entries;

    // The serializer tells objects apart, not values: this gives equal values one object. Threads may push out each other's, and then a value is written twice.
    private readonly Listed?[] _recent = new Listed?[1 << RecentBits];

    public ResourcesCodec(IFieldCodec<Resource[]> entries) => _entries = OrleansGeneratedCodeHelper.UnwrapService(this, entries);

    public void WriteField<TBufferWriter>(ref Writer<TBufferWriter> writer, uint fieldIdDelta, Type? expectedType, Resources value)
        where TBufferWriter : IBufferWriter<byte>
    {
        var listed = List(value);
        if (ReferenceCodec.TryWriteReferenceField(ref writer, fieldIdDelta, expectedType!, typeof(Resources), listed))
            return;
        writer.WriteStartObject(fieldIdDelta, expectedType!, typeof(Resources));
        _entries.WriteField(ref writer, 0, typeof(Resource[]), listed.Entries);
        writer.WriteEndObject();
    }

    public Resources ReadValue<TInput>(ref Reader<TInput> reader, Field field)
    {
        if (field.IsReference)
            return (Resources?)ReferenceCodec.ReadReference(ref reader, typeof(Resources)) ?? Resources.Empty;

        field.EnsureWireTypeTagDelimited();
        var reference = ReferenceCodec.CreateRecordPlaceholder(reader.Session);
        var (value, id) = (Resources.Empty, 0u);
        for (var header = reader.ReadFieldHeader(); !header.IsEndBaseOrEndObject; header = reader.ReadFieldHeader())
        {
            id += header.FieldIdDelta;
            if (id == 0)
                value = Resources.AsListed(_entries.ReadValue(ref reader, header) ?? []);
            else
                reader.ConsumeUnknownField(header);
        }

        ReferenceCodec.RecordObject(reader.Session, value, reference);
        return value;
    }

    private Listed List(Resources value)
    {
        // Fibonacci hashing. Unlike GetHashCode it is the same in each process, and looks into no entry, which may be anything if it is only passed on.
        const ulong golden = 0x9E3779B97F4A7C15;
        var (cpus, disk, mem) = value.Common;
        var hash = unchecked((((((((ulong)cpus * golden) + (ulong)disk) * golden) + (ulong)mem) * golden) + (ulong)value.Others.Length) * golden);
        ref var slot = ref _recent[hash >> (64 - RecentBits)];
        return slot is { } known && known.Value == value ? known : slot = new Listed(value, value.ToEntries());
    }

    private sealed record Listed(Resources Value, Resource[] Entries);
}
