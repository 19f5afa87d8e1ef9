using MesosOrleans.Values;
using MesosOrleans.Wire;

namespace MesosOrleans.Protocol;

/// <summary>What an agent says of its machine (mesos.SlaveInfo).</summary>
[GenerateSerializer, Immutable, Alias("mesos.SlaveInfo"), Message]
public sealed record SlaveInfo
{
    /// <summary>The name that it is reached by.</summary>
    [Id(1)]
    public required string Hostname { get; init; }

    /// <summary>The port of the agent's HTTP endpoints.</summary>
    [Id(8)]
    public int Port { get; init; } = 5051;

    /// <summary>Everything that tasks on it may use together.</summary>
    [Id(3)]
    public Resources Resources { get; init; } = Resources.Empty;

    /// <summary>Free properties that schedulers may look at.</summary>
    [Id(5)]
    public Attributes Attributes { get; init; } = Attributes.Empty;

    /// <summary>Null until the registrar has admitted it.</summary>
    [Id(6)]
    public SlaveId? Id { get; init; }

    /// <summary>True if the agent keeps what a restarted agent needs to take its tasks over.</summary>
    [Id(7), Wire(ZeroByDefault = true, V1 = WireAttribute.Absent)]
    public bool Checkpoint { get; init; }

    /// <summary>The agent's region and zone; null without <c>--domain</c>.</summary>
    [Id(10)]
    public DomainInfo? Domain { get; init; }

    /// <summary>The agent gives each task its own GPUs. Otherwise it only counts <c>gpus</c>.</summary>
    [Id(110)]
    internal bool AssignsGpus { get; init; }

    /// <summary>Written by the masters alone: only frameworks with GPU_RESOURCES are offered the agent.</summary>
    [Id(111)]
    internal bool NeedsGpuCapability { get; init; }

    /// <summary>Written by the masters alone: the agent is in another region than they are.</summary>
    [Id(112)]
    internal bool IsRemote { get; init; }

    /// <summary>The agent would run a team's images in a user namespace, and its kernel or file system cannot.</summary>
    [Id(113)]
    internal bool LacksUserNamespaces { get; init; }

    /// <summary>As whom its agent was authenticated when it was admitted: nobody else may come back as this slave. Written by the registrar alone; null without authentication.</summary>
    [Id(100)]
    public string? Principal { get; init; }

    /// <summary>The address of the agent's HTTP endpoints as text; null if the agent did not say. Ours.</summary>
    [Id(101)]
    public string? Ip { get; init; }

    /// <summary>The <c>ip:port</c> of a Mesos agent that has registered over libprocess; null for any other.</summary>
    [Id(102)]
    internal string? LibprocessAddress { get; init; }

    /// <summary>The release that such an agent runs.</summary>
    [Id(103)]
    internal string? MesosVersion { get; init; }
}
