using System.Collections.Immutable;
using MesosOrleans.Protocol;
using MesosOrleans.Values;

namespace MesosOrleans.Wire;

/// <summary>One entry of resources as it travels (mesos.Resource). The role is always said: later clients ask for it, and for 0.19 it is the default.</summary>
[Message]
internal sealed record ResourceMessage
{
    [Id(1)]
    public required string Name { get; init; }

    [Id(2)]
    public required Values.ValueType Type { get; init; }

    [Id(3)]
    public ScalarMessage? Scalar { get; init; }

    [Id(4), Wire(Wraps = "range")]
    public ImmutableArray<RangeMessage> Ranges { get; init; } = [];

    [Id(5), Wire(Wraps = "item")]
    public ImmutableArray<string> Set { get; init; } = [];

    [Id(6)]
    public string? Role { get; init; }

    /// <summary>Whom it is offered to; said to frameworks that may have several roles.</summary>
    [Id(11)]
    public AllocationMessage? AllocationInfo { get; init; }

    /// <summary>What <see cref="Role"/> says, for those who know reservations within reservations: the last one holds.</summary>
    [Id(13)]
    public ImmutableArray<ReservationMessage> Reservations { get; init; } = [];

    [Id(7)]
    public UnsupportedMessage? Disk { get; init; }

    [Id(8)]
    public UnsupportedMessage? Reservation { get; init; }

    [Id(9)]
    public UnsupportedMessage? Revocable { get; init; }

    [Id(10)]
    public UnsupportedMessage? Shared { get; init; }

    [Id(12)]
    public UnsupportedMessage? ProviderId { get; init; }

    public static ImmutableArray<ResourceMessage> Of(Resources resources)
    {
        var entries = resources.Entries;
        var messages = ImmutableArray.CreateBuilder<ResourceMessage>(entries.Length);
        foreach (var entry in entries)
        {
            messages.Add(new ResourceMessage
            {
                Name = entry.Name,
                Type = entry.Type,
                Scalar = entry.Type == Values.ValueType.Scalar ? new ScalarMessage(entry.Milli / 1000.0) : null,
                Ranges = RangeMessage.Of(entry.Ranges),
                Set = [.. entry.Set.Span],
                Role = entry.Role,
            });
        }
        return messages.MoveToImmutable();
    }

    /// <summary>The sum of the entries.</summary>
    public static Resources Sum(ImmutableArray<ResourceMessage>.Builder? messages)
    {
        if (messages is null)
            return Resources.Empty;
        var entries = new Resource[messages.Count];
        for (var i = 0; i < entries.Length; i++)
        {
            if (messages[i].UnsupportedField() is { } field)
                throw new MessageException($"the resource '{messages[i].Name}' has {field}, which is not supported: use it as offered");
            entries[i] = messages[i].ToResource();
        }
        try
        {
            return Resources.Of(entries);
        }
        catch (OverflowException e)
        {
            throw new MessageException(e.Message, e);
        }
    }

    public Resource ToResource()
    {
        var role = (Reservations is [.., var holding] ? holding.Role : Role) ?? Resource.AnyRole;
        return Type switch
        {
            Values.ValueType.Scalar => Resource.Scalar(Name, ScalarMessage.Milli(Scalar, Name), role),
            Values.ValueType.Ranges => Resource.OfRanges(Name, RangeMessage.Union(Ranges, Name), role),
            Values.ValueType.Set => Resource.OfSet(Name, ToSet(), role),
            _ => throw new MessageException($"the resource '{Name}' cannot be of type TEXT"),
        };
    }

    private string? UnsupportedField() => this switch
    {
        { Disk: not null } => "'disk' (a persistent volume or a disk source)",
        { Reservation: not null } => "'reservation' (a dynamic reservation)",
        { Revocable: not null } => "'revocable'",
        { Shared: not null } => "'shared'",
        { ProviderId: not null } => "'provider_id'",
        { Reservations.Length: > 1 } => "several 'reservations'",
        { Reservations: [{ Type: ReservationType.Dynamic }] } => "'reservations.type' DYNAMIC",
        { Reservations: [{ Principal.Length: > 0 }] } => "'reservations.principal'",
        { Reservations: [{ Labels.IsEmpty: false }] } => "'reservations.labels'",
        _ => null,
    };

    private SetValue ToSet() => SetValue.TryOf(Set.AsSpan(), out var value, out var error) ? value : throw new MessageException($"the resource '{Name}': {error}");
}

/// <summary>The role that resources are offered to (mesos.Resource.AllocationInfo).</summary>
[Message]
internal sealed record AllocationMessage([property: Id(1)] string? Role);

/// <summary>Whose resources are (mesos.Resource.ReservationInfo).</summary>
[Message]
internal sealed record ReservationMessage
{
    [Id(4)]
    public ReservationType? Type { get; init; }

    [Id(3)]
    public string? Role { get; init; }

    [Id(1)]
    public string? Principal { get; init; }

    [Id(2), Wire(Wraps = "labels")]
    public ImmutableArray<Label> Labels { get; init; } = [];
}

/// <summary>How they came to be somebody's (mesos.Resource.ReservationInfo.Type).</summary>
[WireEnum]
internal enum ReservationType
{
    Unknown = 0,
    Static = 1,
    Dynamic = 2,
}
