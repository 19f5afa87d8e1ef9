using System.Collections.Immutable;
using MesosOrleans.Protocol;

namespace MesosOrleans.Values;

/// <summary>
/// One entry of resources: a quantity of one name, of one type, reserved for one role (<c>*</c> = for nobody). Its identity is its name,
/// type, reservation stack, disk source, persistence ID and whether it is shared. Prints as <c>name(role):value</c>.
/// </summary>
[GenerateSerializer, Immutable]
public sealed record Resource
{
    /// <summary>The role of what is reserved for nobody.</summary>
    public const string AnyRole = "*";

    internal const string ServicesPrincipal = "mesos:services";

    private Resource(string name, ValueType type, string role, long milli, Ranges ranges, SetValue set, ResourceDetails? details)
    {
        Name = name;
        Type = type;
        Role = role;
        Milli = milli;
        Ranges = ranges;
        Set = set;
        Details = details;
    }

    /// <summary>Name, such as <c>cpus</c>, <c>mem</c> (MB), <c>disk</c> (MB), <c>ports</c>.</summary>
    [Id(1)]
    public string Name { get; }

    /// <summary>Scalar, Ranges or Set; never Text.</summary>
    [Id(2)]
    public ValueType Type { get; }

    /// <summary>Thousandths of the unit, if <see cref="Type"/> is Scalar; else 0. Negative only as the result of a subtraction.</summary>
    [Id(3)]
    public long Milli { get; }

    /// <summary>The numbers, if <see cref="Type"/> is Ranges; else empty.</summary>
    [Id(4)]
    public Ranges Ranges { get; }

    /// <summary>The items, if <see cref="Type"/> is Set; else empty.</summary>
    [Id(5)]
    public SetValue Set { get; }

    /// <summary>The role that this is reserved for; <c>*</c> if for nobody.</summary>
    [Id(6)]
    public string Role { get; }

    /// <summary>The reservation stack, bottom first. The last entry has <see cref="Role"/>.</summary>
    public ImmutableArray<Reservation> Reservations => Details is { Stack.IsEmpty: false } ? Details.Stack
        : Role == AnyRole ? []
        : [new Reservation(Role) { Type = ReservationType.Static }];

    /// <summary>Set for a persistent volume, and for space on a PATH or MOUNT disk.</summary>
    public DiskInfo? Disk => Details?.Disk;

    /// <summary>True for a volume that several tasks may use at once. A sum counts its size once.</summary>
    public bool IsShared => Details is { Copies: > 0 };

    /// <summary>True for a persistent volume.</summary>
    public bool IsVolume => Disk?.Persistence is not null;

    /// <summary>False for a volume or a MOUNT disk, which can only be used whole.</summary>
    public bool IsDivisible => Disk is not ({ Persistence: not null } or { Source.Type: DiskSourceType.Mount });

    /// <summary>True if a RESERVE operation made the last reservation.</summary>
    public bool IsDynamicallyReserved => Details is { Stack: [.., { Type: ReservationType.Dynamic }] };

    [Id(7)]
    internal ResourceDetails? Details { get; }

    internal ResourceFeatures Features => Details is null ? ResourceFeatures.None
        : ResourceFeatures.Reservations
            | (Details.Stack.Length > 1 ? ResourceFeatures.Refinement : ResourceFeatures.None)
            | (IsShared ? ResourceFeatures.Shared : ResourceFeatures.None)
            | (IsOfService ? ResourceFeatures.Services : ResourceFeatures.None);

    /// <summary>The service scheduler has made this volume or reservation for one copy of a service.</summary>
    internal bool IsOfService =>
        Disk?.Persistence?.Principal == ServicesPrincipal || Details?.Stack is [.., { Principal: ServicesPrincipal }];

    /// <summary>
    /// True if a task can be given this: it has a name, and a scalar above 0, at least one range, or at least one item.
    /// Ranges and sets are free of overlaps and duplicates by construction; see <see cref="Ranges.TryOf"/> for input from outside.
    /// </summary>
    public bool IsAllocatable => Name.Length > 0 && (Type == ValueType.Scalar ? Milli > 0 : !IsNothing);

    /// <summary>The value alone: <c>0.5</c>, <c>[1-5, 7-9]</c> or <c>{a, b}</c>.</summary>
    public string ValueText => Type switch
    {
        ValueType.Scalar => ScalarText.Format(Milli),
        ValueType.Ranges => Ranges.ToString(),
        _ => Set.ToString(),
    };

    /// <summary>True for whatever is made here; what comes over the wire may be anything.</summary>
    internal bool IsCanonical => Name is not null && Role is not null && Ranges is { IsCanonical: true } && Set is { IsCanonical: true }
        && Type is ValueType.Scalar or ValueType.Ranges or ValueType.Set && !IsNothing && Details?.IsCanonical(Role) != false;

    internal bool IsNothing => Type switch
    {
        ValueType.Scalar => Milli == 0,
        ValueType.Ranges => Ranges.IsEmpty,
        _ => Set.IsEmpty,
    };

    /// <summary>A scalar of <paramref name="milli"/> thousandths: <c>Scalar("cpus", 500)</c> is half a CPU.</summary>
    public static Resource Scalar(string name, long milli, string role = AnyRole) =>
        Make(name, ValueType.Scalar, role, milli, Ranges.Empty, SetValue.Empty);

    /// <summary>Ranges, such as ports.</summary>
    public static Resource OfRanges(string name, Ranges ranges, string role = AnyRole)
    {
        ArgumentNullException.ThrowIfNull(ranges);
        return Make(name, ValueType.Ranges, role, 0, ranges, SetValue.Empty);
    }

    /// <summary>A set, such as disks.</summary>
    public static Resource OfSet(string name, SetValue set, string role = AnyRole)
    {
        ArgumentNullException.ThrowIfNull(set);
        return Make(name, ValueType.Set, role, 0, Ranges.Empty, set);
    }

    /// <summary>The same quantity under another role.</summary>
    public Resource WithRole(string role) => role == Role ? this : Bare(role).WithDisk(Disk, IsShared);

    /// <summary>This resource with one more reservation on its stack, as RESERVE takes it.</summary>
    public Resource Reserve(Reservation reservation)
    {
        ArgumentNullException.ThrowIfNull(reservation);
        return WithReservations(Reservations.Add(reservation));
    }

    /// <summary>This resource without its last reservation.</summary>
    public Resource Unreserve() => Reservations is [.. var below, _] ? WithReservations(below) : this;

    /// <summary>This disk space as a persistent volume, as CREATE takes it.</summary>
    /// <param name="id">Unique within the role on the agent.</param>
    /// <param name="containerPath">Where the volume appears in the sandbox.</param>
    /// <param name="principal">Who creates it. A caller that has a principal must name it.</param>
    /// <param name="shared">Whether several tasks may use it at once.</param>
    public Resource AsVolume(string id, string containerPath, string? principal = null, bool shared = false) =>
        WithDisk(new DiskInfo { Persistence = new(id, principal), Source = Disk?.Source }, shared).MountedAt(containerPath);

    /// <summary>The same volume under another path or mode, for one task.</summary>
    public Resource MountedAt(string containerPath, VolumeMode mode = VolumeMode.Rw) =>
        WithDisk((Disk ?? new()) with { Volume = new Volume { ContainerPath = containerPath, Mode = mode } }, IsShared);

    /// <summary>The disk space that this volume occupies.</summary>
    public Resource WithoutVolume() => WithDisk(new DiskInfo { Source = Disk?.Source }, false);

    /// <summary>The same space on another disk.</summary>
    public Resource WithSource(DiskSource? source) => WithDisk((Disk ?? new()) with { Source = source }, IsShared);

    /// <summary>Another amount of this scalar, in thousandths.</summary>
    public Resource WithMilli(long milli) => milli == Milli ? this : new(Name, Type, Role, milli, Ranges, Set, Details);

    /// <summary><c>name(role):value</c>.</summary>
    public override string ToString() => Details is null ? $"{Name}({Role}):{ValueText}"
        : $"{Name}({(Details.Stack.IsEmpty ? Role : string.Join(" > ", Details.Stack))})"
            + (Disk?.Source is { } source ? $"[{source.Type.ToString().ToUpperInvariant()}:{source.Root}]" : "")
            + (Disk?.Persistence is { } volume ? $"[{volume.Id}:{Disk.Volume?.ContainerPath}]" : "")
            + $"{(IsShared ? "<SHARED>" : "")}:{ValueText}";

    /// <summary>The quantity alone, under a role.</summary>
    internal Resource Bare(string role) => Details is null && role == Role ? this : Make(Name, Type, role, Milli, Ranges, Set);

    internal Resource WithReservations(ImmutableArray<Reservation> stack) =>
        new(Name, Type, stack.IsEmpty ? AnyRole : stack[^1].Role, Milli, Ranges, Set, ResourceDetails.Of(stack, Disk, IsShared ? 1 : 0));

    internal Resource WithDisk(DiskInfo? disk, bool shared) =>
        new(Name, Type, Role, Milli, Ranges, Set, ResourceDetails.Of(Details?.Stack ?? [], disk, shared ? 1 : 0));

    /// <summary>Order of entries: name, then role (both ordinal), then type, then details; 0 means the same identity.</summary>
    internal int CompareIdentity(Resource other)
    {
        var order = string.CompareOrdinal(Name, other.Name);
        if (order == 0)
            order = string.CompareOrdinal(Role, other.Role);
        if (order == 0)
            order = (int)Type - (int)other.Type;
        if (order != 0 || (Details is null && other.Details is null))
            return order;
        if (Details is null || other.Details is null)
            return Details is null ? -1 : 1;

        order = string.CompareOrdinal(Details.Key, other.Details.Key);
        return order == 0 && IsShared ? Milli.CompareTo(other.Milli) : order;
    }

    internal Resource Plus(Resource other) => Type switch
    {
        ValueType.Scalar when IsShared => WithCopies(Details!.Copies + other.Details!.Copies),
        ValueType.Scalar => WithMilli(Sum(Name, Role, Milli, other.Milli)),
        ValueType.Ranges => WithRanges(Ranges + other.Ranges),
        _ => WithSet(Set + other.Set),
    };

    internal Resource Minus(Resource other) => Type switch
    {
        ValueType.Scalar when IsShared => WithCopies(Details!.Copies - other.Details!.Copies),
        ValueType.Scalar => WithMilli(Difference(Name, Role, Milli, other.Milli)),
        ValueType.Ranges => WithRanges(Ranges - other.Ranges),
        _ => WithSet(Set - other.Set),
    };

    internal bool Covers(Resource other) => Type switch
    {
        ValueType.Scalar => other.Milli == Milli || (other.Milli < Milli && IsDivisible),
        ValueType.Ranges => Ranges.Contains(other.Ranges),
        _ => Set.Contains(other.Set),
    };

    /// <summary>What both hold, under this one's identity; of scalars the smaller.</summary>
    internal Resource Common(Resource other) => Type switch
    {
        ValueType.Scalar => WithMilli(Math.Max(0, Math.Min(Milli, other.Milli))),
        ValueType.Ranges => WithRanges(Ranges.Intersect(other.Ranges)),
        _ => WithSet(Set.Intersect(other.Set)),
    };

    private static Resource Make(string name, ValueType type, string role, long milli, Ranges ranges, SetValue set)
    {
        ArgumentNullException.ThrowIfNull(name);
        ArgumentNullException.ThrowIfNull(role);
        return new Resource(name, type, role, milli, ranges, set, null);
    }

    private Resource WithCopies(int count) =>
        count <= 0 ? WithMilli(0) : new(Name, Type, Role, Milli, Ranges, Set, Details!.WithCopies(count));

    private Resource WithRanges(Ranges ranges) =>
        ReferenceEquals(ranges, Ranges) ? this : new(Name, Type, Role, Milli, ranges, Set, Details);

    private Resource WithSet(SetValue set) => ReferenceEquals(set, Set) ? this : new(Name, Type, Role, Milli, Ranges, set, Details);

    internal static long Sum(string name, string role, long left, long right)
    {
        var sum = unchecked(left + right);
        return ((left ^ sum) & (right ^ sum)) < 0 ? throw Overflow("sum", name, role, left, right) : sum;
    }

    internal static long Difference(string name, string role, long left, long right)
    {
        var rest = unchecked(left - right);
        return ((left ^ right) & (left ^ rest)) < 0 ? throw Overflow("difference", name, role, left, right) : rest;
    }

    private static OverflowException Overflow(string what, string name, string role, long left, long right) =>
        new($"The {what} of {Scalar(name, left, role)} and {Scalar(name, right, role)} does not fit into 64 bits of thousandths.");
}
