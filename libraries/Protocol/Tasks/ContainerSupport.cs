namespace MesosOrleans.Protocol;

/// <summary>
/// Finds the fields of a container that must be refused, because a task that ran without them would lose data, a restriction or its
/// network. Each method returns a message that names the field, or null.
/// </summary>
internal static class ContainerSupport
{
    /// <summary>Among the variables of root's command, this makes the image's own user count.</summary>
    public const string ImageUserVariable = "MESOS_IMAGE_USER";

    /// <summary>Among a command's variables, this means the Docker parameter <c>user</c>, for any type of container.</summary>
    public const string UserVariable = "MESOS_CONTAINER_USER";

    /// <summary>Tells a containerizer program the DNS server of a container that names none.</summary>
    public const string ResolverVariable = "MESOS_CONTAINER_RESOLVER";

    /// <summary>Tells a containerizer program of a port in the task's resources on which the router listens.</summary>
    public const string RouterPortVariable = "MESOS_CONTAINER_ROUTER_PORT";

    /// <summary>Tells a containerizer program the directory that is the <c>/dev/shm</c> of all containers of a pod.</summary>
    public const string SharedMemoryVariable = "MESOS_CONTAINER_SHARED_MEMORY";

    /// <summary>Tells a containerizer program that set-user-ID programs must gain nothing, whoever the container's user is.</summary>
    public const string NoNewPrivilegesVariable = "MESOS_CONTAINER_NO_NEW_PRIVILEGES";

    private const string UsePath = "mount a directory with host_path";
    private const string UseCapOptions = "use the Docker parameters cap-add and cap-drop";
    private const string UseReference = "store it with 'mesos secret set', and give a secret of type REFERENCE";
    private const string UseConfigFile = "fetch .docker/config.json into the sandbox";

    /// <summary>The value of <see cref="UserVariable"/>, or null.</summary>
    public static string? UserInImage(CommandInfo command) => command.Environment.FirstOrDefault(one => one.Name == UserVariable)?.Value;

    /// <summary>The master refuses the fields that can hold secrets, so that they are never stored or displayed.</summary>
    public static string? ValidateSecrets(ContainerInfo? container) => container is null
        ? null
        : ValidateLogin(container.Mesos?.Image) ?? CsiVolumes.Validate(container) ?? container.Volumes.Select(volume => volume.Source switch
        {
            { File: { } secret } when !TaskSecrets.IsReference(secret) => Refusal("volumes.source.secret with a value", UseReference),
            { File: not null } when volume.SourcePath is not null => Refusal("volumes.source.secret beside a path", "give one of them"),
            _ => ValidateLogin(volume.Image),
        }).FirstOrDefault(refusal => refusal is not null);

    /// <summary>The built-in containerizers refuse these. Custom executors and other containerizer programs receive them.</summary>
    public static string? Validate(ContainerInfo? container) => container switch
    {
        null => null,
        { RlimitInfo.IsEmpty: false } when Rlimit.Validate(container.RlimitInfo) is { } invalid => invalid,
        { LinuxInfo.CapabilityInfo: not null } => Refusal("linux_info.capability_info", UseCapOptions),
        { LinuxInfo.BoundingCapabilities: not null } => Refusal("linux_info.bounding_capabilities", UseCapOptions),
        { LinuxInfo.EffectiveCapabilities: not null } => Refusal("linux_info.effective_capabilities", UseCapOptions),
        { LinuxInfo.Seccomp.ProfileName.Length: > 0 } =>
            Refusal("linux_info.seccomp.profile_name", "use the Docker parameter security-opt"),
        { Mesos.Image.Appc: not null } => Refusal("mesos.image.appc", "use an image of type DOCKER"),
        { Docker.Network: DockerNetwork.User, NetworkInfos.Length: > 1 } => Refusal("network_infos with several networks", "name one"),
        { Docker: null, NetworkInfos.IsEmpty: false } when ContainerNetworks.Validate(container.NetworkInfos) is { } invalid => invalid,
        _ => container.Volumes.Select(ValidateVolume).FirstOrDefault(refusal => refusal is not null),
    };

    /// <summary>As <see cref="Validate"/>, for a container that is nested in an executor's.</summary>
    public static string? ValidateNested(ContainerInfo? container) => container switch
    {
        null => null,
        { Type: ContainerType.Docker } or { Docker: not null } => Refusal("type DOCKER in a nested container", "use mesos.image"),
        { NetworkInfos.IsEmpty: false } => Refusal("network_infos in a nested container", "put the network on the executor"),
        _ => ValidateSecrets(container) ?? Validate(container with
        {
            Volumes =
            [
                .. container.Volumes.Where(volume => volume.Source?.File is null).Select(volume => ParentPathOf(volume) is { } path
                    ? volume with { Source = volume.Source! with { SandboxPath = new() { Path = path } } }
                    : volume),
            ],
        }),
    };

    /// <summary>The volume's path in the parent's sandbox, or null for another kind of volume.</summary>
    public static string? ParentPathOf(Volume volume) =>
        volume.Source?.SandboxPath is { Type: SandboxPathType.Parent } source ? source.Path : null;

    private static string? ValidateVolume(Volume volume) => volume switch
    {
        { Image: not null } => Refusal("volumes.image", UsePath),
        { Source.Csi: not null } => null,
        { Source.DockerVolume: not null } =>
            volume.SourcePath is null ? null : Refusal("volumes.source.docker_volume beside a path", "give one of them"),
        { Source.HostPath.MountPropagation.Mode: MountPropagationMode.Bidirectional } =>
            Refusal("volumes.source.host_path.mount_propagation BIDIRECTIONAL", "make the mounts on the host"),
        { Source.SandboxPath.Type: SandboxPathType.Parent } =>
            Refusal("volumes.source.sandbox_path.type PARENT", "use SELF, or make this a task of a group"),
        { Source.SandboxPath.Path: var path } when path.StartsWith('/') || path.Split('/').Contains("..") =>
            Refusal($"volumes.source.sandbox_path.path '{path}'", "give a relative path inside the sandbox"),
        { Source.Type: not null, SourcePath: null } => Refusal("volumes.source without host_path or sandbox_path", "give one of them"),
        { Source: { } source } when (source.SandboxPath?.Path ?? source.HostPath?.Path ?? volume.HostPath) != volume.SourcePath =>
            Refusal("volumes.source beside another path", "give one path for each volume"),
        _ => null,
    };

    private static string? ValidateLogin(ContainerImage? image) => image?.Docker switch
    {
        { Credential: not null } => Refusal("image.docker.credential", UseConfigFile),
        { Login: { } secret } when !TaskSecrets.IsReference(secret) => Refusal("image.docker.config with a value", UseReference),
        _ => null,
    };

    private static string Refusal(string field, string advice) => $"The container's {field} is not supported: {advice}";
}
