using System.Collections.Immutable;
using MesosOrleans.Protocol;
using MesosOrleans.Values;

namespace MesosOrleans.AgentHost.Containerizers;

/// <summary>What to start.</summary>
internal sealed record ContainerSpec
{
    /// <summary>A UUID.</summary>
    public required ContainerId Id { get; init; }

    /// <summary>The executor's container, if this one is nested in it.</summary>
    public ContainerId? Parent { get; init; }

    /// <summary>Whether this nested container runs in its parent's cgroups, and has none of its own.</summary>
    public bool SharesCgroups { get; init; }

    /// <summary>The cgroups that such a container is launched in.</summary>
    public ImmutableArray<Mesos.CgroupMembership> ParentCgroups { get; init; } = [];

    public required FrameworkId FrameworkId { get; init; }

    public required ExecutorId ExecutorId { get; init; }

    /// <summary>Of the executor; shown with the container's usage.</summary>
    public string ExecutorName { get; init; } = "";

    /// <summary>Of the executor; shown with the container's usage.</summary>
    public string Source { get; init; } = "";

    /// <summary>What its owner has asked for, before the agent has added anything. Null for a recovered container.</summary>
    public ProcessRequest? Request { get; init; }

    /// <summary>The privileges of <see cref="Request"/>: those from the masters, and those of the agent's flags.</summary>
    public ImmutableArray<string> Granted { get; init; } = [];

    /// <summary>Set once the gate has passed <see cref="Request"/>. No containerizer launches a spec without it.</summary>
    public Admission? Admission { get; init; }

    /// <summary>For <c>/bin/sh -c</c>; with <see cref="Arguments"/> the program.</summary>
    public required string Command { get; init; }

    /// <summary>The arguments of a program that is executed without a shell, its own name first; null for a shell command.</summary>
    public ImmutableArray<string>? Arguments { get; init; }

    /// <summary>Fetched into the sandbox before the command starts.</summary>
    public ImmutableArray<CommandUri> Uris { get; init; } = [];

    /// <summary>Full path of the sandbox: it starts there, and there are its <c>stdout</c> and <c>stderr</c>.</summary>
    public required string Directory { get; init; }

    /// <summary>All variables.</summary>
    public required IReadOnlyDictionary<string, string> Environment { get; init; }

    /// <summary>Who it runs as; null is the agent's own user.</summary>
    public string? User { get; init; }

    /// <summary>Set if <see cref="User"/> is a team's.</summary>
    public TeamIdentity? Team { get; init; }

    /// <summary>What the masters allow its team. Null if they have not seen this container.</summary>
    public TeamTerms? Terms { get; init; }

    /// <summary>Set once the agent has given it a place in its team's cgroup.</summary>
    public Teams.TeamCgroup? TeamCgroup { get; init; }

    public Teams.TeamMark? TeamMark { get; init; }

    /// <summary>Whether it, or what it starts, runs in its team's user namespace.</summary>
    public bool KeepsOwners { get; init; }

    /// <summary>The first process of its parent, if both are walled in and have no image.</summary>
    public Mesos.ProcessMark? ParentProcess { get; init; }

    /// <summary>What it needs inside its team's walls, besides its sandbox and its own volumes.</summary>
    public ImmutableArray<string> KeptPaths { get; init; } = [];

    /// <summary>What it may use at first.</summary>
    public required Resources Resources { get; init; }

    /// <summary>What its GPUs need. Null means that it has none.</summary>
    public DeviceEdits? Devices { get; init; }

    /// <summary>How far the container may burst at first.</summary>
    public ResourceLimits Limits { get; init; }

    /// <summary>What the framework asks of the container itself, for isolators that know it; null for nothing.</summary>
    public ContainerInfo? Container { get; init; }

    /// <summary>What a container with an image must mount, so that the sandbox's links to persistent volumes work inside it.</summary>
    public ImmutableArray<Volume> PersistentVolumes { get; init; } = [];

    /// <summary>The image that the command asks for, as Mesos 0.19 has it; null for none.</summary>
    public CommandContainerInfo? CommandContainer { get; init; }

    /// <summary>What an external program is told; null on an agent without one.</summary>
    public External.ExternalRequest? External { get; init; }

    /// <summary>The first task, if it came with stored secrets.</summary>
    public TaskInfo? SecretsOf { get; init; }

    /// <summary>What the agent prepares for a service or job.</summary>
    public TaskSetup? Setup { get; init; }

    /// <summary>The network that the agent has made for the container or its parent; null if it has made none.</summary>
    public Networks.ContainerNetwork? Network { get; init; }

    /// <summary>The size of the <c>/dev/shm</c> that it shares with its siblings; null if it shares none.</summary>
    public uint? SharedMemoryMegabytes { get; init; }

    /// <summary>The services whose addresses it gets.</summary>
    public IReadOnlyList<string> Uses { get; init; } = [];

    /// <summary>Null if its logs do not rotate.</summary>
    public Sandboxes.LogPolicy? Logs { get; init; }

    /// <summary>Whether an executor may run in it. Only then does its sandbox get a socket.</summary>
    public bool HasExecutor { get; init; }

    /// <summary>Whether it is the default executor, which rotates the logs of its tasks.</summary>
    public bool RunsGroups { get; init; }

    /// <summary>The time that it gets to end if no agent can say, as when its launcher gets SIGTERM. Null for the default.</summary>
    public TimeSpan? Grace { get; init; }

    /// <summary>Whether it outlives the agent. Needs a <see cref="RunDirectory"/>.</summary>
    public bool Checkpoint { get; init; }

    /// <summary>Full path of an existing directory (the run's below <c>meta/</c>) where a restarted agent finds it again.</summary>
    public string? RunDirectory { get; init; }

    /// <summary>How long it goes on without an agent, if it outlives it.</summary>
    public TimeSpan RecoveryTimeout { get; init; }

    /// <exception cref="InvalidOperationException">The gate was not asked.</exception>
    public Admission DemandAdmission() => Admission ?? throw new InvalidOperationException($"container {Id} has not passed the gate");

    /// <summary>Replaces the container of a command, also in what an external program is told.</summary>
    public ContainerSpec With(ContainerInfo? container) => this with
    {
        Container = container,
        External = External is { Task: { } task } request ? request with { Task = task with { Container = container } } : External,
    };
}
