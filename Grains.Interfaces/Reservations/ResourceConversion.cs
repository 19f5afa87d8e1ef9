using System.Diagnostics.CodeAnalysis;
using MesosOrleans.Protocol;
using MesosOrleans.Values;

namespace MesosOrleans.Reservations;

/// <summary>What a valid operation takes and gives, in equal quantities. The masters and the agent both apply it to their total.</summary>
internal readonly record struct ResourceConversion(Resources Consumed, Resources Converted)
{
    public static ResourceConversion Of(OfferOperation operation)
    {
        var (named, source, subtract) = (operation.Resources, operation.Source, operation.SubtractMilli);
        return operation.Type switch
        {
            OperationType.Reserve => new(source.IsEmpty ? named.Select(entry => entry.Unreserve()) : source, named),
            OperationType.Unreserve => new(named, named.Select(entry => entry.Unreserve())),
            OperationType.Create => new(named.Select(volume => volume.WithoutVolume()), named),
            OperationType.Destroy => new(named, named.Select(volume => volume.WithoutVolume())),
            OperationType.GrowVolume => new(named + source, named.Select(volume => volume.WithMilli(volume.Milli + source.Milli("disk")))),
            OperationType.ShrinkVolume => new(
                named,
                named.Select(volume => volume.WithMilli(volume.Milli - subtract))
                    + named.Select(volume => volume.WithoutVolume().WithMilli(subtract))),
            _ => throw new ArgumentException($"{operation.TypeName} converts no resources.", nameof(operation)),
        };
    }

    /// <summary>Applies an operation to an agent's total, unless it needs what is missing or used. A refusal leaves the total.</summary>
    public static bool TryApply(
        OfferOperation operation, Resources total, Resources used, out Resources after, [NotNullWhen(false)] out string? error)
    {
        var (consumed, converted) = Of(operation);
        var free = total - used;
        error = VolumeConflict(operation, total, used)
            ?? (free.Contains(consumed) ? null
                : consumed.Volumes.Intersect(used) is { IsEmpty: false } busy ? $"{busy}: The volume is in use; end its tasks first"
                : $"The operation needs {consumed}, but the agent has {Describe(free, consumed)} free");
        after = error is null ? total - consumed + converted : total;
        return error is null;
    }

    /// <summary>Why the agent's volumes rule out a CREATE or DESTROY; null if they do not.</summary>
    public static string? VolumeConflict(OfferOperation operation, Resources total, Resources used)
    {
        var volumes = operation.Resources;
        if (operation.Type is OperationType.Create)
        {
            var taken = total.Volumes.List.Select(Name).ToHashSet();
            return volumes.List.FirstOrDefault(volume => !taken.Add(Name(volume))) is { } twin
                ? $"{twin}: Persistence ID '{Name(twin).Id}' is not unique"
                : null;
        }

        return operation.Type is not OperationType.Destroy ? null
            : !total.Contains(volumes) ? $"{volumes.Where(volume => !total.Contains(Resources.Of(volume)))}: Persistent volumes not found"
            : volumes.Intersect(used) is { IsEmpty: false } busy ? $"{busy}: Persistent volumes in use"
            : null;

        static (string Role, string? Id) Name(Resource volume) => (volume.Role, volume.Disk?.Persistence?.Id);
    }

    /// <summary>For a message about a shortage. It leaves out other reservations, which the caller may not be allowed to see.</summary>
    public static string Describe(Resources held, Resources wanted) =>
        held.Where(entry => wanted.List.Any(other => entry.CompareIdentity(other) == 0)) is { IsEmpty: false } alike
            ? alike + (alike.List.All(entry => entry.IsDivisible) ? "" : " (a volume or MOUNT disk cannot be divided)")
            : "none of that";
}
