using System.Collections.Immutable;
using MesosOrleans.Wire;

namespace MesosOrleans.Protocol;

/// <summary>What a scheduler says over HTTP, as it travels (mesos.v1.scheduler.Call). One of the parts, as the type says.</summary>
[Message]
internal sealed record SchedulerCallMessage
{
    [Id(1)]
    public FrameworkId? FrameworkId { get; init; }

    [Id(2)]
    public SchedulerCallType? Type { get; init; }

    /// <summary>With <see cref="SchedulerCallType.Subscribe"/>.</summary>
    [Id(3)]
    public SubscribeMessage? Subscribe { get; init; }

    [Id(4)]
    public AcceptMessage? Accept { get; init; }

    [Id(5)]
    public DeclineMessage? Decline { get; init; }

    [Id(13)]
    public InverseOfferAnswerMessage? AcceptInverseOffers { get; init; }

    [Id(14)]
    public InverseOfferAnswerMessage? DeclineInverseOffers { get; init; }

    [Id(15)]
    public RolesMessage? Revive { get; init; }

    [Id(16)]
    public RolesMessage? Suppress { get; init; }

    [Id(6)]
    public KillTaskMessage? Kill { get; init; }

    [Id(7)]
    public ShutdownExecutorMessage? Shutdown { get; init; }

    [Id(8)]
    public AcknowledgeMessage? Acknowledge { get; init; }

    [Id(17)]
    public AcknowledgeOperationMessage? AcknowledgeOperationStatus { get; init; }

    [Id(9)]
    public ReconcileMessage? Reconcile { get; init; }

    [Id(18)]
    public ReconcileOperationsMessage? ReconcileOperations { get; init; }

    [Id(10)]
    public ExecutorDataMessage? Message { get; init; }

    [Id(11)]
    public RequestMessage? Request { get; init; }

    [Id(19)]
    public SubscribeMessage? UpdateFramework { get; init; }
}

/// <summary>Kinds of calls (mesos.v1.scheduler.Call.Type).</summary>
[WireEnum]
internal enum SchedulerCallType
{
    Unknown = 0,
    Subscribe = 1,
    Teardown = 2,
    Accept = 3,
    Decline = 4,
    Revive = 5,
    Kill = 6,
    Shutdown = 7,
    Acknowledge = 8,
    Reconcile = 9,
    Message = 10,
    Request = 11,
    Suppress = 12,
    AcceptInverseOffers = 13,
    DeclineInverseOffers = 14,
    AcknowledgeOperationStatus = 15,
    ReconcileOperations = 16,
    UpdateFramework = 17,
}

/// <summary>Also the form in which a framework changes what it has said of itself.</summary>
[Message]
internal sealed record SubscribeMessage([property: Id(1)] FrameworkInfo FrameworkInfo)
{
    /// <summary>Roles for which nothing shall be offered until the first revive.</summary>
    [Id(2)]
    public ImmutableArray<string> SuppressedRoles { get; init; } = [];

    [Id(3)]
    public OfferConstraintsMessage? OfferConstraints { get; init; }
}

/// <summary>Of which agents a framework wants offers, by their attributes (mesos.v1.scheduler.OfferConstraints).</summary>
[Message]
internal sealed record OfferConstraintsMessage
{
    [Id(1), Wire(IsMap = true)]
    public ImmutableArray<RoleConstraintsMessage> RoleConstraints { get; init; } = [];
}

/// <summary>Those of a role: an entry of the map.</summary>
[Message]
internal sealed record RoleConstraintsMessage([property: Id(1)] string Key, [property: Id(2)] UnreadMessage Value);

[Message]
internal sealed record AcceptMessage
{
    [Id(1)]
    public ImmutableArray<OfferId> OfferIds { get; init; } = [];

    [Id(2)]
    public ImmutableArray<OperationMessage> Operations { get; init; } = [];

    [Id(3)]
    public Filters? Filters { get; init; }
}

[Message]
internal sealed record LaunchTasksMessage
{
    [Id(1)]
    public ImmutableArray<TaskInfo> TaskInfos { get; init; } = [];
}

/// <summary>Tasks that start together, under one executor.</summary>
[Message]
internal sealed record LaunchTaskGroupMessage([property: Id(1)] ExecutorInfo Executor, [property: Id(2)] TaskGroupMessage TaskGroup)
{
    /// <summary>Each with what it has in common with the others.</summary>
    public IEnumerable<TaskInfo> Tasks() => TaskGroup.Tasks.Select(task => task with { Executor = task.Executor ?? Executor, Group = TaskGroup.Tasks[0].TaskId });
}

[Message]
internal sealed record DeclineMessage
{
    [Id(1)]
    public ImmutableArray<OfferId> OfferIds { get; init; } = [];

    [Id(2)]
    public Filters? Filters { get; init; }
}

[Message]
internal sealed record InverseOfferAnswerMessage
{
    [Id(1)]
    public ImmutableArray<OfferId> InverseOfferIds { get; init; } = [];

    [Id(2)]
    public Filters? Filters { get; init; }
}

/// <summary>For which of a framework's roles a call is meant; none: for all.</summary>
[Message]
internal sealed record RolesMessage
{
    [Id(1)]
    public ImmutableArray<string> Roles { get; init; } = [];
}

[Message]
internal sealed record KillTaskMessage([property: Id(1)] TaskId TaskId)
{
    [Id(2)]
    public SlaveId? SlaveId { get; init; }

    [Id(3)]
    public KillPolicy? KillPolicy { get; init; }
}

[Message]
internal sealed record ShutdownExecutorMessage([property: Id(1)] ExecutorId ExecutorId, [property: Id(2)] SlaveId SlaveId);

[Message]
internal sealed record AcknowledgeMessage([property: Id(1)] SlaveId SlaveId, [property: Id(2)] TaskId TaskId, [property: Id(3)] ImmutableArray<byte> Uuid);

[Message]
internal sealed record AcknowledgeOperationMessage([property: Id(3)] ImmutableArray<byte> Uuid, [property: Id(4)] OperationId OperationId)
{
    [Id(1)]
    public SlaveId? SlaveId { get; init; }
}

[Message]
internal sealed record ReconcileMessage
{
    /// <summary>None: all.</summary>
    [Id(1)]
    public ImmutableArray<AskedTaskMessage> Tasks { get; init; } = [];
}

[Message]
internal sealed record AskedTaskMessage([property: Id(1)] TaskId TaskId)
{
    [Id(2)]
    public SlaveId? SlaveId { get; init; }
}

[Message]
internal sealed record ReconcileOperationsMessage
{
    [Id(1)]
    public ImmutableArray<AskedOperation> Operations { get; init; } = [];
}

/// <summary>Something for an executor, or from one.</summary>
[Message]
internal sealed record ExecutorDataMessage([property: Id(1)] SlaveId SlaveId, [property: Id(2)] ExecutorId ExecutorId, [property: Id(3)] ImmutableArray<byte> Data);

[Message]
internal sealed record RequestMessage
{
    [Id(1)]
    public ImmutableArray<ResourceRequest> Requests { get; init; } = [];
}

/// <summary>A part that has to be there, and of which nothing is looked at.</summary>
[Message]
internal sealed record UnreadMessage;
