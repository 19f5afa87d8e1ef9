using System.Collections.Immutable;

namespace MesosOrleans.Machines;

/// <summary>The body of <c>POST /machines/drain</c>.</summary>
[GenerateSerializer, Immutable, Alias("mesos.DrainRequest")]
internal sealed record DrainRequest
{
    /// <summary>Host names, or agent IDs to drain only some agents of a machine.</summary>
    [Id(0)]
    public ImmutableArray<string> Machines { get => field.IsDefault ? [] : field; init; }

    [Id(1)]
    public string? Reason { get; init; }

    /// <summary>Defaults to <c>--drain_timeout</c>.</summary>
    [Id(2)]
    public double? TimeoutSeconds { get; init; }

    /// <summary>At the deadline, the drain overrides the budget instead of failing.</summary>
    [Id(3)]
    public bool Force { get; init; }

    [Id(4)]
    public double? MaxGraceSeconds { get; init; }
}

/// <summary>The body of <c>POST /machines/undrain</c>.</summary>
[GenerateSerializer, Immutable, Alias("mesos.UndrainRequest")]
internal sealed record UndrainRequest
{
    /// <summary>Host names or agent IDs.</summary>
    [Id(0)]
    public ImmutableArray<string> Machines { get => field.IsDefault ? [] : field; init; }

    [Id(1)]
    public string? Reason { get; init; }

    /// <summary>The operator states that the machines' former agents have left no volumes that matter.</summary>
    [Id(2)]
    public bool? ForgetVolumes { get; init; }
}

/// <summary>The body of <c>POST /machines/roll</c>.</summary>
[GenerateSerializer, Immutable, Alias("mesos.RollRequest")]
internal sealed record RollRequest
{
    [Id(0)]
    public required string Action { get; init; }

    /// <summary>Host names, which may contain * and ?, or agent IDs.</summary>
    [Id(1)]
    public ImmutableArray<string> Machines { get => field.IsDefault ? [] : field; init; }

    /// <summary>A machine must have all of these, each written as <c>name:value</c>.</summary>
    [Id(2)]
    public ImmutableArray<string> Attributes { get => field.IsDefault ? [] : field; init; }

    [Id(3)]
    public string? Reason { get; init; }

    [Id(4)]
    public ActionProof Expect { get; init; }

    /// <summary>The most machines at once. By default, only the budget limits them.</summary>
    [Id(5)]
    public int? Parallel { get; init; }

    /// <summary>For each drain. Defaults to <c>--drain_timeout</c>.</summary>
    [Id(6)]
    public double? TimeoutSeconds { get; init; }

    /// <summary>At its deadline, a drain kills the remaining tasks instead of failing.</summary>
    [Id(7)]
    public bool Force { get; init; }

    [Id(8)]
    public double? MaxGraceSeconds { get; init; }

    /// <summary>Defaults to <c>--machine_probation</c>.</summary>
    [Id(9)]
    public double? ProbationSeconds { get; init; }
}

/// <summary>The requests that have no arguments.</summary>
internal enum MachinesCommand
{
    PauseRoll,
    ResumeRoll,
    CancelRoll,
    PauseRepair,
    ResumeRepair,
}

/// <summary>A request changed nothing.</summary>
/// <param name="Message">Names the input and what to do.</param>
/// <param name="IsConflict">The request is valid, but not in the current state.</param>
[GenerateSerializer, Immutable, Alias("mesos.MachineRefusal")]
internal sealed record MachineRefusal([property: Id(0)] string Message, [property: Id(1)] bool IsConflict = false);
