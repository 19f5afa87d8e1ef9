using System.Collections.Immutable;
using MesosOrleans.Wire;

namespace MesosOrleans.Protocol;

/// <summary>What a framework says of itself when it subscribes (mesos.FrameworkInfo).</summary>
[GenerateSerializer, Immutable, Alias("mesos.FrameworkInfo"), Message, Sparse]
public sealed record FrameworkInfo
{
    /// <summary>The operating system's user that its tasks run as; empty means the user of the scheduler's process.</summary>
    [Id(1), Wire(Required = true)]
    public string User { get; init; } = "";

    /// <summary>Shown to people; need not be unique.</summary>
    [Id(2)]
    public required string Name { get; init; }

    /// <summary>Null to register anew; a former ID to take that framework over.</summary>
    [Id(3)]
    public FrameworkId? Id { get; init; }

    /// <summary>How long, in seconds, its tasks are kept after its scheduler is gone. 0, the default: it ends at once.</summary>
    [Id(4), Wire(ZeroByDefault = true)]
    public double FailoverTimeout { get; init; }

    /// <summary>True if its tasks shall outlive the agent's process.</summary>
    [Id(5), Wire(ZeroByDefault = true)]
    public bool Checkpoint { get; init; }

    /// <summary>Whose resources it is offered besides those of <c>*</c>.</summary>
    [Id(6), Wire(Deprecated = true)]
    public string Role { get; init; } = "*";

    /// <summary>All its roles, in the form of those with <see cref="FrameworkCapabilityType.MultiRole"/> (since Mesos 1.3). Empty: <see cref="Role"/> is the only one.</summary>
    [Id(12)]
    public ImmutableArray<string> Roles { get; init; } = [];

    /// <summary>Where its scheduler runs.</summary>
    [Id(7)]
    public string Hostname { get; init; } = "";

    /// <summary>Who it authenticates as; null without authentication.</summary>
    [Id(8)]
    public string? Principal { get; init; }

    /// <summary>Where people find its own pages; null without any (since Mesos 0.23).</summary>
    [Id(9)]
    public string? WebuiUrl { get; init; }

    /// <summary>What its scheduler understands of later releases (since Mesos 0.23).</summary>
    [Id(10)]
    public ImmutableArray<FrameworkCapability> Capabilities { get; init; } = [];

    /// <summary>Marks for people and tools (since Mesos 0.23).</summary>
    [Id(11), Wire(Wraps = "labels")]
    public ImmutableArray<Label> Labels { get; init; } = [];

    /// <summary>As whom it can be offered something, each role once: mostly one.</summary>
    public ImmutableArray<string> AllRoles() => Roles.IsEmpty ? [Role] : [.. Roles.Distinct(StringComparer.Ordinal)];

    /// <summary>Whether its scheduler says that it understands this.</summary>
    public bool Has(FrameworkCapabilityType type)
    {
        foreach (var capability in Capabilities)
        {
            if (capability.Type == type)
                return true;
        }

        return false;
    }
}

/// <summary>One thing that a scheduler understands (mesos.FrameworkInfo.Capability); null: one that this version does not know.</summary>
[GenerateSerializer, Immutable, Alias("mesos.FrameworkInfo.Capability"), Message]
public sealed record FrameworkCapability([property: Id(1)] FrameworkCapabilityType? Type);

/// <summary>What schedulers may understand (mesos.FrameworkInfo.Capability.Type). Those that are not spoken of change nothing here.</summary>
[WireEnum]
public enum FrameworkCapabilityType
{
    /// <summary>A kind that this version does not know.</summary>
    Unknown = 0,

    /// <summary>Resources that can be taken back.</summary>
    RevocableResources = 1,

    /// <summary>The state <c>TASK_KILLING</c>.</summary>
    TaskKillingState = 2,

    /// <summary>GPUs.</summary>
    GpuResources = 3,

    /// <summary>Resources that several tasks use.</summary>
    SharedResources = 4,

    /// <summary>States that say more than <c>TASK_LOST</c> does: the scheduler is told these.</summary>
    PartitionAware = 5,

    /// <summary>Several roles: offers say for which one they are.</summary>
    MultiRole = 6,

    /// <summary>Reservations within reservations: resources say whose they are by a list.</summary>
    ReservationRefinement = 7,

    /// <summary>Regions of agents.</summary>
    RegionAware = 8,
}
