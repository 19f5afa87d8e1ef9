using System.Collections.Immutable;
using MesosOrleans.Protocol;
using MesosOrleans.Wire;

namespace MesosOrleans.Operators;

/// <summary>What an agent answers about what is on it (mesos.agent.Response); about itself see <see cref="ProcessResponse"/>.</summary>
[Message]
internal sealed record AgentResponse
{
    [Id(1)]
    public AgentResponseType? Type { get; init; }

    [Id(9)]
    public AgentStatePart? GetState { get; init; }

    [Id(10)]
    public ContainersPart? GetContainers { get; init; }

    [Id(11)]
    public AgentFrameworksPart? GetFrameworks { get; init; }

    [Id(12)]
    public AgentExecutorsPart? GetExecutors { get; init; }

    [Id(18)]
    public OperationsPart? GetOperations { get; init; }

    [Id(13)]
    public AgentTasksPart? GetTasks { get; init; }

    [Id(15)]
    public AgentInfoPart? GetAgent { get; init; }

    [Id(14)]
    public ContainerEndPart? WaitNestedContainer { get; init; }

    [Id(16)]
    public ContainerEndPart? WaitContainer { get; init; }

    [Id(17)]
    public BarePart? GetResourceProviders { get; init; }
}

/// <summary>Kinds of answers; the numbers are not those of the calls.</summary>
[WireEnum]
internal enum AgentResponseType
{
    Unknown = 0,
    GetState = 8,
    GetContainers = 9,
    GetFrameworks = 10,
    GetExecutors = 11,
    GetTasks = 12,
    WaitNestedContainer = 13,
    GetAgent = 14,
    WaitContainer = 15,
    GetResourceProviders = 16,
    GetOperations = 17,
}

[Message]
internal sealed record AgentStatePart
{
    [Id(1)]
    public AgentTasksPart? GetTasks { get; init; }

    [Id(2)]
    public AgentExecutorsPart? GetExecutors { get; init; }

    [Id(3)]
    public AgentFrameworksPart? GetFrameworks { get; init; }
}

[Message]
internal sealed record AgentTasksPart
{
    /// <summary>Those whose executor does not take them yet.</summary>
    [Id(2)]
    public ImmutableArray<TaskSummary> QueuedTasks { get; init; } = [];

    [Id(3)]
    public ImmutableArray<TaskSummary> LaunchedTasks { get; init; } = [];

    /// <summary>Those whose end is not acknowledged yet.</summary>
    [Id(4)]
    public ImmutableArray<TaskSummary> TerminatedTasks { get; init; } = [];

    [Id(5)]
    public ImmutableArray<TaskSummary> CompletedTasks { get; init; } = [];
}

[Message]
internal sealed record AgentExecutorsPart
{
    [Id(1)]
    public ImmutableArray<AgentExecutorPart> Executors { get; init; } = [];

    [Id(2)]
    public ImmutableArray<AgentExecutorPart> CompletedExecutors { get; init; } = [];
}

[Message]
internal sealed record AgentExecutorPart([property: Id(1)] ExecutorInfo ExecutorInfo);

[Message]
internal sealed record AgentFrameworksPart
{
    [Id(1)]
    public ImmutableArray<AgentFrameworkPart> Frameworks { get; init; } = [];

    [Id(2)]
    public ImmutableArray<AgentFrameworkPart> CompletedFrameworks { get; init; } = [];
}

[Message]
internal sealed record AgentFrameworkPart([property: Id(1)] FrameworkInfo FrameworkInfo);

[Message]
internal sealed record AgentInfoPart
{
    [Id(1)]
    public SlaveInfo? AgentInfo { get; init; }
}

[Message]
internal sealed record ContainersPart
{
    [Id(1)]
    public ImmutableArray<ContainerPart> Containers { get; init; } = [];
}

[Message]
internal sealed record ContainerPart([property: Id(4)] NestedContainerId ContainerId)
{
    [Id(1)]
    public FrameworkId? FrameworkId { get; init; }

    [Id(2)]
    public ExecutorId? ExecutorId { get; init; }

    [Id(3)]
    public string? ExecutorName { get; init; }

    [Id(5)]
    public ContainerStatus? ContainerStatus { get; init; }

    [Id(6)]
    public ResourceStatistics? ResourceStatistics { get; init; }
}
