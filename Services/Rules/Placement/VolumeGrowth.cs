using System.Collections.Immutable;
using MesosOrleans.Protocol;
using MesosOrleans.Values;

namespace MesosOrleans.Services;

/// <summary>An existing volume, and the disk that brings it to its new size. That disk need not be reserved yet.</summary>
internal sealed record VolumeAddition(Resource Volume, Resources Disk);

/// <summary>
/// Grows a copy's volumes in place, and never shrinks one. A volume that is in use cannot be resized, so it grows between two tasks. The
/// old task runs until an offer has shown the disk, the next offer with the volume resizes it, and the one after that starts the new task.
/// </summary>
internal static class VolumeGrowth
{
    /// <summary>Why the service's volumes cannot get the sizes of this definition, or null. It must have the same volumes.</summary>
    /// <param name="service">The service as it is.</param>
    /// <param name="after">The new definition.</param>
    /// <param name="goesBack">An earlier version may have a smaller size. Its copies get the volumes as they are.</param>
    public static string? Validate(ServiceState service, ServiceDefinition after, bool goesBack)
    {
        if (goesBack || service.Definition.IsRecovered) return null;

        foreach (var (index, volume) in after.Volumes.Index())
        {
            var former = service.Definition.Volumes[index].Size;
            var sizes = service.Copies.Where(copy => !copy.Record.IsWiped).Select(copy => SizeOf(copy, index)).OfType<long>().ToList();
            var wanted = TaskAmounts.Milli(volume.Size);
            var subject = $"The volume '{volume.ContainerPath}' of {service.Id}";
            if (volume.Size < former && sizes.Exists(size => size > wanted))
            {
                return $"{subject} cannot shrink from {ScalarText.Format(sizes.Max())} to {ScalarText.Format(wanted)} MB, because its data "
                    + "may not fit. Keep the size, or make a new service and import the data.";
            }

            if (volume.Size > former && volume.Type == PersistentVolumeType.Mount && sizes.Exists(size => size < wanted))
            {
                return $"{subject} cannot grow beyond {ScalarText.Format(sizes.Min())} MB, because it has a whole MOUNT disk.";
            }
        }

        return null;
    }

    /// <summary>Says what the copy's volumes lack for this version, or returns null if they are large enough.</summary>
    public static string? DescribeNeed(CopyState copy, ServiceDefinition target)
    {
        foreach (var (index, volume) in target.Volumes.Index())
        {
            if (TaskAmounts.Milli(volume.Size) - SizeOf(copy, index) is > 0 and var lack)
            {
                return $"{ScalarText.Format(lack)} MB of disk to grow the volume '{volume.ContainerPath}'";
            }
        }

        return null;
    }

    public static bool IsNeeded(CopyState copy, ServiceDefinition target) => DescribeNeed(copy, target) is not null;

    /// <summary>The sizes for new volumes that get this copy's data. A rollback leaves a volume larger than its definition says.</summary>
    public static ImmutableArray<PersistentVolume> SizesToHold(CopyState? copy, ServiceDefinition service)
    {
        return copy is null ? service.Volumes : [.. service.Volumes.Select(AtLeastAsLarge)];

        // A volume on a MOUNT disk has that disk's size, which the new one need not have.
        PersistentVolume AtLeastAsLarge(PersistentVolume volume, int index) => volume.Type == PersistentVolumeType.Mount
            ? volume
            : volume with { Size = Math.Max(volume.Size, (SizeOf(copy, index) ?? 0) / 1000.0) };
    }

    /// <summary>The masters let no launch use a resized volume in the same call, so the volumes leave the offer.</summary>
    public static void Grow(IEnumerable<VolumeAddition> additions, OfferPool pool)
    {
        foreach (var (volume, disk) in additions)
        {
            var unreserved = disk.Unreserved;
            var reserved = unreserved.Select(entry => entry.Reserve(volume.Reservations[^1]));
            pool.Apply(OfferOperation.Reserve(reserved), unreserved, reserved);

            var addition = volume.WithoutVolume().WithMilli(disk.Milli("disk"));
            pool.Apply(OfferOperation.GrowVolume(volume, addition), Resources.Of(volume, addition), Resources.Empty);
        }
    }

    /// <summary>In thousandths of a MB, as of the copy's last launch. Null if its record does not say.</summary>
    private static long? SizeOf(CopyState copy, int index)
    {
        var id = VolumeMatcher.VolumeId(copy.Task.InstanceId, index);
        return copy.Record.Resources.Volumes.List.FirstOrDefault(volume => volume.Disk!.Persistence!.Id == id)?.Milli;
    }
}
