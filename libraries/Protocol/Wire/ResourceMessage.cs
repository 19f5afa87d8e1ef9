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
    public DiskMessage? Disk { get; init; }

    [Id(8)]
    public ReservationMessage? Reservation { get; init; }

    [Id(9)]
    public UnsupportedMessage? Revocable { get; init; }

    [Id(10)]
    public UnreadMessage? Shared { get; init; }

    [Id(12)]
    public UnsupportedMessage? ProviderId { get; init; }

    public static ImmutableArray<ResourceMessage> Of(Resources resources, ResourceFormat format = ResourceFormat.Default)
    {
        var entries = resources.Entries;
        var messages = ImmutableArray.CreateBuilder<ResourceMessage>(entries.Length);
        foreach (var entry in entries)
            messages.Add(Of(entry, format));
        return messages.MoveToImmutable();
    }

    public static ImmutableArray<ResourceMessage> Of(
        Resources resources, string? allocatedTo, ResourceFormat format = ResourceFormat.Default) => allocatedTo is null
        ? Of(resources, format)
        : ImmutableArray.CreateRange(Of(resources, format), (entry, role) => entry with { AllocationInfo = new(role) }, allocatedTo);

    public static ResourceMessage Of(Resource entry, ResourceFormat format = ResourceFormat.Default)
    {
        var hasRole = format != ResourceFormat.Stack && entry.Details is not { Stack.Length: > 1 };
        var hasStack = !hasRole || format == ResourceFormat.Both || (format == ResourceFormat.Default && entry.IsDynamicallyReserved);
        return new()
        {
            Name = entry.Name,
            Type = entry.Type,
            Scalar = entry.Type == Values.ValueType.Scalar ? new ScalarMessage(entry.Milli / 1000.0) : null,
            Ranges = RangeMessage.Of(entry.Ranges),
            Set = [.. entry.Set.Span],
            Role = hasRole ? entry.Role : null,
            Reservation = hasRole && entry.IsDynamicallyReserved
                ? ReservationMessage.Of(entry.Reservations[0]) with { Type = null, Role = null }
                : null,
            Reservations = hasStack ? ImmutableArray.CreateRange(entry.Reservations, ReservationMessage.Of) : [],
            Disk = entry.Disk is { } disk ? DiskMessage.Of(disk) : null,
            Shared = entry.IsShared ? new() : null,
        };
    }

    /// <summary>The role that the entries name in <c>allocation_info</c>. Two roles are joined into a text that is no role.</summary>
    public static string? AllocatedRoleOf(ImmutableArray<ResourceMessage>.Builder? messages)
    {
        string? first = null;
        for (var i = 0; i < messages?.Count; i++)
        {
            if (messages[i].AllocationInfo?.Role is { Length: > 0 } role && role != (first ??= role))
                return $"{first} and {role}";
        }
        return first;
    }

    /// <summary>The sum of the entries.</summary>
    public static Resources Sum(ImmutableArray<ResourceMessage>.Builder? messages)
    {
        if (messages is null)
            return Resources.Empty;
        var entries = new Resource[messages.Count];
        HashSet<(string Role, string Id)>? volumes = null;
        for (var i = 0; i < entries.Length; i++)
        {
            var entry = entries[i] = messages[i].ToSupportedResource();
            if (entry.IsVolume && !(volumes ??= []).Add((entry.Role, entry.Disk!.Persistence!.Id)))
                throw new MessageException($"Persistence ID '{entry.Disk.Persistence.Id}' is not unique: name each volume once");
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

    public Resource ToSupportedResource() => UnsupportedField() is { } field
        ? throw new MessageException($"the resource '{Name}' has {field}, which is not supported: use it as offered")
        : ToResource();

    public Resource ToResource()
    {
        var role = Role ?? Resource.AnyRole;
        var entry = Type switch
        {
            Values.ValueType.Scalar => Resource.Scalar(Name, ScalarMessage.Milli(Scalar, Name), role),
            Values.ValueType.Ranges => Resource.OfRanges(Name, RangeMessage.Union(Ranges, Name), role),
            Values.ValueType.Set => Resource.OfSet(Name, ToSet(), role),
            _ => throw new MessageException($"the resource '{Name}' cannot be of type TEXT"),
        };
        if (Reservation is not null || !Reservations.IsEmpty)
            entry = entry.WithReservations(Stack(role));
        return Disk is null && Shared is null ? entry : entry.WithDisk(Disk?.ToDisk(), Shared is not null);
    }

    private ImmutableArray<Reservation> Stack(string role)
    {
        var single = Reservation?.ToReservation(role, ReservationType.Dynamic);
        ImmutableArray<Reservation> stack = Reservations.IsEmpty
            ? [single!]
            : [.. Reservations.Select(entry => entry.ToReservation(Resource.AnyRole, ReservationType.Static))];

        // Some clients send every default, so the role * beside a stack counts as not given.
        var agree = (single is null && role == Resource.AnyRole) || (stack is [var only] && only.Role == role && only == (single ?? only));
        return agree ? stack : throw new MessageException(
            $"the resource '{Name}' has a 'role' or 'reservation' that differs from its 'reservations': give only one of the two formats");
    }

    private string? UnsupportedField() => this switch
    {
        { Revocable: not null } => "'revocable'",
        { ProviderId: not null } => "'provider_id'",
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

    public static ReservationMessage Of(Reservation entry) =>
        new() { Type = entry.Type, Role = entry.Role, Principal = entry.Principal, Labels = entry.Labels };

    public Reservation ToReservation(string defaultRole, ReservationType defaultType) =>
        new(string.IsNullOrEmpty(Role) ? defaultRole : Role, Principal is "" ? null : Principal)
        {
            Type = Type is null or ReservationType.Unknown ? defaultType : Type.Value,
            Labels = Labels,
        };
}

/// <summary>How reservations are written. A stack of two or more can only be written as <c>reservations</c>.</summary>
internal enum ResourceFormat
{
    /// <summary>As <see cref="Both"/> for a dynamic reservation, and otherwise as <see cref="Role"/>.</summary>
    Default,

    /// <summary><c>role</c> and <c>reservation</c>.</summary>
    Role,

    /// <summary><c>reservations</c>, for frameworks with RESERVATION_REFINEMENT.</summary>
    Stack,

    Both,
}
