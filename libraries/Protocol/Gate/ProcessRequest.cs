using System.Collections.Immutable;

namespace MesosOrleans.Protocol;

/// <summary>The ways in which a process comes to be started.</summary>
internal enum ProcessKind
{
    /// <summary>A command task, or a task or pod container that the default executor runs.</summary>
    Task,

    /// <summary>A custom executor, or the default executor of a group.</summary>
    Executor,

    /// <summary>A container that an executor or a person asks the agent for. The masters have not seen it.</summary>
    NestedContainer,
    Exec,
    Check,

    /// <summary>A program that the operator has installed for rolls and repair.</summary>
    Action,

    /// <summary>A program that the agent runs for itself, such as a network plugin.</summary>
    AgentTool,
}

internal enum MountKind
{
    /// <summary>A path of the machine, which is opened with the user's rights.</summary>
    HostPath,

    /// <summary>A path in the process's own sandbox.</summary>
    Sandbox,

    /// <summary>A path in the parent's sandbox.</summary>
    ParentSandbox,
    Secret,

    /// <summary>A new directory or tmpfs that ends with the container.</summary>
    Empty,

    /// <summary>A volume of Docker's engine, or of one of its drivers.</summary>
    Named,

    /// <summary>As <see cref="Named"/>, with options for the driver.</summary>
    NamedWithOptions,

    /// <summary>A volume of a CSI plugin. Its source is <c>PLUGIN/VOLUME</c>.</summary>
    External,

    /// <summary>As <see cref="External"/>, with options for the plugin.</summary>
    ExternalWithOptions,

    /// <summary>Any other kind.</summary>
    Unlisted,
}

internal sealed record MountRequest(MountKind Kind, string Source, string Target, bool IsReadOnly);

/// <summary>
/// Everything that a process asks of a machine, in one form for every way to start one. <see cref="LaunchGate"/> judges it, and
/// <see cref="ProcessRequests"/> makes it from the launch messages.
/// </summary>
internal sealed record ProcessRequest
{
    public const string Root = "root";

    public required ProcessKind Kind { get; init; }

    /// <summary>The Unix user. Together with the role, it is the owner.</summary>
    public required string User { get; init; }

    public string Role { get; init; } = "*";

    /// <summary>Whether the user is root or the agent's own. No privilege would add to what such a user has.</summary>
    public required bool IsPrivileged { get; init; }

    /// <summary>Whether the user has a <see cref="TeamIdentity"/>.</summary>
    public bool IsOfTeam { get; init; }

    /// <summary>The user that the command itself names. For a privileged owner, it replaces the image's <c>USER</c>.</summary>
    public string? NamedUser { get; init; }

    /// <summary>Whether it runs in an image, which may be the agent's default one.</summary>
    public bool HasImage { get; init; }

    public string? Image { get; init; }

    /// <summary>The name of an <see cref="ProcessKind.Action"/>.</summary>
    public string? Program { get; init; }

    public ImmutableArray<MountRequest> Mounts { get; init; } = [];

    /// <summary>Devices that it names itself. The agent assigns GPUs by the task's resources.</summary>
    public ImmutableArray<string> Devices { get; init; } = [];

    /// <summary>Capabilities beyond the default ones.</summary>
    public ImmutableArray<string> Capabilities { get; init; } = [];

    /// <summary>Namespaces of other containers that it joins.</summary>
    public ImmutableArray<string> Namespaces { get; init; } = [];

    /// <summary>CNI networks, which a nested container shares.</summary>
    public ImmutableArray<string> Networks { get; init; } = [];

    /// <summary>A network of Docker's other than the host's. A nested container cannot share it.</summary>
    public string? EngineNetwork { get; init; }

    /// <summary>Ports of the machine that it takes, although they are not its own resources.</summary>
    public ImmutableArray<int> HostPorts { get; init; } = [];

    /// <summary>All options of <c>docker run</c> under their long names, and the fields that mean the same.</summary>
    public ImmutableArray<Parameter> Parameters { get; init; } = [];

    /// <summary>The names of stored secrets.</summary>
    public ImmutableArray<string> Secrets { get; init; } = [];

    /// <summary>What the fetcher brings, as this user, from outside any image or network of the container.</summary>
    public ImmutableArray<string> Fetches { get; init; } = [];

    /// <summary>The process that it may not exceed. Null if the masters have authorized this one itself.</summary>
    public ProcessRequest? Parent { get; init; }
}
