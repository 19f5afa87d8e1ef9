using System.Collections.Immutable;
using MesosOrleans.Protocol;

namespace MesosOrleans.Machines;

/// <summary>What the registry keeps about a machine that has been sick or out of service, or may have volumes.</summary>
[GenerateSerializer, Immutable, Alias("mesos.MachineRecord")]
internal sealed record MachineRecord
{
    [Id(0)]
    public required string Name { get; init; }

    [Id(1)]
    public Outage? Outage { get; init; }

    [Id(2)]
    public ImmutableArray<MachineEvent> History { get; init; } = [];

    [Id(3)]
    public ImmutableArray<Observation> Observations { get; init; } = [];

    /// <summary>Kept so that a machine without an agent still counts for its rack.</summary>
    [Id(4)]
    public Values.Attributes Attributes { get; init; } = Values.Attributes.Empty;

    /// <summary>How many of <c>--repair_actions</c> have been started.</summary>
    [Id(5)]
    public int RepairsTried { get; init; }

    /// <summary>Task failures before this no longer count against the machine.</summary>
    [Id(6)]
    public DateTimeOffset ForgivenAt { get; init; }

    /// <summary>The state that <c>/machine/down</c> or DRAIN_AGENT had set when the history last noted it.</summary>
    [Id(7)]
    public MachineState MesosState { get; init; }

    /// <summary>The present and former agents that may have volumes on the machine.</summary>
    [Id(8)]
    public ImmutableArray<RememberedAgent> Agents { get => field.IsDefault ? [] : field; init; }
}

/// <summary>What a machine's record keeps about an agent, whose volumes outlast its ID.</summary>
[GenerateSerializer, Immutable, Alias("mesos.RememberedAgent")]
internal sealed record RememberedAgent
{
    [Id(0)]
    public SlaveId Id { get; init; }

    /// <summary>A new agent with this port is the successor. Null if the entry stands for several former agents.</summary>
    [Id(1)]
    public int? Port { get; init; }

    /// <summary>The volumes that the agent showed last. It may have made others since.</summary>
    [Id(2)]
    public ImmutableArray<string> Volumes { get; init; } = [];

    /// <summary>Null while the registry lists the agent.</summary>
    [Id(3)]
    public DateTimeOffset? LeftAt { get; init; }
}

/// <summary>A machine's way out of service and back.</summary>
[GenerateSerializer, Immutable, Alias("mesos.Outage")]
internal sealed record Outage
{
    [Id(0)]
    public OutageOwner Owner { get; init; }

    [Id(1)]
    public required string By { get; init; }

    [Id(2)]
    public required string Reason { get; init; }

    [Id(3)]
    public MachineState State { get; init; }

    [Id(4)]
    public DateTimeOffset Since { get; init; }

    [Id(5)]
    public DateTimeOffset? Deadline { get; init; }

    [Id(6)]
    public string? Detail { get; init; }

    /// <summary>The budget has admitted the machine, and it is not offered.</summary>
    [Id(7)]
    public bool IsOut { get; init; }

    /// <summary>Empty for the whole machine.</summary>
    [Id(8)]
    public ImmutableArray<SlaveId> OnlyAgents { get; init; } = [];

    [Id(9)]
    public TimeSpan DrainTimeout { get; init; }

    [Id(10)]
    public bool Force { get; init; }

    [Id(11)]
    public TimeSpan? MaxGracePeriod { get; init; }

    /// <summary>The action of a roll.</summary>
    [Id(12)]
    public string? Action { get; init; }

    [Id(13)]
    public ActionProof Expect { get; init; }

    [Id(14)]
    public TimeSpan Probation { get; init; }

    /// <summary>The last action, which is stored before it starts.</summary>
    [Id(15)]
    public ActionRun? Run { get; init; }

    [Id(16)]
    public DateTimeOffset? HealthySince { get; init; }

    /// <summary>The monitors whose errors began a repair.</summary>
    [Id(17)]
    public ImmutableArray<string> Accusers { get; init; } = [];

    [Id(18)]
    public bool MayHaveVolumes { get; init; }

    /// <summary>When the agent came back during the probation.</summary>
    [Id(19)]
    public DateTimeOffset? BackSince { get; init; }
}

/// <summary>One run of an action, with what is needed to tell afterwards whether the machine is back.</summary>
[GenerateSerializer, Immutable, Alias("mesos.ActionRun")]
internal sealed record ActionRun
{
    [Id(0)]
    public required ActionOrder Order { get; init; }

    [Id(1)]
    public ActionOutcome Outcome { get; init; }

    /// <summary>The machine's agent processes before the action.</summary>
    [Id(2)]
    public ImmutableArray<Guid> Incarnations { get; init; } = [];

    [Id(3)]
    public string? BootId { get; init; }

    [Id(4)]
    public int AgentCount { get; init; }
}

/// <summary>Every write of machines or rolls includes this record, so its revision fences a replaced activation.</summary>
[GenerateSerializer, Immutable, Alias("mesos.DisruptionLedger")]
internal sealed record DisruptionLedger
{
    /// <summary>When the masters last worked on it.</summary>
    [Id(0)]
    public DateTimeOffset At { get; init; }

    [Id(1)]
    public string? RepairPausedBy { get; init; }

    [Id(2)]
    public ImmutableArray<DisruptedGroup> Groups { get; init; } = [];
}

/// <summary>A group of tasks that has not yet recovered from evictions.</summary>
[GenerateSerializer, Immutable, Alias("mesos.DisruptedGroup")]
internal sealed record DisruptedGroup
{
    [Id(0)]
    public FrameworkId Framework { get; init; }

    [Id(1)]
    public required string Name { get; init; }

    /// <summary>How many tasks it had before.</summary>
    [Id(2)]
    public int Size { get; init; }

    /// <summary>Tasks that count as down although they may still run.</summary>
    [Id(3)]
    public ImmutableArray<(SlaveId Agent, TaskId Task)> Evicted { get; init; } = [];

    [Id(4)]
    public DateTimeOffset EvictedAt { get; init; }
}
