using MesosOrleans.Machines;
using MesosOrleans.Protocol;
using MesosOrleans.Values;

namespace MesosOrleans.Services;

/// <summary>Rebuilds as much of a lost definition as an agent shows: enough to list the work, route to it and check rights.</summary>
internal static class RecoveredDefinitions
{
    public const string Advice = "The restored backup lacks this definition. Running tasks go on, but no new one can start. "
        + "Apply the definition again, or remove it.";

    public static TaskTemplate TemplateOf(TaskSummary task) => new()
    {
        User = task.User,
        Role = task.Role ?? Resource.AnyRole,
        Cpus = task.Resources.Cpus,
        Mem = task.Resources.Mem,
        Disk = (task.Resources - task.Resources.Volumes).Disk,
        Gpus = (int)(task.Resources.Milli("gpus") / 1000),
        KillGracePeriodSeconds = task.KillPolicy?.GracePeriod?.TotalSeconds,
        Uses = [.. Routing.RouteLabels.UsesIn(task.Labels)],
        Secrets = [.. RoutedTasks.PublicationsOf(task).Select(one => one.TlsSecret).OfType<string>().Distinct()
            .Select(one => new Label(one, one))],
        Labels = task.Labels.RemoveAll(label => Routing.RouteLabels.IsOne(label)
            || label.Key is DisruptionLabels.GroupKey or DisruptionLabels.MaxUnavailableKey or ServiceTaskBuilder.VersionLabel),
        Ports =
        [
            .. HostPorts(task).Select(port => new ServicePort
            {
                Name = port.Name,
                Labels = port.Labels,
                Protocol = string.Join(
                    ',', task.Discovery!.Ports.Where(one => one.Number == port.Number).Select(one => one.Protocol ?? "tcp")),
            }),
        ],
    };

    /// <summary>In the order of their declaration.</summary>
    public static IEnumerable<DiscoveryPort> HostPorts(TaskSummary task) => (task.Discovery?.Ports ?? []).DistinctBy(port => port.Number)
        .Where(port => task.Resources.RangesOf("ports")?.Contains(Ranges.Of(new ValueRange(port.Number, port.Number))) == true);

    public static ServiceDefinition ServiceOf(string id, TaskTemplate task, Resources resources) => new()
    {
        Id = id,
        Task = task,
        IsRecovered = true,
        Unreachable = null,
        Volumes =
        [
            .. VolumesOf(resources).Select(volume =>
                new PersistentVolume { ContainerPath = volume.Disk!.Volume?.ContainerPath ?? "", Size = volume.Milli / 1000.0 }),
        ],
    };

    /// <summary>In the order of their declaration, which ends their IDs.</summary>
    public static IEnumerable<Resource> VolumesOf(Resources resources) => resources.Volumes.List
        .OrderBy(volume => volume.Disk!.Persistence!.Id.Length).ThenBy(volume => volume.Disk!.Persistence!.Id, StringComparer.Ordinal);
}
