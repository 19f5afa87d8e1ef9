namespace MesosOrleans.Services;

/// <summary>Says when the state of a volume keeps a copy from starting.</summary>
internal static class CopyPauses
{
    /// <summary>Why a queued copy of the service must not start, or null.</summary>
    public static string? Of(ServiceState service, ServiceTable table)
    {
        if (!service.Definition.HasData) return null;

        var needed = GroupVolumes.HoldersOf(Work.Of(service.Definition)).Append(service.Id);
        if (table.Pauses.FirstOrDefault(pause => needed.Contains(pause.Key.Service)) is { Value: { } reason } found)
        {
            return found.Key.Service == service.Id ? reason : $"{found.Key.Service[1..]}: {reason}";
        }

        foreach (var holder in GroupVolumes.HoldersOf(Work.Of(service.Definition)).Select(table.Find).OfType<ServiceState>())
        {
            if (RivalVolumes.Describe(holder) is { } dispute) return $"{holder.Id[1..]}: {dispute}";
        }

        return service.Copies.FirstOrDefault(copy => copy.Record.IsSuperseded) is { } stale ? DescribeSuperseded(stale) : null;
    }

    public static string DescribeSuperseded(CopyState copy) =>
        $"the volume of copy {copy.Number} on {copy.Task.Host} was replaced after the cluster's backup, and the newer one is not found "
        + $"yet. Start its agent, repeat a 'mesos volumes revert {copy.Service.Id[1..]}#{copy.Number}' that came after that backup, "
        + "restore a backup, or use the old data with 'mesos volumes destroy "
        + $"{VolumeMarks.IdOf(copy.Task.InstanceId, VolumeMarks.Replaced)}'";
}
