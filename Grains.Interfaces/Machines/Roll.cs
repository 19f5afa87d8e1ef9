using System.Collections.Immutable;

namespace MesosOrleans.Machines;

internal enum RollState
{
    Running,
    Paused,

    /// <summary>A machine failed. The roll can be resumed or cancelled.</summary>
    Failed,
    Done,
    Cancelled,
}

/// <summary>What must have happened to a machine before its action counts as done.</summary>
internal enum ActionProof
{
    None,

    /// <summary>The agent is a new process.</summary>
    Restart,

    /// <summary>The machine has a new boot ID.</summary>
    Reboot,
}

/// <summary>Rolling maintenance. Each selected machine is in exactly one of the four lists.</summary>
[GenerateSerializer, Immutable, Alias("mesos.Roll")]
internal sealed record Roll
{
    [Id(0)]
    public int Id { get; init; }

    [Id(1)]
    public required RollRequest Request { get; init; }

    [Id(2)]
    public required string By { get; init; }

    [Id(3)]
    public RollState State { get; init; }

    [Id(4)]
    public DateTimeOffset StartedAt { get; init; }

    [Id(5)]
    public DateTimeOffset? EndedAt { get; init; }

    /// <summary>What the roll waits for, or why it stopped.</summary>
    [Id(6)]
    public string? Detail { get; init; }

    [Id(7)]
    public ImmutableArray<string> Pending { get; init; } = [];

    /// <summary>Includes machines that failed.</summary>
    [Id(8)]
    public ImmutableArray<string> Active { get; init; } = [];

    [Id(9)]
    public ImmutableArray<string> Done { get; init; } = [];

    [Id(10)]
    public ImmutableArray<string> Skipped { get; init; } = [];
}
