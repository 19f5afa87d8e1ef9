using System.Collections.Immutable;
using MesosOrleans.Protocol;

namespace MesosOrleans.ExternalContainerizer.Plans;

/// <summary>A container as it shall be, in no backend's words.</summary>
internal sealed record ContainerPlan
{
    /// <summary>Where the sandbox is inside of each container, as Mesos has it since 0.20.</summary>
    public const string Sandbox = "/mnt/mesos/sandbox";

    public required string Id { get; init; }

    /// <summary>Full path of the sandbox on this machine.</summary>
    public required string Directory { get; init; }

    /// <summary>The file in the sandbox that takes the standard output: the log itself, or a pipe if the log rotates.</summary>
    public string Stdout { get; init; } = "stdout";

    public string Stderr { get; init; } = "stderr";

    /// <summary>Whether the agent has made an input pipe in the sandbox. Only the OCI backend connects it.</summary>
    public bool HasInput { get; init; }

    /// <summary>What the launch asks for, as the gate reads it.</summary>
    public required ProcessRequest Request { get; init; }

    public required ImageName Image { get; init; }

    /// <summary>True to fetch the image even if it is there.</summary>
    public bool ForcePull { get; init; }

    /// <summary>What stands before the arguments; null for what the image says.</summary>
    public ImmutableArray<string>? Entrypoint { get; init; }

    /// <summary>None: what the image says, unless there is an entrypoint.</summary>
    public ImmutableArray<string> Arguments { get; init; } = [];

    /// <summary>Each name once, over those of the image.</summary>
    public ImmutableSortedDictionary<string, string> Environment { get; init; } = ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>Files of variables, under those above: full paths, or from the sandbox on.</summary>
    public ImmutableArray<string> EnvironmentFiles { get; init; } = [];

    /// <summary>A user of the image, as <c>user</c>, <c>uid</c>, <c>user:group</c> or <c>uid:gid</c>; null for what the image says.</summary>
    public string? User { get; init; }

    /// <summary>The supplementary groups that the task's user has on this machine.</summary>
    public ImmutableArray<uint> Groups { get; init; } = [];

    /// <summary>True if no program in it may become somebody else, as those may that belong to root and say so.</summary>
    public bool GainsNoPrivileges { get; init; }

    /// <summary>The task's user on this machine.</summary>
    public uint OwnerId { get; init; }

    /// <summary>Set for a container in its team's user namespace. The image and the options then choose its user, as for root.</summary>
    public Linux.TeamIds? Ids { get; init; }

    /// <summary>The cgroup of its team, below the hierarchy.</summary>
    public string? CgroupParent { get; init; }

    /// <summary>Docker's cgroups lie outside the team's, so there each container gets the team's limit of processes.</summary>
    public uint? MaxProcesses { get; init; }

    /// <summary>False for a team that lacks <see cref="Privileges.AgentLogins"/>.</summary>
    public bool MayUseAgentLogins { get; init; } = true;

    /// <summary>The agent or a parameter asks for the kernel's no-new-privileges, although the image may choose the user.</summary>
    public bool IsConfined { get; init; }

    /// <summary>Null leaves the choice to <see cref="ImageCommand"/>.</summary>
    public string? WorkingDirectory { get; init; }

    /// <summary>True if the container sees directories of the machine. See <see cref="ChdirCommand"/>.</summary>
    public bool EntersDirectoryAsUser { get; init; }

    /// <summary>True for the image of a MESOS container, for which Mesos has other rules than <c>docker run</c>.</summary>
    public bool IsMesosImage { get; init; }

    /// <summary>Null for the image's.</summary>
    public string? StopSignal { get; init; }

    public ImmutableArray<Rlimit> Rlimits { get; init; } = [];

    public int? OomScore { get; init; }

    public long? ShmBytes { get; init; }

    /// <summary>Mount options by path.</summary>
    public ImmutableSortedDictionary<string, string> Tmpfs { get; init; } = ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>Whether the first process is an init that forwards signals and reaps orphans; null for the backend's default.</summary>
    public bool? Init { get; init; }

    public string? Hostname { get; init; }

    public ImmutableArray<VolumeMount> Volumes { get; init; } = [];

    /// <summary>Paths on this machine of the persistent volumes that the container's user is to own.</summary>
    public ImmutableArray<string> OwnedVolumes { get; init; } = [];

    public ImmutableArray<VolumeSeed> Seeds { get; init; } = [];

    /// <summary><c>host</c>, <c>none</c>, <c>bridge</c> or what else a backend knows; null for the backend's own choice.</summary>
    public string? Network { get; init; }

    /// <summary>The directory with the namespace and name files of the network that the agent has made, if any.</summary>
    public string? NetworkDirectory { get; init; }

    public ImmutableArray<PublishedPort> Ports { get; init; } = [];

    /// <summary>The task's ports, which those are given to that the image exposes, unless ports were mapped.</summary>
    public ImmutableArray<int> OwnPorts { get; init; } = [];

    public bool Privileged { get; init; }

    /// <summary>What its GPUs need, apart from variables.</summary>
    public DeviceEdits Devices { get; init; } = DeviceEdits.None;

    /// <summary>The CPUs that it may run on, such as <c>0-3</c> or <c>0,1</c>; null for all.</summary>
    public string? CpuSet { get; init; }

    public DockerOnly Docker { get; init; } = new();

    public required ContainerLimits Limits { get; init; }

    /// <summary>What finds it again after a restart of anything.</summary>
    public required ImmutableSortedDictionary<string, string> Labels { get; init; }
}

/// <summary>A directory of this machine inside the container; without a source a new one.</summary>
internal sealed record VolumeMount(string? Source, string Target, bool IsReadOnly = false)
{
    /// <summary>The agent has chosen the source, and the task's user need not reach it.</summary>
    public bool IsOfAgent { get; init; }

    /// <summary>The source is a mount that exists only during the launch.</summary>
    public bool IsStaged { get; init; }

    /// <summary>The source is the data of a volume that a project shares.</summary>
    public bool IsOfGroup { get; init; }
}

/// <summary>A volume of Docker's engine, which outlives the container.</summary>
internal sealed record NamedVolume(string Name, string Target, bool IsReadOnly)
{
    public string? Driver { get; init; }

    public ImmutableArray<Parameter> Options { get; init; } = [];

    public static bool IsName(string text) =>
        text.Length > 0 && char.IsAsciiLetterOrDigit(text[0]) && !text.Contains('/', StringComparison.Ordinal);
}

/// <summary>A port of this machine that leads to one of the container.</summary>
internal sealed record PublishedPort(int HostPort, int ContainerPort, string Protocol = "tcp", string HostAddress = "");

/// <summary>Options of <c>docker run</c> that need the engine, apart from name resolution and <see cref="Unconfined"/>.</summary>
internal sealed record DockerOnly
{
    public const string Unconfined = "seccomp=unconfined";

    public ImmutableArray<NamedVolume> Volumes { get; init; } = [];

    public string? VolumeDriver { get; init; }

    public string? LogDriver { get; init; }

    public ImmutableSortedDictionary<string, string> LogOptions { get; init; } = ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>True if the engine must see the output. Options without a driver are for the engine's default one.</summary>
    public bool IsLogged => LogDriver is null ? !LogOptions.IsEmpty : LogDriver != "none";

    public ImmutableArray<string> CapAdd { get; init; } = [];

    public ImmutableArray<string> CapDrop { get; init; } = [];

    public ImmutableArray<string> Devices { get; init; } = [];

    public ImmutableArray<string> Expose { get; init; } = [];

    public ImmutableArray<string> Dns { get; init; } = [];

    public ImmutableArray<string> DnsSearch { get; init; } = [];

    public ImmutableArray<string> ExtraHosts { get; init; } = [];

    public ImmutableArray<string> Links { get; init; } = [];

    public ImmutableArray<string> VolumesFrom { get; init; } = [];

    public ImmutableArray<string> SecurityOptions { get; init; } = [];

    /// <summary>The first that says something; null if none does. For backends that have none of them.</summary>
    public string? Any =>
        CapAdd.Length > 0 ? "cap-add"
        : CapDrop.Length > 0 ? "cap-drop"
        : Devices.Length > 0 ? "device"
        : Expose.Length > 0 ? "expose"
        : Volumes.Length > 0 ? $"volume {Volumes[0].Name}"
        : VolumeDriver is not null ? "volume-driver"
        : IsLogged ? "log-driver"
        : Links.Length > 0 ? "link"
        : VolumesFrom.Length > 0 ? "volumes-from"
        : SecurityOptions.Any(option => option != Unconfined) ? "security-opt"
        : null;
}
