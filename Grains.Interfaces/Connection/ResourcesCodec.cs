using System.Buffers;
using System.Runtime.CompilerServices;
using MesosOrleans.Values;
using Orleans.Serialization.Buffers;
using Orleans.Serialization.Codecs;
using Orleans.Serialization.GeneratedCodeHelpers;
using Orleans.Serialization.WireProtocol;

namespace MesosOrleans.Connection;

/// <summary>
/// <see cref="Resources"/> for the serializer of Orleans: an object whose field 0 lists the entries, as registries and checkpoints hold it. The tasks of a batch mostly ask for the same; that is written once and
/// then referred to, which a generated codec does not do for a struct. A gateway reads and passes on before anybody has asked who calls, so neither costs more than the message is long.
/// </summary>
[RegisterSerializer]
internal sealed class ResourcesCodec : IFieldCodec<Resources>
{
    private const int RecentMax = 256;

    private readonly IFieldCodec<Resource[]> _entries;

    // The serializer tells objects apart, not values: these give a value an object, by its numbers or by the list that it has beside them. Threads may push out each other's, and then a value is written twice.
    private readonly Listed?[] _recent = new Listed?[RecentMax];
    private readonly ConditionalWeakTable<Resource[], Listed> _byOthers = [];

    public ResourcesCodec(IFieldCodec<Resource[]> entries) => _entries = OrleansGeneratedCodeHelper.UnwrapService(this, entries);

    public void WriteField<TBufferWriter>(ref Writer<TBufferWriter> writer, uint fieldIdDelta, Type? expectedType, Resources value)
        where TBufferWriter : IBufferWriter<byte>
    {
        var listed = value.Others.IsEmpty ? ByNumbers(value) : ByOthers(value);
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
                value = Of(_entries.ReadValue(ref reader, header) ?? [], header);
            else
                reader.ConsumeUnknownField(header);
        }

        ReferenceCodec.RecordObject(reader.Session, value, reference);
        return value;
    }

    /// <summary>Values share a whole list only if they have nothing beside it.</summary>
    private static Resources Of(Resource[] entries, Field header) => header.IsReference ? Resources.AsOthers(entries) : Resources.AsListed(entries);

    private Listed ByOthers(Resources value)
    {
        if (!_byOthers.TryGetValue(value.Rest, out var listed) || listed.Value != value)
            _byOthers.AddOrUpdate(value.Rest, listed = new Listed(value, value.ToEntries()));
        return listed;
    }

    private Listed ByNumbers(Resources value)
    {
        ref var slot = ref _recent[(uint)value.GetHashCode() % RecentMax];
        return slot is { } known && known.Value == value ? known : slot = new Listed(value, value.ToEntries());
    }

    private sealed record Listed(Resources Value, Resource[] Entries);
}
