using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Containerizers.External;

/// <summary>The message that starts a container (rules 18.3, 18.10, 18.15). What the framework said of images goes on byte for byte.</summary>
internal static class LaunchRequest
{
    /// <summary>The message.</summary>
    /// <param name="spec">With an <see cref="ExternalRequest"/>.</param>
    /// <param name="executorPath">Of <c>mesos-executor</c>.</param>
    public static ContainerizerLaunch Of(ContainerSpec spec, string executorPath)
    {
        var request = spec.External ?? throw new ArgumentException($"container {spec.Id.Value} is not for an external containerizer", nameof(spec));
        request = request with
        {
            Task = request.Task is { } given ? given with { Command = Revealed(given.Command!) } : null,
            Executor = request.Executor with { Command = Revealed(request.Executor.Command) },
        };
        if (!spec.PersistentVolumes.IsEmpty)
        {
            var container = spec.Container ?? new ContainerInfo { Type = ContainerType.Mesos };
            var own = container.Volumes.Select(volume => IsInReadOnlyVolume(volume, spec) ? volume with { Mode = VolumeMode.Ro } : volume);
            container = container with { Volumes = [.. own, .. spec.PersistentVolumes], Raw = [] };
            request = request.Task is null
                ? request with { Executor = request.Executor with { Container = container } }
                : request with { Task = request.Task with { Container = container } };
        }

        return new ContainerizerLaunch
        {
            ContainerId = spec.Id,
            Devices = spec.Devices,
            Privileges = request.Privileges,
            TaskInfo = request.Task is { } task ? task with { Command = Shelled(task.Command!, task.Container) } : null,
            ExecutorInfo = ExecutorOf(request, executorPath) with { Resources = spec.Resources },
            Directory = spec.Directory,
            User = spec.User,
            SlaveId = request.SlaveId,
            SlavePid = request.SlavePid,
            Checkpoint = spec.Checkpoint,
            Limits = spec.Limits.ToList(),
            Argv = request.Task is { } command
                ? [.. Argv(command.Command!, command.Container)]
                : [.. Argv(request.Executor.Command, request.Executor.Container)],
        };
    }

    private static string[] Argv(CommandInfo command, ContainerInfo? container) => command is { Shell: false, Value.Length: > 0 }
        ? [command.Value, .. command.Arguments.Skip(container is { Type: ContainerType.Docker } ? 0 : 1)]
        : [];

    // A container runtime would make a second mount of a read-only persistent volume writable.
    private static bool IsInReadOnlyVolume(Volume mount, ContainerSpec spec)
    {
        return mount.SourcePath is { } source && spec.Resources.Volumes.List.Any(entry =>
            entry.Disk!.Volume is { Mode: VolumeMode.Ro } at && Full(source).StartsWith(Full(at.ContainerPath), StringComparison.Ordinal));

        string Full(string path) => Path.GetFullPath(path + "/", spec.Directory);
    }

    /// <summary>Mesos 0.19 knows no secrets, only values.</summary>
    private static CommandInfo Revealed(CommandInfo command) => command.Environment.All(variable => variable.Type is EnvironmentVariableType.Value)
        ? command
        : command with { Environment = [.. command.Environment.Select(variable => new EnvironmentVariable(variable.Name, variable.Reveal()))] };

    // Rule 11.4: the generated executor has all of the command but its value.
    private static ExecutorInfo ExecutorOf(ExternalRequest request, string executorPath) => request.Task is { } task
        ? request.Executor with
        {
            Command = task.Command! with
            {
                Value = executorPath,
                Shell = true,
                Arguments = [],
                Environment = [.. request.Executor.Command.Environment.Except(task.Command.Environment), .. task.Command.Environment],
            },
            Container = request.Executor.Container ?? task.Container,
        }
        : request.Executor with { Command = Shelled(request.Executor.Command, request.Executor.Container) };

    /// <summary>
    /// Mesos 0.19 knows commands of a shell only: a program with arguments becomes one, each word quoted. Arguments without a program are for what the image starts, and go on as they are. Those of a Docker container do not begin
    /// with the program's name (as later versions of Mesos have it).
    /// </summary>
    private static CommandInfo Shelled(CommandInfo command, ContainerInfo? container) => command switch
    {
        { Shell: true } => command with { Arguments = [] },
        { Value.Length: 0 } => command with { Shell = true },
        _ => command with
        {
            Value = string.Join(' ', Argv(command, container)
                .Select(word => $"'{word.Replace("'", "'\\''", StringComparison.Ordinal)}'")),
            Shell = true,
            Arguments = [],
        },
    };
}
