using MesosOrleans.Protocol;
using MesosOrleans.Wire;

namespace MesosOrleans.Operators;

/// <summary>What an operator or a tool asks of the masters (mesos.master.Call). The type says which part belongs to it.</summary>
[Message]
internal sealed record MasterCall : IProcessCall
{
    [Id(1)]
    public MasterCallType? Type { get; init; }

    [Id(2)]
    public GetMetricsCall? GetMetrics { get; init; }

    [Id(3)]
    public SetLoggingLevelCall? SetLoggingLevel { get; init; }

    [Id(4)]
    public ListFilesCall? ListFiles { get; init; }

    [Id(5)]
    public ReadFileCall? ReadFile { get; init; }

    [Id(6)]
    public WeightsPart? UpdateWeights { get; init; }

    [Id(7)]
    public ReserveResourcesCall? ReserveResources { get; init; }

    [Id(8)]
    public UnreserveResourcesCall? UnreserveResources { get; init; }

    [Id(9)]
    public VolumesCall? CreateVolumes { get; init; }

    [Id(10)]
    public VolumesCall? DestroyVolumes { get; init; }

    [Id(18)]
    public GrowVolumeCall? GrowVolume { get; init; }

    [Id(19)]
    public ShrinkVolumeCall? ShrinkVolume { get; init; }

    [Id(11)]
    public SchedulePart? UpdateMaintenanceSchedule { get; init; }

    [Id(12)]
    public MachinesPart? StartMaintenance { get; init; }

    [Id(13)]
    public MachinesPart? StopMaintenance { get; init; }

    [Id(21)]
    public DrainAgentCall? DrainAgent { get; init; }

    [Id(22)]
    public AgentCallPart? DeactivateAgent { get; init; }

    [Id(23)]
    public AgentCallPart? ReactivateAgent { get; init; }

    [Id(20)]
    public UpdateQuotaCall? UpdateQuota { get; init; }

    [Id(16)]
    public TeardownCall? Teardown { get; init; }

    [Id(17)]
    public AgentCallPart? MarkAgentGone { get; init; }

    [Id(14)]
    public SetQuotaCall? SetQuota { get; init; }

    [Id(15)]
    public RemoveQuotaCall? RemoveQuota { get; init; }

    public ProcessCallType? OfProcess => Type is >= MasterCallType.GetHealth and <= MasterCallType.ReadFile ? (ProcessCallType)Type : null;
}

/// <summary>Kinds of calls (mesos.master.Call.Type).</summary>
[WireEnum]
internal enum MasterCallType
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
    GetAgents = 10,
    GetFrameworks = 11,
    GetExecutors = 12,
    GetTasks = 13,
    GetRoles = 14,
    GetWeights = 15,
    UpdateWeights = 16,
    GetMaster = 17,
    Subscribe = 18,
    ReserveResources = 19,
    UnreserveResources = 20,
    CreateVolumes = 21,
    DestroyVolumes = 22,
    GetMaintenanceStatus = 23,
    GetMaintenanceSchedule = 24,
    UpdateMaintenanceSchedule = 25,
    StartMaintenance = 26,
    StopMaintenance = 27,
    GetQuota = 28,
    SetQuota = 29,
    RemoveQuota = 30,
    Teardown = 31,
    MarkAgentGone = 32,
    GetOperations = 33,
    GrowVolume = 34,
    ShrinkVolume = 35,
    UpdateQuota = 36,
    DrainAgent = 37,
    DeactivateAgent = 38,
    ReactivateAgent = 39,
}

[Message]
internal sealed record TeardownCall([property: Id(1)] FrameworkId FrameworkId);

[Message]
internal sealed record DrainAgentCall([property: Id(1)] SlaveId SlaveId)
{
    [Id(2)]
    public SecondsPart? MaxGracePeriod { get; init; }

    [Id(3)]
    public bool MarkGone { get; init; }
}

/// <summary>A time as others than Mesos write it (google.protobuf.Duration).</summary>
[Message]
internal sealed record SecondsPart
{
    [Id(1)]
    public long? Seconds { get; init; }

    [Id(2)]
    public int? Nanos { get; init; }

    /// <summary>Never below 0; what is beyond all measure is as long as can be.</summary>
    public TimeSpan Value => TimeSpan.FromTicks((long)Math.Clamp(((Seconds ?? 0) * (decimal)TimeSpan.TicksPerSecond) + ((Nanos ?? 0) / TimeSpan.NanosecondsPerTick), 0, long.MaxValue));
}

/// <summary>A call that concerns one slave.</summary>
[Message]
internal sealed record AgentCallPart([property: Id(1)] SlaveId SlaveId);
