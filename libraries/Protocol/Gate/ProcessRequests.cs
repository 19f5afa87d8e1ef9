using System.Collections.Immutable;
using System.Globalization;
using MesosOrleans.Values;

namespace MesosOrleans.Protocol;

/// <summary>Reads a <see cref="ProcessRequest"/> out of the launch messages. It refuses nothing.</summary>
internal static class ProcessRequests
{
    /// <summary>Whether the gate can have nothing against this task and its executor. Most tasks are like that.</summary>
    public static bool IsPlain(TaskInfo task) =>
        task is { Container: null, Command: null or { Container: null }, Executor: null or { Container: null, Command.Container: null } };

    /// <summary>The processes that an agent starts for a task. A custom executor starts its tasks itself.</summary>
    /// <param name="task">The task.</param>
    /// <param name="taskUser">Who the task runs as.</param>
    /// <param name="executorUser">Who its executor runs as.</param>
    public static IEnumerable<ProcessRequest> OfTask(TaskInfo task, string taskUser, string executorUser)
    {
        if (task.Executor is { } executor)
        {
            yield return Owned(ProcessKind.Executor, executorUser, task.Role)
                .With(executor.Command, executor.Container, executor.Resources + task.Resources);
        }

        if (task is { Command: { } command, Executor: null or { Type: ExecutorType.Default } })
            yield return Owned(ProcessKind.Task, taskUser, task.Role).With(command, task.Container, task.Resources);
    }

    /// <summary>A process that asks for nothing yet.</summary>
    public static ProcessRequest Owned(ProcessKind kind, string user, string? role = null) =>
        new() { Kind = kind, User = user, Role = role ?? "*", IsPrivileged = user == ProcessRequest.Root };

    /// <summary>Adds what a command and its container ask for. The resources tell which ports are the process's own.</summary>
    public static ProcessRequest With(this ProcessRequest owner, CommandInfo command, ContainerInfo? container, Resources resources)
    {
        if (container is null && command is { Container: null, Uris.IsEmpty: true, Environment.IsEmpty: true, User: null }) return owner;

        ImmutableArray<Parameter> parameters = [.. ParametersOf(command, container, owner.HasImage)];
        string?[] images = [command.Container?.Image, container?.Docker?.Image, container?.Mesos?.Image?.Docker?.Name];
        var image = Array.Find(images, name => !string.IsNullOrEmpty(name));
        List<string> networks = [.. ValuesOf(parameters, "network"), .. UserNetworksOf(container)];
        var ownPorts = resources.RangesOf("ports");
        return owner with
        {
            NamedUser = string.IsNullOrEmpty(command.User) ? null : command.User,
            HasImage = owner.HasImage || image is not null,
            Image = image,
            Mounts = [.. MountsOf(container), .. parameters.Select(MountOf).OfType<MountRequest>()],
            Devices = [.. ValuesOf(parameters, "device")],
            Capabilities = [.. ValuesOf(parameters, "cap-add"), .. CapabilitiesOf(container?.LinuxInfo)],
            Namespaces = [.. networks.Where(IsOfContainer)],
            Networks = [.. ContainerNetworks.Named(container).Select(network => network.Name!)],
            EngineNetwork = networks.Find(network => network != "host") ?? EngineNetworkOf(container?.Docker),
            HostPorts = [.. ValuesOf(parameters, "publish").Select(HostPortOf).Where(port => ownPorts?.Contains((uint)port) != true)],
            Parameters = parameters,
            Secrets = [.. TaskSecrets.InVariables(command.Environment).Concat(TaskSecrets.In(container)).Select(secret => secret.Name)],
            Fetches = [.. command.Uris.Select(uri => uri.Value)],
        };
    }

    /// <summary>Whether this name of a Docker network stands for the namespace of another container.</summary>
    public static bool IsOfContainer(string network) => network.StartsWith("container:", StringComparison.Ordinal);

    private static IEnumerable<string> UserNetworksOf(ContainerInfo? container) =>
        container is { Docker.Network: DockerNetwork.User } ? container.NetworkInfos.Select(network => network.Name ?? "") : [];

    private static IEnumerable<Parameter> ParametersOf(CommandInfo command, ContainerInfo? container, bool hasImage)
    {
        foreach (var option in ContainerParameters.Read(command.Container?.Options ?? []))
            yield return new(option.Name, option.Value ?? "");

        foreach (var parameter in container?.Docker?.Parameters ?? [])
            yield return parameter with { Key = ContainerParameters.LongNameOf(parameter.Key) };

        if (container?.Docker is { Privileged: true }) yield return new("privileged", "true");
        if (container?.Docker?.VolumeDriver is { Length: > 0 } driver) yield return new("volume-driver", driver);

        // A task without an image has no other user, and no seccomp profile to lift.
        hasImage |= command.Container is not null || container is { Docker: not null } or { Mesos.Image: not null };
        if (hasImage && ContainerSupport.UserInImage(command) is { } user) yield return new("user", user);

        var seccomp = container?.LinuxInfo?.Seccomp;
        if (hasImage && seccomp is { Unconfined: true }) yield return new("security-opt", "seccomp=unconfined");
        if (seccomp is { ProfileName.Length: > 0 }) yield return new("security-opt", "seccomp=" + seccomp.ProfileName);
    }

    private static IEnumerable<string> ValuesOf(ImmutableArray<Parameter> parameters, string name) =>
        parameters.Where(parameter => parameter.Key == name).Select(parameter => parameter.Value);

    private static IEnumerable<string> CapabilitiesOf(LinuxInfo? linux)
    {
        CapabilityInfo?[] sets = [linux?.CapabilityInfo, linux?.BoundingCapabilities, linux?.EffectiveCapabilities];
        return sets.SelectMany(set => set?.Capabilities ?? []).Select(capability => capability.ToString());
    }

    private static string? EngineNetworkOf(DockerInfo? docker) => docker?.Network switch
    {
        null or DockerNetwork.Host => null,
        var other => other.ToString(),
    };

    /// <summary>Reads <c>[ADDRESS:]HOST:CONTAINER</c>. Anything else counts as port 0, which no grant has.</summary>
    private static int HostPortOf(string published)
    {
        var parts = published.Split(':');
        return parts.Length >= 2 && ushort.TryParse(parts[^2], NumberStyles.None, CultureInfo.InvariantCulture, out var port) ? port : 0;
    }

    private static IEnumerable<MountRequest> MountsOf(ContainerInfo? container)
    {
        var hasDriver = container?.Docker?.VolumeDriver is { Length: > 0 };
        return (container?.Volumes ?? []).Select(volume =>
            new MountRequest(KindOf(volume, hasDriver), SourceOf(volume), volume.ContainerPath, volume.Mode == VolumeMode.Ro));
    }

    private static string SourceOf(Volume volume) => volume.Source?.Csi?.Name ?? volume.SourcePath ?? "";

    private static MountKind KindOf(Volume volume, bool hasDriver) => volume switch
    {
        { Image: not null } => MountKind.Unlisted,
        { Source.HostPath.MountPropagation.Mode: MountPropagationMode.Bidirectional } => MountKind.Unlisted,
        { Source.Csi: { } csi } => CsiPrivileges.KindOf(csi),
        { Source.DockerVolume.DriverOptions.IsEmpty: false } => MountKind.NamedWithOptions,
        { Source.DockerVolume: not null } => MountKind.Named,
        { Source.File: not null, SourcePath: null } => MountKind.Secret,
        { Source: null, HostPath: null } => MountKind.Empty,
        { SourcePath: null } => MountKind.Unlisted,
        { HostPath: [not '/', ..] } when hasDriver => MountKind.Named,
        { SourcePath: var path } when !MountPaths.StaysInSandbox(path) => MountKind.HostPath,
        { Source.SandboxPath.Type: SandboxPathType.Parent } => MountKind.ParentSandbox,
        _ => MountKind.Sandbox,
    };

    private static MountRequest? MountOf(Parameter parameter) => (parameter.Key, parameter.Value.Split(':')) switch
    {
        ("tmpfs", [var target, ..]) => new(MountKind.Empty, "", target, IsReadOnly: false),
        ("volume", [var target]) => new(MountKind.Empty, "", target, IsReadOnly: false),
        ("volume", [['/', ..] source, var target, .. var mode]) => new(MountKind.HostPath, source, target, mode is ["ro"]),
        ("volume", [var name, var target, .. var mode]) => new(MountKind.Named, name, target, mode is ["ro"]),
        _ => null,
    };
}
