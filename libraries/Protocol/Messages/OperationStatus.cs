using System.Collections.Immutable;
using MesosOrleans.Values;
using MesosOrleans.Wire;

namespace MesosOrleans.Protocol;

/// <summary>An operation on offers, as a scheduler asks what became of it (mesos.scheduler.Call.ReconcileOperations.Operation).</summary>
[GenerateSerializer, Immutable, Alias("mesos.scheduler.Call.ReconcileOperations.Operation"), Message]
public sealed record AskedOperation([property: Id(1)] OperationId OperationId)
{
    /// <summary>Where it was to be carried out; null if that is not said.</summary>
    [Id(2)]
    public SlaveId? SlaveId { get; init; }
}

/// <summary>What is known of an operation on offers (mesos.v1.OperationStatus).</summary>
[Message]
internal sealed record OperationStatusMessage
{
    [Id(1)]
    public OperationId? OperationId { get; init; }

    [Id(2)]
    public required OperationState State { get; init; }

    [Id(3)]
    public string? Message { get; init; }

    [Id(4)]
    public ImmutableArray<ResourceMessage> ConvertedResources { get; init; } = [];

    [Id(5)]
    public UuidMessage? Uuid { get; init; }

    [Id(6)]
    public SlaveId? SlaveId { get; init; }

    public static OperationStatusMessage Of(OperationStatus status) => new()
    {
        OperationId = status.OperationId.Value is "" ? null : status.OperationId,
        State = status.State,
        Message = status.Message,
        ConvertedResources = ResourceMessage.Of(status.Converted),
        Uuid = status.Uuid is { } uuid ? new(uuid) : null,
        SlaveId = status.SlaveId,
    };
}

/// <summary>mesos.v1.UUID.</summary>
[Message]
internal sealed record UuidMessage([property: Id(1)] Guid Value);

/// <summary>The state of an operation that has an ID.</summary>
[GenerateSerializer, Immutable, Alias("mesos.OperationStatus")]
public sealed record OperationStatus([property: Id(0)] OperationId OperationId, [property: Id(1)] OperationState State)
{
    /// <summary>The reason for a refusal or a failure.</summary>
    [Id(2)]
    public string? Message { get; init; }

    /// <summary>The agent, if it is known.</summary>
    [Id(3)]
    public SlaveId? SlaveId { get; init; }

    /// <summary>Set if the status is repeated until the scheduler acknowledges it.</summary>
    [Id(4)]
    public Guid? Uuid { get; init; }

    /// <summary>What a finished operation has made.</summary>
    [Id(5)]
    public Resources Converted { get; init; }
}

/// <summary>States of operations (mesos.v1.OperationState).</summary>
[WireEnum("OPERATION_")]
public enum OperationState
{
    /// <summary>A state that this version does not know.</summary>
    Unsupported = 0,

    /// <summary>The agent has not answered yet.</summary>
    Pending = 1,

    /// <summary>The agent has applied the operation and flushed it to disk.</summary>
    Finished = 2,

    /// <summary>The agent could not apply the operation.</summary>
    Failed = 3,

    /// <summary>The masters refused the operation. Nothing has changed.</summary>
    Error = 4,

    /// <summary>The operation never reached the agent. Nothing has changed.</summary>
    Dropped = 5,

    /// <summary>The agent is unreachable, and may have applied the operation.</summary>
    Unreachable = 6,

    /// <summary>An operator marked the agent as gone.</summary>
    GoneByOperator = 7,

    /// <summary>The agent has not registered since a failover.</summary>
    Recovering = 8,

    /// <summary>The masters do not know the operation. They forget one when it is acknowledged.</summary>
    Unknown = 9,
}
