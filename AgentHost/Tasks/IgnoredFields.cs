using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Tasks;

/// <summary>Names the fields that a task runs without. <see cref="ContainerSupport"/> has the fields that are refused instead.</summary>
internal static class IgnoredFields
{
    public static List<string> Of(TaskInfo task, ContainerizerPlan plan)
    {
        List<string> fields = [];
        if (task.Executor is { } executor)
        {
            AddCommand(fields, "executor.command", executor.Command);
            AddContainer(fields, "executor.container", executor.Container, HasImage(plan, executor.Command, executor.Container));
            if (LosesName(plan, executor.Command, executor.Container)) fields.Add("executor.command.arguments[0]");
            // A custom executor receives the rest of the task and decides what it means.
            if (executor.Type is not ExecutorType.Default) return fields;

            // These describe the /dev/shm that the group's containers share.
            fields.Remove("executor.container.linux_info.shm_size");
            if (executor.Container?.LinuxInfo?.IpcMode is IpcMode.Private) fields.Remove("executor.container.linux_info.ipc_mode");
        }

        AddCommand(fields, "command", task.Command);
        if (LosesName(plan, task.Command, task.Container)) fields.Add("command.arguments[0]");
        AddCommand(fields, "health_check.command", HealthCheckKind.Of(task)?.Command, isCheck: true);
        AddCommand(fields, "check.command.command", task.Check?.Command?.Command, isCheck: true);
        AddContainer(fields, "container", task.Container, HasImage(plan, task.Command, task.Container));
        if (task.Executor is not null && HasImage(plan, task.Command, task.Container)) fields.Remove("container.linux_info.ipc_mode");
        if (task.Executor is not null && task.Container?.LinuxInfo?.ShareCgroups is { } shares)
        {
            const string Field = "container.linux_info.share_cgroups";
            fields.Remove(Field);
            if (shares && HasImage(plan, task.Command, task.Container)) fields.Add(Field);
        }

        return fields;
    }

    private static bool HasImage(ContainerizerPlan plan, CommandInfo? command, ContainerInfo? container) =>
        container is not null && plan.Choose(command?.Container, container, out _) != ContainerizerPlan.Mesos;

    // Neither a container runtime nor prlimit can set argv[0]. The arguments of a Docker container hold no name.
    private static bool LosesName(ContainerizerPlan plan, CommandInfo? command, ContainerInfo? container) =>
        ProgramName.IsCustom(command) && container?.Type is not ContainerType.Docker
        && (container is { RlimitInfo.IsEmpty: false } || plan.Choose(command!.Container, container, out _) == ContainerizerPlan.External);

    private static void AddCommand(List<string> fields, string path, CommandInfo? command, bool isCheck = false)
    {
        if (command is null) return;
        Add(fields, path,
        [
            ("arguments", command is { Shell: true, Arguments.IsEmpty: false }),
            ("environment.variables.secret", command.Environment.Any(v => v is { Type: EnvironmentVariableType.Value, Secret: not null })),
            ("uris", isCheck && !command.Uris.IsEmpty),
            ("user", isCheck && !string.IsNullOrEmpty(command.User)),
        ]);
    }

    private static void AddContainer(List<string> fields, string path, ContainerInfo? container, bool hasImage)
    {
        if (container is null) return;
        var (linux, networks) = (container.LinuxInfo, container.NetworkInfos);
        var hasCni = !ContainerNetworks.Named(container).IsEmpty;
        Add(fields, path,
        [
            ("hostname", !hasImage && !hasCni && !string.IsNullOrEmpty(container.Hostname)),
            ("docker", !hasImage && container.Docker is not null),
            ("mesos.image", container is { Docker: not null, Mesos.Image: not null }),
            ("tty_info", container.TtyInfo is not null),
            ("linux_info.share_pid_namespace", linux?.SharePidNamespace is not null),
            ("linux_info.ipc_mode", linux?.IpcMode is not null),
            ("linux_info.shm_size", !hasImage && linux?.ShmSize is not null),
            ("linux_info.share_cgroups", linux?.ShareCgroups == false),
            ("volumes.source.host_path.mount_propagation", container.Volumes.Any(v => v.Source?.HostPath?.MountPropagation is not null)),
            ("network_infos.name", container.Docker is { Network: not DockerNetwork.User } && networks.Any(n => n.Name is not null)),
            ("network_infos.port_mappings", container.Docker is not null && networks.Any(n => !n.PortMappings.IsEmpty)),
            ("network_infos.ip_addresses", networks.Any(n => !n.IpAddresses.IsEmpty)),
            ("network_infos.groups", !hasCni && networks.Any(n => !n.Groups.IsEmpty)),
            ("network_infos.labels", !hasCni && networks.Any(n => !n.Labels.IsEmpty)),
        ]);
    }

    private static void Add(List<string> fields, string path, ReadOnlySpan<(string Name, bool IsIgnored)> candidates)
    {
        foreach (var (name, isIgnored) in candidates)
        {
            if (isIgnored) fields.Add($"{path}.{name}");
        }
    }
}
