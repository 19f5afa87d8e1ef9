using System.Collections.Immutable;

namespace MesosOrleans.Machines;

internal enum MachineState
{
    Up,

    /// <summary>A monitor reports an error, but the machine is still in service.</summary>
    Sick,

    /// <summary>A drain waits for room in the machine budget. The machine is still in service.</summary>
    Waiting,
    Draining,
    Drained,

    /// <summary>An action runs.</summary>
    Acting,

    /// <summary>The agent must come back and stay healthy for a while.</summary>
    Probation,

    /// <summary>The machine needs a person.</summary>
    Failed,

    /// <summary>Set by <c>/machine/down</c>.</summary>
    Down,
}

/// <summary>Who took a machine out of service.</summary>
internal enum OutageOwner
{
    Operator,
    Roll,
    Repair,
}

internal enum RepairMode
{
    Off,
    Report,
    Act,
}

/// <summary>The answer of <c>GET /machines</c>.</summary>
[GenerateSerializer, Immutable, Alias("mesos.MachinesView")]
internal sealed record MachinesView
{
    /// <summary>Sorted by name.</summary>
    [Id(0)]
    public ImmutableArray<MachineView> Machines { get; init; } = [];

    /// <summary>Oldest first. Only the last one can be unfinished.</summary>
    [Id(1)]
    public ImmutableArray<Roll> Rolls { get; init; } = [];

    [Id(2)]
    public int MachinesOut { get; init; }

    [Id(3)]
    public int MaxMachinesOut { get; init; }

    [Id(4)]
    public RepairMode Repair { get; init; }

    /// <summary>Why repair holds back: it is paused, or too many machines are sick.</summary>
    [Id(5)]
    public string? RepairStopped { get; init; }
}

/// <summary>A machine is a host name in lower case, with all agents that have that name.</summary>
[GenerateSerializer, Immutable, Alias("mesos.MachineView")]
internal sealed record MachineView
{
    [Id(0)]
    public required string Name { get; init; }

    [Id(1)]
    public MachineState State { get; init; }

    [Id(2)]
    public OutageOwner? Owner { get; init; }

    /// <summary>The principal who ordered the drain or roll, or "repair".</summary>
    [Id(3)]
    public string? By { get; init; }

    [Id(4)]
    public string? Reason { get; init; }

    [Id(5)]
    public DateTimeOffset? Since { get; init; }

    [Id(6)]
    public DateTimeOffset? Deadline { get; init; }

    /// <summary>What the machine waits for, why it failed, or what repair would do.</summary>
    [Id(7)]
    public string? Detail { get; init; }

    /// <summary>The machine counts against the budget.</summary>
    [Id(8)]
    public bool IsOut { get; init; }

    [Id(9)]
    public ImmutableArray<string> Agents { get; init; } = [];

    /// <summary>The agents that are not offered because of the state.</summary>
    [Id(10)]
    public ImmutableArray<string> CordonedAgents { get; init; } = [];

    [Id(11)]
    public int Tasks { get; init; }

    /// <summary>The actions that its agents or the silo have.</summary>
    [Id(12)]
    public ImmutableArray<string> Actions { get; init; } = [];

    [Id(13)]
    public ImmutableArray<Observation> Observations { get; init; } = [];

    /// <summary>Oldest first.</summary>
    [Id(14)]
    public ImmutableArray<MachineEvent> History { get; init; } = [];
}

/// <summary>A machine entered a state.</summary>
[GenerateSerializer, Immutable, Alias("mesos.MachineEvent")]
internal sealed record MachineEvent(
    [property: Id(0)] DateTimeOffset At,
    [property: Id(1)] MachineState State,
    [property: Id(2)] OutageOwner Owner,
    [property: Id(3)] string By,
    [property: Id(4)] string Message);
