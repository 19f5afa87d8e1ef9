using System.Collections.Immutable;
using MesosOrleans.Protocol;

namespace MesosOrleans.ExternalContainerizer.Plans;

/// <summary>
/// What a launch asks for (rules 18.10 and 18.15). A task's own command runs in the container, and the agent speaks for it; without a task it is the executor, which speaks for itself and therefore gets the host's network,
/// unless another is asked for, and the agent's socket in its sandbox.
/// Over each other, the last counts: the image, the agent's variables, the command, its <see cref="CommandContainerInfo"/> of Mesos 0.19, the <see cref="ContainerInfo"/> of later versions.
/// </summary>
internal static class LaunchRules
{
    private const int IdLengthMax = 200;

    private const string ListenVariable = "LIBPROCESS_IP";

    // What the agent tells an executor (rule 15.1 and the executor API). The rest of its environment configures the agent, or is a secret of it.
    private static readonly ImmutableArray<string> Handed =
    [
        "LIBPROCESS_PORT", "MESOS_FRAMEWORK_ID", "MESOS_EXECUTOR_ID", "MESOS_SLAVE_ID", "MESOS_SLAVE_PID", "MESOS_CHECKPOINT", "MESOS_RECOVERY_TIMEOUT",
        "MESOS_AGENT_ENDPOINT", "MESOS_EXECUTOR_SHUTDOWN_GRACE_PERIOD", "MESOS_SUBSCRIPTION_BACKOFF_MAX", "MESOS_ALLOCATION_ROLE",
    ];

    private static readonly ImmutableArray<string> HandedToExecutors = [.. Handed, .. ExecutorVariables.MeansOfControl];

    /// <param name="launch">What the agent wrote.</param>
    /// <param name="variable">The call's environment.</param>
    /// <param name="settings">How this program shall work.</param>
    /// <exception cref="ContainerizerException">It cannot be launched; the message says why.</exception>
    public static ContainerPlan Plan(ContainerizerLaunch launch, Func<string, string?> variable, Settings settings)
    {
        var id = Checked(launch.ContainerId);
        if (launch.TaskInfo is { Command: null }) throw new ContainerizerException($"task '{launch.TaskInfo.TaskId.Value}' has no command");
        var command = launch.TaskInfo?.Command ?? launch.ExecutorInfo?.Command
            ?? throw new ContainerizerException($"launch of container '{id}': there is neither a task nor an executor in it");
        if (launch.Directory is not ['/', ..]) throw new ContainerizerException($"launch of container '{id}': expected a full path of the sandbox, got '{launch.Directory}'");
        var container = launch.TaskInfo is { } task ? task.Container ?? launch.ExecutorInfo?.Container : launch.ExecutorInfo?.Container;

        // The executor's resources contain those of the first task (rule 18.10).
        var resources = launch.ExecutorInfo is { Resources.IsEmpty: false } executor ? executor.Resources : launch.TaskInfo?.Resources ?? Values.Resources.Empty;
        var plan = new ContainerPlan
        {
            Id = id,
            Directory = launch.Directory,
            Request = RequestOf(launch).With(command, container, resources),
            Groups = launch.Groups,
            IsConfined = variable(ContainerSupport.NoNewPrivilegesVariable) is not null,
            Image = ImageOf(command, container, settings),
            Environment = Environment(launch, command, variable),
            // That of the agent's message is another matter: see TaskUserRules.
            User = launch.User is null && !UsesImageUser(command) ? command.User : null,
            Network = launch.TaskInfo is null ? "host" : null,
            NetworkDirectory = variable(ContainerNetworks.Variable),
            OwnPorts = PortsOf(resources).RemoveAll(port => $"{port}" == variable(ContainerSupport.RouterPortVariable)),
            Seeds = VolumeSeed.Parse(variable(SharedMount.SeedsVariable) ?? ""),
            Volumes = [new VolumeMount(launch.Directory, ContainerPlan.Sandbox)],
            OwnedVolumes = OwnedVolumes(container, Path.Combine(VolumeLink.Root(settings.WorkDirectory), id))
                .AddRange(OwnedVolumes(container, Path.Combine(VolumeLink.SharedRoot(settings.WorkDirectory), id)))
                .AddRange(OwnedVolumes(container, Path.Combine(VolumeLink.ExternalRoot(settings.WorkDirectory), id))),
            Limits = ContainerLimits.Of(resources, settings.CpuQuota).WithBurst(ResourceLimits.Of(launch.Limits)),
            Labels = ContainerLabels.Of(launch, settings.WorkDirectory),
        };
        plan = WithCommand(plan, command);
        plan = WithImageRules(plan, launch, container);
        plan = RunOptions.Apply(plan, command.Container is { } old ? [.. old.Options] : []);
        plan = ContainerSupport.UserInImage(command) is { } user ? RunOptions.Apply(plan, "user", user) : plan;
        plan = container is null ? plan : WithContainer(plan, container, resources);
        plan = WithListenAddress(plan, variable(ListenVariable), settings);
        plan = WithSharedMemory(plan, variable(ContainerSupport.SharedMemoryVariable));
        plan = DeviceRules.Apply(plan, launch.Devices);
        var takesResolver = plan.Docker.Dns.IsEmpty && plan.Network?.Split(':')[0] is not ("none" or "container");
        return takesResolver && variable(ContainerSupport.ResolverVariable) is { } server ? RunOptions.Apply(plan, "dns", server) : plan;
    }

    /// <summary>A container's ID is part of names and paths.</summary>
    /// <exception cref="ContainerizerException">It cannot be.</exception>
    public static string Checked(ContainerId id) =>
        id.Value.Length is > 0 and <= IdLengthMax && char.IsAsciiLetterOrDigit(id.Value[0]) && id.Value.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_' or '.')
            ? id.Value
            : throw new ContainerizerException($"container ID '{id.Value}': expected 1 to {IdLengthMax} letters, digits, '-', '_' and '.', beginning with a letter or digit");

    /// <summary>A container on one of Docker's own networks does not have the agent's address, and listens on all of its own.</summary>
    private static ContainerPlan WithListenAddress(ContainerPlan plan, string? ofAgent, Settings settings)
    {
        if (ofAgent is null || plan.Environment.ContainsKey(ListenVariable)) return plan;

        var isOnHost = plan.Network == "host" || (plan.Network is null && settings.ChosenBackend == BackendKind.Oci);
        return plan with { Environment = plan.Environment.Add(ListenVariable, isOnHost ? ofAgent : "0.0.0.0") };
    }

    private static bool UsesImageUser(CommandInfo command) =>
        command.Environment.Any(variable => variable.Name == ContainerSupport.ImageUserVariable);

    private static ProcessRequest RequestOf(ContainerizerLaunch launch)
    {
        var kind = launch.TaskInfo is null ? ProcessKind.Executor : ProcessKind.Task;
        var owner = ProcessRequests.Owned(kind, launch.User ?? ProcessRequest.Root, "ROLE");
        return owner with { HasImage = true, IsOfTeam = launch.IsOfTeam == true };
    }

    private static ContainerPlan WithSharedMemory(ContainerPlan plan, string? directory)
    {
        const string Target = "/dev/shm";
        var hasOwn = plan.Request.Mounts.Any(mount => MountPaths.Normalize(mount.Target, ContainerPlan.Sandbox) == Target);
        if (directory is null || hasOwn) return plan;

        return plan with { ShmBytes = null, Volumes = plan.Volumes.Add(new VolumeMount(directory, Target) { IsOfAgent = true }) };
    }

    private static ImmutableArray<string> OwnedVolumes(ContainerInfo? container, string links) =>
    [
        .. (container?.Volumes ?? []).Where(volume => volume.Mode == VolumeMode.Rw).Select(volume => volume.HostPath ?? "")
            .Where(path => Path.GetDirectoryName(path) == links && path.EndsWith(VolumeLink.OwnerSuffix, StringComparison.Ordinal)),
    ];

    private static ImageName ImageOf(CommandInfo command, ContainerInfo? container, Settings settings)
    {
        if (container?.Mesos?.Image is { Docker: null } other)
            throw new ContainerizerException($"the image is of type {other.Type}: expected one of type DOCKER, with its name");
        foreach (var text in new[] { command.Container?.Image, container?.Docker?.Image, container?.Mesos?.Image?.Docker?.Name, settings.DefaultImage })
        {
            if (!string.IsNullOrEmpty(text) && ImageName.Parse(text) is { } image) return image;
        }

        throw new ContainerizerException("no image: neither the command's container nor --default_container_image of the agent names one");
    }

    private static ImmutableSortedDictionary<string, string> Environment(ContainerizerLaunch launch, CommandInfo command, Func<string, string?> variable)
    {
        var variables = ImmutableSortedDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);
        // The executor of a command task carries the agent's --executor_environment_variables.
        foreach (var given in launch.ExecutorInfo?.Command.Environment ?? []) variables[given.Name] = given.Value;
        foreach (var name in launch.TaskInfo is null ? HandedToExecutors : Handed)
        {
            // A path in the sandbox is another one inside.
            if (variable(name) is { } value) variables[name] = Inside(value, launch.Directory!);
        }

        variables["MESOS_DIRECTORY"] = variables["MESOS_SANDBOX"] = ContainerPlan.Sandbox;
        if (launch.TaskInfo is { } task) variables["MESOS_TASK_ID"] = task.TaskId.Value;
        foreach (var (name, value) in command.Environment.Select(given => (given.Name, given.Value))) variables[name] = value;
        return variables.ToImmutable();
    }

    private static string Inside(string value, string directory) =>
        value == directory || value.StartsWith(directory + "/", StringComparison.Ordinal) ? ContainerPlan.Sandbox + value[directory.Length..] : value;

    /// <summary>A command is a shell's, as Mesos 0.19 has it, and needs none of the image's entry points; an empty one is the image's own, with arguments if there are any.</summary>
    private static ContainerPlan WithCommand(ContainerPlan plan, CommandInfo command) =>
        command.Value.Length == 0 ? plan with { Arguments = command.Arguments } : plan with { Entrypoint = ["/bin/sh", "-c"], Arguments = [command.Value] };

    private static ContainerPlan WithImageRules(ContainerPlan plan, ContainerizerLaunch launch, ContainerInfo? container)
    {
        // A command in the style of Mesos 0.19, or in the agent's default image, expects its fetched files in the working directory.
        var expectsSandbox = plan.Entrypoint is not null && container is null or { Docker: null, Mesos: null or { Image: null } };
        plan = plan with
        {
            WorkingDirectory = expectsSandbox ? ContainerPlan.Sandbox : null,
            IsMesosImage = container is { Docker: null, Mesos.Image: not null },
        };
        return launch.Argv.IsEmpty
            ? plan
            : plan with { Entrypoint = container is { Type: ContainerType.Docker } ? null : [], Arguments = launch.Argv };
    }

    private static ContainerPlan WithVolume(ContainerPlan plan, Volume volume, bool hasDriver)
    {
        var (target, isReadOnly) = (Path.Combine(ContainerPlan.Sandbox, volume.ContainerPath), volume.Mode == VolumeMode.Ro);
        var named = volume switch
        {
            // The engine would make an anonymous volume, and delete it with the container.
            { Source.DockerVolume.Name: "" } => throw new ContainerizerException($"the docker_volume at '{target}' needs a name"),
            { Source.Csi: not null } => throw new ContainerizerException($"the csi_volume at '{target}' needs a plugin on the agent"),
            { Source.DockerVolume: { } source } =>
                new NamedVolume(source.Name, target, isReadOnly) { Driver = source.Driver, Options = source.DriverOptions },
            { HostPath: [not '/', ..] name } when hasDriver => new NamedVolume(name, target, isReadOnly),
            _ => null,
        };
        if (named is not null) return plan with { Docker = plan.Docker with { Volumes = plan.Docker.Volumes.Add(named) } };
        var path = volume.SourcePath is { } given ? Path.Combine(plan.Directory, given) : null;
        var isOfGroup = volume.SourcePath?.Split('/') is [".volumes", _, SharedMount.DataDirectory];
        return plan with { Volumes = plan.Volumes.Add(new VolumeMount(path, target, isReadOnly) { IsOfGroup = isOfGroup }) };
    }

    private static ContainerPlan WithContainer(ContainerPlan plan, ContainerInfo container, Values.Resources resources)
    {
        if (ContainerSupport.Validate(container) is { } refusal) throw new ContainerizerException(refusal);
        plan = plan with
        {
            ForcePull = container.Mesos?.Image?.Cached == false,
            HasInput = container.TtyInfo is not null,
            Hostname = container.Hostname ?? plan.Hostname,
            Rlimits = [.. Rlimit.Of(container).UnionBy(plan.Rlimits, limit => limit.Name)],
            ShmBytes = container.LinuxInfo?.ShmSize is > 0 and var megabytes ? (long)megabytes << 20 : plan.ShmBytes,
        };
        var driver = container.Docker?.VolumeDriver ?? "";
        if (driver.Length > 0) plan = RunOptions.Apply(plan, "volume-driver", driver);
        foreach (var volume in container.Volumes) plan = WithVolume(plan, volume, driver.Length > 0);
        if (container.LinuxInfo?.Seccomp?.Unconfined == true) plan = RunOptions.Apply(plan, "security-opt", DockerOnly.Unconfined);

        if (plan.NetworkDirectory is null && ContainerNetworks.Named(container) is [var network, ..])
        {
            throw new ContainerizerException($"network_infos: a MESOS container with an image can join the network '{network.Name}' only "
                + "on an agent with --image_providers=docker and without the containerizer docker; with Docker, use the type DOCKER");
        }

        // The agent has joined the networks, and mapped their ports.
        if (plan.NetworkDirectory is not null && container.Docker is { } joined)
            container = container with { Docker = joined with { Network = DockerNetwork.Host, PortMappings = [] } };

        // Mesos's own containers share the network of their host.
        if (container.Docker is not { } docker) return container.Mesos?.Image is null ? plan : plan with { Network = "host" };
        var ports = resources.RangesOf("ports");
        foreach (var mapping in docker.PortMappings)
        {
            if (ports?.Contains(mapping.HostPort) != true)
                throw new ContainerizerException($"port {mapping.HostPort} of the host is mapped, but the task's resources do not contain it");
        }

        plan = plan with
        {
            ForcePull = docker.ForcePullImage == true,
            Privileged = docker.Privileged || plan.Privileged,
            Network = docker.Network switch
            {
                DockerNetwork.Bridge => "bridge",
                DockerNetwork.None => "none",
                DockerNetwork.User when container.NetworkInfos is [{ Name: { Length: > 0 } name }] => name,
                DockerNetwork.User => plan.Network is "host" ? null : plan.Network,
                _ => "host",
            },
            Ports = plan.Ports.AddRange(docker.PortMappings.Select(mapping =>
                new PublishedPort((int)mapping.HostPort, (int)mapping.ContainerPort, mapping.Protocol ?? "tcp"))),
        };
        foreach (var parameter in docker.Parameters) plan = RunOptions.Apply(plan, parameter.Key, parameter.Value);
        return docker.PortMappings.Length > 0 && plan.Network is "host" or "none"
            ? throw new ContainerizerException($"the network '{plan.Network}' cannot map ports; remove the mappings, or use bridge")
            : plan;
    }

    private static ImmutableArray<int> PortsOf(Values.Resources resources)
    {
        const int most = 64;
        if (resources.RangesOf("ports") is not { } ranges) return [];
        var ports = ImmutableArray.CreateBuilder<int>();
        foreach (var range in ranges.Span)
        {
            for (var port = range.Begin; port <= range.End && ports.Count < most; port++) ports.Add((int)port);
        }

        return ports.ToImmutable();
    }
}
