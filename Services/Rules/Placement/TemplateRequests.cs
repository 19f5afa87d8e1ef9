using MesosOrleans.Protocol;
using MesosOrleans.Values;

namespace MesosOrleans.Services;

/// <summary>Describes the processes of a service or job for the <see cref="LaunchGate"/>, before any of them is placed.</summary>
internal static class TemplateRequests
{
    /// <summary>The host ports that the definition names. The scheduler chooses all others.</summary>
    public static IEnumerable<int> FixedHostPorts(TaskTemplate task) =>
        task.Ports.Select(port => port.HostPort ?? 0).Where(port => port is > 0 and <= ushort.MaxValue);

    /// <param name="task">An app, a pod or a job.</param>
    /// <param name="defaultUser">The user of a task that names none.</param>
    /// <param name="isPortOfOthers">Whether a fixed host port needs a grant, although an agent may offer it.</param>
    public static IEnumerable<ProcessRequest> Of(TaskTemplate task, string defaultUser, Func<int, bool> isPortOfOthers)
    {
        var ports = FixedHostPorts(task).ToList();
        var whole = Describe(task, task.User ?? defaultUser, task.Role);
        yield return whole with { HostPorts = [.. whole.HostPorts.Except(ports), .. ports.Where(isPortOfOthers)] };

        foreach (var container in task.Pod?.Containers ?? [])
        {
            var launched = container.Task with { Container = PodTaskBuilder.ContainerInfoOf(task, container) };
            var request = Describe(launched, container.Task.User ?? task.User ?? defaultUser, task.Role);
            yield return request with { Mounts = [.. container.Mounts.Select(mount => Describe(task.Pod!, mount))] };
        }
    }

    /// <summary>Every other kind of a pod's volume is open to all, so only its path matters.</summary>
    private static MountRequest Describe(PodTemplate pod, PodMount mount)
    {
        var external = pod.Volumes.FirstOrDefault(volume => volume.Name == mount.Name)?.External;
        var kind = external is null ? MountKind.Empty : CsiPrivileges.KindOf(external);
        return new(kind, external?.Name ?? "", mount.Path, mount.IsReadOnly);
    }

    private static ProcessRequest Describe(TaskTemplate task, string user, string role)
    {
        var command = new CommandInfo { Value = "", Uris = task.Fetch, Environment = task.Env, User = task.User };
        return ProcessRequests.Owned(ProcessKind.Task, user, role).With(command, task.Container, Resources.Empty);
    }
}
