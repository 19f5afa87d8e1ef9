using MesosOrleans.Wire;

namespace MesosOrleans.Operators;

/// <summary>What an operator or a tool asks of an agent (mesos.agent.Call). The type says which part belongs to it.</summary>
[Message]
internal sealed record AgentCall : IProcessCall
{
    [Id(1)]
    public AgentCallType? Type { get; init; }

    [Id(2)]
    public GetMetricsCall? GetMetrics { get; init; }

    [Id(3)]
    public SetLoggingLevelCall? SetLoggingLevel { get; init; }

    [Id(4)]
    public ListFilesCall? ListFiles { get; init; }

    [Id(5)]
    public ReadFileCall? ReadFile { get; init; }

    [Id(6)]
    public LaunchSessionCall? LaunchNestedContainer { get; init; }

    [Id(7)]
    public NamedContainerCall? WaitNestedContainer { get; init; }

    [Id(8)]
    public ContainerCall? KillNestedContainer { get; init; }

    [Id(12)]
    public NamedContainerCall? RemoveNestedContainer { get; init; }

    [Id(9)]
    public LaunchSessionCall? LaunchNestedContainerSession { get; init; }

    [Id(10)]
    public AttachInputCall? AttachContainerInput { get; init; }

    [Id(11)]
    public NamedContainerCall? AttachContainerOutput { get; init; }

    [Id(13)]
    public LaunchContainerCall? LaunchContainer { get; init; }

    [Id(14)]
    public NamedContainerCall? WaitContainer { get; init; }

    [Id(15)]
    public ContainerCall? KillContainer { get; init; }

    [Id(16)]
    public NamedContainerCall? RemoveContainer { get; init; }

    [Id(17)]
    public BarePart? AddResourceProviderConfig { get; init; }

    [Id(18)]
    public BarePart? UpdateResourceProviderConfig { get; init; }

    [Id(19)]
    public BarePart? RemoveResourceProviderConfig { get; init; }

    [Id(20)]
    public GetContainersCall? GetContainers { get; init; }

    [Id(21)]
    public PruneImagesCall? PruneImages { get; init; }

    [Id(22)]
    public BarePart? MarkResourceProviderGone { get; init; }

    public ProcessCallType? OfProcess => Type is >= AgentCallType.GetHealth and <= AgentCallType.ReadFile ? (ProcessCallType)Type : null;
}

/// <summary>Kinds of calls (mesos.agent.Call.Type).</summary>
[WireEnum]
internal enum AgentCallType
{
    Unknown = 0,
    GetHealth = 1,
    GetFlags = 2,
    GetVersion = 3,
    GetMetrics = 4,
    GetLoggingLevel = 5,
    SetLoggingLevel = 6,
    ListFiles = 7,
    ReadFile = 8,
    GetState = 9,
    GetContainers = 10,
    GetFrameworks = 11,
    GetExecutors = 12,
    GetTasks = 13,
    LaunchNestedContainer = 14,
    WaitNestedContainer = 15,
    KillNestedContainer = 16,
    LaunchNestedContainerSession = 17,
    AttachContainerInput = 18,
    AttachContainerOutput = 19,
    GetAgent = 20,
    RemoveNestedContainer = 21,
    LaunchContainer = 22,
    WaitContainer = 23,
    KillContainer = 24,
    RemoveContainer = 25,
    GetResourceProviders = 26,
    AddResourceProviderConfig = 27,
    UpdateResourceProviderConfig = 28,
    RemoveResourceProviderConfig = 29,
    PruneImages = 30,
    GetOperations = 31,
    MarkResourceProviderGone = 32,
}

/// <summary>Kills a container.</summary>
[Message]
internal sealed record ContainerCall([property: Id(1)] NestedContainerId ContainerId)
{
    /// <summary>Null: SIGKILL.</summary>
    [Id(2)]
    public int? Signal { get; init; }
}
