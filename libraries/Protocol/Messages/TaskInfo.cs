using System.Collections.Immutable;
using MesosOrleans.Values;
using MesosOrleans.Wire;

namespace MesosOrleans.Protocol;

/// <summary>A task as its scheduler asks for it (mesos.TaskInfo): a command, or something for an executor.</summary>
[GenerateSerializer, Immutable, SuppressReferenceTracking, Alias("mesos.TaskInfo"), Message, Sparse]
public sealed record TaskInfo
{
    /// <summary>Shown to people.</summary>
    [Id(1)]
    public required string Name { get; init; }

    /// <summary>Unique among the framework's unfinished tasks.</summary>
    [Id(2)]
    public required TaskId TaskId { get; init; }

    /// <summary>The slave of the offer that it is launched with.</summary>
    [Id(3)]
    public required SlaveId SlaveId { get; init; }

    /// <summary>What it uses; contained in the offer.</summary>
    [Id(4)]
    public required Resources Resources { get; init; }

    /// <summary>The executor that shall run it; null for a command task.</summary>
    [Id(5)]
    public ExecutorInfo? Executor { get; init; }

    /// <summary>The command; null for a task of an executor.</summary>
    [Id(7)]
    public CommandInfo? Command { get; init; }

    /// <summary>For the executor; the masters do not look into it.</summary>
    [Id(6)]
    public ImmutableArray<byte> Data { get; init; } = [];

    /// <summary>Tells whether the task is well; null without one (since Mesos 0.20; 0.19 has it in the command).</summary>
    [Id(8)]
    public HealthCheck? HealthCheck { get; init; }

    /// <summary>The container that a command task shall run in; null without one (since Mesos 0.20).</summary>
    [Id(9)]
    public ContainerInfo? Container { get; init; }

    /// <summary>Marks for people and tools (since Mesos 0.22).</summary>
    [Id(10), Wire(Wraps = "labels")]
    public ImmutableArray<Label> Labels { get; init; } = [];

    /// <summary>How others find what it serves; null if it is not said (since Mesos 0.22).</summary>
    [Id(11)]
    public DiscoveryInfo? Discovery { get; init; }

    /// <summary>What its framework wants to know of it; null for nothing (since Mesos 1.2).</summary>
    [Id(13)]
    public CheckInfo? Check { get; init; }

    /// <summary>How it is to be killed; null for the executor's habit (since Mesos 0.29).</summary>
    [Id(12)]
    public KillPolicy? KillPolicy { get; init; }

    /// <summary>How long it may run; then it is ended and fails. Null for as long as it wants. For tasks without an executor of their own (since Mesos 1.6).</summary>
    [Id(14)]
    public TimeSpan? MaxCompletionTime { get; init; }

    /// <summary>The cpus and mem that the task may burst to, at or above its resources (since Mesos 1.10).</summary>
    [Id(15), Wire(IsMap = true)]
    public ImmutableArray<TaskLimit> Limits { get; init; } = [];

    /// <summary>As which of its framework's roles it runs: the masters know it by the offer. Null: as <c>*</c>. Ours, not of Mesos.</summary>
    [Id(100)]
    public string? Role { get; init; }

    /// <summary>The role in the <c>allocation_info</c> of the resources. The masters compare it with the offer's, and clear it.</summary>
    [Id(110)]
    public string? AllocatedRole { get; init; }

    /// <summary>The first task of the group that it belongs to, which starts as a whole or not at all; null without one. Ours.</summary>
    [Id(101)]
    public TaskId? Group { get; init; }

    [Id(111)]
    internal SecretDelivery? Secrets { get; init; }

    /// <summary>The agent sets this for a task of the default executor, and keeps it in its checkpoint.</summary>
    [Id(112)]
    internal GroupIsolation Isolation { get; init; }

    /// <summary>The masters set this for a task that needs privileges, whatever its scheduler has sent.</summary>
    [Id(113)]
    internal LaunchGrant? Grant { get; init; }

    [Id(114)]
    internal TaskSetup? Setup { get; init; }
}

/// <summary>A limit of a task: an entry of the map that <see cref="TaskInfo.Limits"/> is on the wire.</summary>
/// <param name="Key">The resource's name.</param>
/// <param name="Value">How much of it.</param>
[GenerateSerializer, Immutable, Alias("mesos.TaskInfo.LimitsEntry"), Message]
public sealed record TaskLimit([property: Id(1)] string Key, [property: Id(2)] TaskLimitValue Value);

/// <summary>A number that may be infinite (mesos.Value.Scalar).</summary>
[GenerateSerializer, Immutable, Alias("mesos.TaskInfo.LimitsEntry.Value"), Message]
public sealed record TaskLimitValue([property: Id(1)] double Value);

/// <summary>How a task is to be killed (mesos.KillPolicy).</summary>
[GenerateSerializer, Immutable, Alias("mesos.KillPolicy"), Message]
public sealed record KillPolicy
{
    /// <summary>From the request to end to the end by force; null for the executor's habit.</summary>
    [Id(1)]
    public TimeSpan? GracePeriod { get; init; }

    /// <summary>Who kills the task and why, for its timeline.</summary>
    [Id(100)]
    internal string? Reason { get; init; }
}
