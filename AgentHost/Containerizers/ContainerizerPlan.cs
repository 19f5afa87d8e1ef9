using System.Collections.Immutable;
using MesosOrleans.Flags;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Containerizers;

/// <summary>
/// Who runs containers, and which of them runs a given one (rules 16.2, 18.1; <c>--containerizers</c> of later versions). Alone, the external program runs everything. Beside <c>mesos</c> it runs what it has an image for, one
/// of the task's own or <c>--default_container_image</c>; <c>mesos</c> runs what needs none; the first in order that can, does.
/// </summary>
/// <param name="Order">Some of <c>mesos</c> and <c>external</c>, the preferred first.</param>
/// <param name="HasDefaultImage">True with <c>--default_container_image</c>.</param>
internal sealed record ContainerizerPlan(ImmutableArray<string> Order, bool HasDefaultImage)
{
    public const string Mesos = "mesos", External = "external", Docker = "docker";

    /// <summary>True if <c>mesos</c> can give volumes: <c>filesystem/shared</c> is in <c>--isolation</c>.</summary>
    public bool HasVolumes { get; init; }

    /// <summary><c>--max_task_rlimits</c>.</summary>
    public ImmutableDictionary<string, ulong> MaxRlimits { get; init; } = ImmutableDictionary<string, ulong>.Empty;

    /// <summary>
    /// Whether the external program is not the bundled one. Such a program may start <c>mesos-executor</c> for a command task.
    /// </summary>
    public bool HasForeignProgram => Allowance.HasForeignContainerizer;

    /// <summary>What this agent's flags allow to every task.</summary>
    public AgentAllowance Allowance { get; init; } = new([], HasForeignContainerizer: false);

    /// <summary>The same for the agent's own gate. The masters have decided what a foreign program may be asked for.</summary>
    public ImmutableArray<string> AllowedPrivileges => HasForeignProgram ? Privileges.Names : Allowance.Privileges;

    /// <summary>Whether a team's images run in the team's user namespace.</summary>
    public bool HasUserNamespaces => Allowance.Privileges.Contains(Privileges.UserNamespace);

    public bool HasExternal => Order.Contains(External);

    public bool HasMesos => Order.Contains(Mesos);

    /// <exception cref="ContainerizerException">The flags contradict each other, or one is missing; the message says which.</exception>
    public static ContainerizerPlan Of(FlagValues flags)
    {
        var isolation = flags.Get(IsolationFlags.Isolation);
        var named = flags.Get(ContainerizerFlags.Containerizers);
        var isolatesExternally = isolation.Contains(External);
        if (isolatesExternally && isolation.Length > 1)
            throw new ContainerizerException($"--isolation={string.Join(',', isolation)} combines 'external' with other isolators; "
                + "to have both, use --containerizers=external,mesos");
        if (isolatesExternally && named is { } others && !others.SequenceEqual([External]))
            throw new ContainerizerException($"--isolation=external contradicts --containerizers={string.Join(',', others)}: "
                + "remove 'external' from --isolation, and list it in --containerizers");
        var order = named ?? ImmutableArray.Create(isolatesExternally ? External : Mesos);
        if (order.Contains(Docker) && order.Contains(External))
            throw new ContainerizerException("--containerizers cannot have both docker and external: an agent calls only one program");
        if (order.Contains(External) && string.IsNullOrWhiteSpace(flags.Get(ContainerizerFlags.ContainerizerPath)))
            throw new ContainerizerException("the containerizer 'external' needs --containerizer_path, the program that runs the containers");
        if (order.Contains(Docker)) order = order.Replace(Docker, External);
        if (flags.Get(ImageFlags.Providers) is not null && !order.Contains(External)) order = order.Insert(0, External);
        return new ContainerizerPlan(order, !string.IsNullOrEmpty(flags.Get(ContainerizerFlags.DefaultContainerImage)))
        {
            Allowance = AgentAllowances.Of(flags, hasProgram: order.Contains(External)),
            MaxRlimits = flags.Get(TaskLimitFlags.MaxRlimits),
            HasVolumes = Isolators.IsolatorSet.NamesOf(isolation).Contains("filesystem/shared"),
        };
    }

    /// <summary>Who runs it; null if nobody can, which <paramref name="refusal"/> then explains.</summary>
    /// <param name="command">What the command says of its container.</param>
    /// <param name="container">What the task or executor says of it.</param>
    /// <param name="refusal">For the owner of the task; null unless refused.</param>
    public string? Choose(CommandContainerInfo? command, ContainerInfo? container, out string? refusal)
    {
        refusal = null;
        foreach (var one in Order)
        {
            if (one == Mesos ? !NeedsImage(command, container) && Lacking(container) is null : Order.Length == 1 || HasDefaultImage || NeedsImage(command, container))
                return one;
        }

        refusal = NeedsImage(command, container)
            ? "ContainerInfo is not supported: this agent has no containerizer for images; "
                + "it needs root, the packages runc and skopeo or else Docker, and no --containerizers=mesos"
            : HasMesos ? Lacking(container)
            : "the task names no image; name one, or start the agent with --default_container_image";
        return null;
    }

    /// <summary>What a container without an image asks for and <c>mesos</c> cannot give; null if there is nothing.</summary>
    private string? Lacking(ContainerInfo? container) => container switch
    {
        { Volumes: [var volume, ..] } when !HasVolumes =>
            $"the volume at '{volume.ContainerPath}' cannot be given: this agent was started without filesystem/shared in --isolation, which a container without an image needs for it",
        { Volumes: var volumes } when volumes.Any(volume => volume.Source?.DockerVolume is not null) =>
            "volumes.source.docker_volume needs a Docker container: give the task an image, or use host_path",
        _ when Allowance.CsiPlugins.IsEmpty && CsiVolumes.Any(container) =>
            "volumes.source.csi_volume needs an agent with --csi_plugin_config_dir",
        _ => ContainerSupport.Validate(container),
    };

    private static bool NeedsImage(CommandContainerInfo? command, ContainerInfo? container) =>
        command is not null || container is { Type: ContainerType.Docker } or { Mesos.Image: not null };
}
