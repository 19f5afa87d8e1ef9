using System.Collections.Immutable;
using System.Text;
using MesosOrleans.Protocol;
using MesosOrleans.Slaves;
using MesosOrleans.Values;
using ValueType = MesosOrleans.Values.ValueType;

namespace MesosOrleans.Reservations;

/// <summary>
/// The checks of an operation that need no ledger (Mesos 1.11, <c>src/master/validation.cpp</c>). Each returns null, or a message that
/// names the resource and the rule. Unlike Mesos, they refuse to change a volume's reservation, because its directory has the role's name.
/// </summary>
public static class OperationValidation
{
    private const int FileNameBytesMax = 255;

    /// <summary>The checks for any caller. One without a principal may name any principal, or none.</summary>
    public static string? Validate(OfferOperation operation, string? principal)
    {
        if (operation.Type is not (OperationType.Reserve or OperationType.Unreserve or OperationType.Create or OperationType.Destroy
            or OperationType.GrowVolume or OperationType.ShrinkVolume))
        {
            return operation.IsLaunch ? "A launch cannot have an operation ID, because its tasks report their own status"
                : "This type of operation is not supported";
        }

        var named = operation.Resources;
        return Malformed(named) ?? Malformed(operation.Source) ?? operation.Type switch
        {
            _ when named.IsEmpty => "It names no resources, or only empty ones",
            OperationType.Reserve => Each(named, entry => Reserve(entry, operation, principal)) ?? ReserveSource(operation),
            OperationType.Unreserve => Each(named, Unreserve),
            OperationType.Create => Each(named, volume => Create(volume, principal)),
            OperationType.Destroy => Each(named, volume => volume.IsVolume ? null : "It is not a persistent volume"),
            _ => named.List is [_] ? Each(named, volume => Resize(volume, operation)) : $"{named}: Name exactly one volume",
        };
    }

    /// <summary>The further checks of a valid operation on offers that were made to <paramref name="role"/>.</summary>
    public static string? ValidateForFramework(OfferOperation operation, FrameworkInfo framework, string role) =>
        Each(operation.Resources, entry => operation.Type switch
        {
            OperationType.Reserve when !operation.Source.IsEmpty => "Only operators may give a 'source'",
            OperationType.Reserve when entry.Role != role => $"The offer was made to role '{role}', so it cannot be reserved for another",
            OperationType.Reserve when entry.Reservations.Length > 1 && !framework.Has(FrameworkCapabilityType.ReservationRefinement) =>
                "A framework needs the capability RESERVATION_REFINEMENT to refine a reservation",
            OperationType.Create when entry.IsShared && !framework.Has(FrameworkCapabilityType.SharedResources) =>
                "A framework needs the capability SHARED_RESOURCES to create a shared volume",
            _ => null,
        });

    /// <summary>Checks where a task or an executor mounts its volumes, which need not be where they were created.</summary>
    public static string? ValidateMounts(Resources resources)
    {
        if (!resources.HasDetails)
        {
            return null;
        }

        var paths = new HashSet<string>();
        return Each(resources.Volumes, volume => Mount(volume.Disk!.Volume)
            ?? (paths.Add(volume.Disk.Volume!.ContainerPath.TrimEnd('/')) ? null : "Another volume has the same 'container_path'"));
    }

    /// <summary>The reservations that a RESERVE removes from its source, and those that it makes for one of its entries.</summary>
    internal static (ImmutableArray<Reservation> Removed, ImmutableArray<Reservation> Made) Change(OfferOperation reserve, Resource entry)
    {
        var after = entry.Reservations;
        var before = reserve.Source.List is [var source, ..] ? source.Reservations : after[..^1];
        var common = before.AsSpan().CommonPrefixLength(after.AsSpan());
        return (before[common..], after[common..]);
    }

    private static string? Each(Resources resources, Func<Resource, string?> check) =>
        resources.List.Select(entry => check(entry) is { } error ? $"{entry}: {error}" : null).FirstOrDefault(error => error is not null);

    private static string? Malformed(Resources resources) => SlaveValidation.Unsound(resources) is { } unsound
        ? $"{unsound}: A resource needs a name, and an amount above 0 that an agent can have"
        : Each(resources, entry => entry switch
        {
            { Disk: not null } and not { Name: "disk", Type: ValueType.Scalar } => "Only the scalar resource named disk can have 'disk'",
            { IsShared: true, IsVolume: false } => "Only persistent volumes can be shared",
            { Disk.Volume: not null, IsVolume: false } => "A volume needs 'persistence'",
            _ => Stack(entry.Reservations),
        }) ?? Overlap(resources);

    /// <summary>
    /// The ledger checks only the sum of what the entries consume. That sum hides a port that is named twice, and joins the parts of a
    /// MOUNT disk, whose volumes would then share one directory.
    /// </summary>
    private static string? Overlap(Resources resources)
    {
        var (mounts, items) = (new HashSet<DiskSource>(), Resources.Empty);
        foreach (var entry in resources.Others)
        {
            if (entry.Disk?.Source is { Type: DiskSourceType.Mount } mount && !mounts.Add(mount))
            {
                return $"{entry}: A MOUNT disk cannot be divided, so name it once and whole";
            }

            var own = entry.Type == ValueType.Scalar ? default : Resources.Of(entry).Flatten();
            if (items.Intersect(own).Entries is [var twice])
            {
                return $"{entry}: Another entry also names {twice.ValueText}, which can have only one reservation";
            }

            items += own;
        }

        return null;
    }

    private static string? Stack(ImmutableArray<Reservation> stack) =>
        stack.Any(entry => entry.Role == Resource.AnyRole) ? "Role '*' cannot have reservations: name a role"
        : stack.Skip(1).Any(entry => entry.Type != ReservationType.Dynamic) ? "Each reservation after the first must be DYNAMIC"
        : stack.Zip(stack.Skip(1)).Where(pair => !Reservation.IsBelow(pair.Second.Role, pair.First.Role))
            .Select(pair => $"Role '{pair.Second.Role}' is not a refinement of '{pair.First.Role}'").FirstOrDefault();

    private static string? Reserve(Resource entry, OfferOperation operation, string? principal)
    {
        if (!entry.IsDynamicallyReserved)
        {
            return "It is not dynamically reserved";
        }

        var (removed, made) = Change(operation, entry);
        return entry.IsVolume || !operation.Source.Volumes.IsEmpty ? "The reservation of a persistent volume cannot be changed"
            : removed.IsEmpty && made.IsEmpty ? "'source' already has this reservation"
            : removed.Concat(made).Any(changed => changed.Type != ReservationType.Dynamic) ? "A static reservation cannot be changed"
            : made.Select(added => Principal("reservation", added.Principal, principal)).FirstOrDefault(error => error is not null);
    }

    private static string? ReserveSource(OfferOperation operation)
    {
        var (source, target) = (operation.Source, operation.Resources);
        return source.IsEmpty ? null
            : OneStack(source, "source") ?? OneStack(target, "resources")
                ?? (Unreserved(source) == Unreserved(target) ? null : $"{target}: The amounts must equal those of 'source', {source}");

        static Resources Unreserved(Resources resources) => resources.Select(entry => entry.WithReservations([]));

        static string? OneStack(Resources resources, string field)
        {
            var stack = resources.Entries[0].Reservations;
            return Each(resources, entry => entry.Reservations.SequenceEqual(stack) ? null : $"All of '{field}' must be reserved alike");
        }
    }

    private static string? Unreserve(Resource entry) => !entry.IsDynamicallyReserved ? "It is not dynamically reserved"
        : entry.IsVolume ? "Please destroy the persistent volume first then unreserve the resource"
        : null;

    private static string? Create(Resource volume, string? principal) => volume.Disk switch
    {
        null or { Persistence: null } => "It is not a persistent volume: give 'disk.persistence' and 'disk.volume'",
        _ when volume.Role == Resource.AnyRole => "Persistent volumes cannot be created from unreserved resources",
        _ when Encoding.UTF8.GetByteCount(volume.Role) > FileNameBytesMax => $"A volume's role can have at most {FileNameBytesMax} bytes",
        { Volume.Mode: VolumeMode.Ro } => "A persistent volume cannot be created read-only",
        { Persistence.Id: var id } when !IsFileName(id) =>
            $"A persistence ID has 1 to {FileNameBytesMax} bytes, no control character, '/' or '\\', and is not '.' or '..'",
        var disk => Mount(disk.Volume) ?? Principal("volume", disk.Persistence.Principal, principal),
    };

    private static string? Resize(Resource volume, OfferOperation operation) => volume switch
    {
        { IsVolume: false } => "It is not a persistent volume",
        { IsShared: true } => "A shared volume cannot be resized",
        { Disk.Source.Type: DiskSourceType.Mount } => "A volume on a MOUNT disk cannot be resized",
        _ when operation.Type == OperationType.ShrinkVolume => operation.SubtractMilli > 0 && operation.SubtractMilli < volume.Milli
            ? null
            : "'subtract' must be greater than zero and smaller than the volume",
        _ => operation.Source.List is [var addition] && addition.CompareIdentity(volume.WithoutVolume()) == 0
            ? null
            : "'addition' must be disk space greater than zero, with the reservation and the source of the volume",
    };

    private static string? Mount(Volume? volume) => volume switch
    {
        null => "Expecting 'volume' to be set for persistent volume",
        not { HostPath: null or "", Image: null, Source: null } => "A persistent volume cannot have 'host_path', 'image' or 'source'",
        { Mode: not (VolumeMode.Rw or VolumeMode.Ro) } => "'mode' must be RW or RO",
        _ when !volume.ContainerPath.TrimEnd('/').Split('/').All(IsFileName) =>
            "'container_path' must be a relative path without '.' or '..', such as data",
        _ => null,
    };

    private static bool IsFileName(string name) => name is not ("" or "." or "..")
        && Encoding.UTF8.GetByteCount(name) <= FileNameBytesMax && !name.Any(c => char.IsControl(c) || c is '/' or '\\');

    private static string? Principal(string subject, string? named, string? caller) => string.IsNullOrEmpty(caller) || named == caller
        ? null
        : $"The {subject} must name the caller's principal '{caller}', but names {(named is null ? "none" : $"'{named}'")}";
}
