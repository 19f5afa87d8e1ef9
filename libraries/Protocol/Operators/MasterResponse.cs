using System.Collections.Immutable;
using MesosOrleans.Protocol;
using MesosOrleans.Values;
using MesosOrleans.Wire;

namespace MesosOrleans.Operators;

/// <summary>What the masters answer about the cluster (mesos.master.Response); about themselves see <see cref="ProcessResponse"/>.</summary>
[Message]
internal sealed record MasterResponse
{
    [Id(1)]
    public MasterResponseType? Type { get; init; }

    [Id(9)]
    public StatePart? GetState { get; init; }

    [Id(10)]
    public AgentsPart? GetAgents { get; init; }

    [Id(11)]
    public FrameworksPart? GetFrameworks { get; init; }

    [Id(12)]
    public ExecutorsPart? GetExecutors { get; init; }

    [Id(20)]
    public OperationsPart? GetOperations { get; init; }

    [Id(13)]
    public TasksPart? GetTasks { get; init; }

    [Id(14)]
    public RolesPart? GetRoles { get; init; }

    [Id(15)]
    public WeightsPart? GetWeights { get; init; }

    [Id(16)]
    public MasterPart? GetMaster { get; init; }

    [Id(17)]
    public MaintenanceStatusPart? GetMaintenanceStatus { get; init; }

    [Id(18)]
    public SchedulePart? GetMaintenanceSchedule { get; init; }

    [Id(19)]
    public QuotaPart? GetQuota { get; init; }
}

/// <summary>Kinds of answers; the numbers are not those of the calls.</summary>
[WireEnum]
internal enum MasterResponseType
{
    Unknown = 0,
    GetState = 8,
    GetAgents = 9,
    GetFrameworks = 10,
    GetExecutors = 11,
    GetTasks = 12,
    GetRoles = 13,
    GetWeights = 14,
    GetMaster = 15,
    GetMaintenanceStatus = 16,
    GetMaintenanceSchedule = 17,
    GetQuota = 18,
    GetOperations = 19,
}

[Message]
internal sealed record StatePart
{
    [Id(1)]
    public TasksPart? GetTasks { get; init; }

    [Id(2)]
    public ExecutorsPart? GetExecutors { get; init; }

    [Id(3)]
    public FrameworksPart? GetFrameworks { get; init; }

    [Id(4)]
    public AgentsPart? GetAgents { get; init; }
}

[Message]
internal sealed record TasksPart
{
    [Id(2)]
    public ImmutableArray<TaskSummary> Tasks { get; init; } = [];

    [Id(3)]
    public ImmutableArray<TaskSummary> CompletedTasks { get; init; } = [];

    [Id(5)]
    public ImmutableArray<TaskSummary> UnreachableTasks { get; init; } = [];
}

[Message]
internal sealed record ExecutorsPart
{
    [Id(1)]
    public ImmutableArray<ExecutorPart> Executors { get; init; } = [];
}

[Message]
internal sealed record ExecutorPart([property: Id(1)] ExecutorInfo ExecutorInfo, [property: Id(2)] SlaveId SlaveId);

[Message]
internal sealed record FrameworksPart
{
    [Id(1)]
    public ImmutableArray<FrameworkPart> Frameworks { get; init; } = [];

    [Id(2)]
    public ImmutableArray<FrameworkPart> CompletedFrameworks { get; init; } = [];
}

/// <summary>A framework as the masters see it. Times are since 1970: mesos.TimeInfo travels as a duration does.</summary>
[Message]
internal sealed record FrameworkPart([property: Id(1)] FrameworkInfo FrameworkInfo, [property: Id(2)] bool Active, [property: Id(3)] bool Connected, [property: Id(11)] bool Recovered)
{
    [Id(4)]
    public TimeSpan? RegisteredTime { get; init; }

    [Id(5)]
    public TimeSpan? ReregisteredTime { get; init; }

    [Id(6)]
    public TimeSpan? UnregisteredTime { get; init; }

    [Id(7)]
    public ImmutableArray<OfferMessage> Offers { get; init; } = [];

    [Id(8)]
    public ImmutableArray<InverseOfferMessage> InverseOffers { get; init; } = [];

    [Id(9)]
    public ImmutableArray<ResourceMessage> AllocatedResources { get; init; } = [];

    [Id(10)]
    public ImmutableArray<ResourceMessage> OfferedResources { get; init; } = [];
}

[Message]
internal sealed record AgentsPart
{
    [Id(1)]
    public ImmutableArray<AgentPart> Agents { get; init; } = [];

    /// <summary>Admitted, and not come back since the masters recovered.</summary>
    [Id(2)]
    public ImmutableArray<SlaveInfo> RecoveredAgents { get; init; } = [];
}

/// <summary>A slave as the masters see it. Times are since 1970.</summary>
[Message]
internal sealed record AgentPart([property: Id(1)] SlaveInfo AgentInfo, [property: Id(2)] bool Active, [property: Id(3)] string Version)
{
    [Id(4)]
    public string? Pid { get; init; }

    [Id(5)]
    public TimeSpan? RegisteredTime { get; init; }

    [Id(6)]
    public TimeSpan? ReregisteredTime { get; init; }

    [Id(7)]
    public Resources TotalResources { get; init; } = Resources.Empty;

    [Id(8)]
    public ImmutableArray<ResourceMessage> AllocatedResources { get; init; } = [];

    [Id(9)]
    public ImmutableArray<ResourceMessage> OfferedResources { get; init; } = [];

    [Id(10)]
    public ImmutableArray<AgentCapability> Capabilities { get; init; } = [];

    [Id(12)]
    public bool? Deactivated { get; init; }

    [Id(13)]
    public DrainPart? DrainInfo { get; init; }

    [Id(14)]
    public TimeSpan? EstimatedDrainStartTime { get; init; }
}

/// <summary>How far a slave is with ending its tasks (mesos.DrainInfo).</summary>
[Message]
internal sealed record DrainPart([property: Id(1)] DrainState State, [property: Id(2)] DrainConfigPart Config);

/// <summary>Steps of that (mesos.DrainState).</summary>
[WireEnum]
internal enum DrainState
{
    Unknown = 0,
    Draining = 1,
    Drained = 2,
}

/// <summary>As it was ordered (mesos.DrainConfig).</summary>
[Message]
internal sealed record DrainConfigPart([property: Id(2)] bool? MarkGone)
{
    [Id(1)]
    public TimeSpan? MaxGracePeriod { get; init; }
}

[Message]
internal sealed record RolesPart
{
    [Id(1)]
    public ImmutableArray<RolePart> Roles { get; init; } = [];
}

[Message]
internal sealed record RolePart([property: Id(1)] string Name, [property: Id(2)] double Weight)
{
    [Id(3)]
    public ImmutableArray<FrameworkId> Frameworks { get; init; } = [];

    [Id(4)]
    public Resources Resources { get; init; } = Resources.Empty;
}

[Message]
internal sealed record WeightsPart
{
    [Id(1)]
    public ImmutableArray<WeightPart> WeightInfos { get; init; } = [];
}

[Message]
internal sealed record WeightPart([property: Id(1)] double Weight)
{
    [Id(2)]
    public string? Role { get; init; }
}

[Message]
internal sealed record MasterPart
{
    [Id(1)]
    public MasterInfoMessage? MasterInfo { get; init; }

    /// <summary>Seconds since 1970.</summary>
    [Id(2)]
    public double? StartTime { get; init; }

    /// <summary>Seconds since 1970.</summary>
    [Id(3)]
    public double? ElectedTime { get; init; }
}
