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

    [Id(6)]
    public SlaveId? SlaveId { get; init; }
}

/// <summary>States of operations (mesos.v1.OperationState). Here offers are for launches alone, so the others never come to be.</summary>
[WireEnum("OPERATION_")]
internal enum OperationState
{
    Unsupported = 0,

    /// <summary>Nobody has it.</summary>
    Unknown = 9,
}
