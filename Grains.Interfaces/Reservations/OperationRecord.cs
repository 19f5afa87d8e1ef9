using MesosOrleans.Protocol;

namespace MesosOrleans.Reservations;

/// <summary>An operation that the masters have accepted. The agent keeps it until its outcome is acknowledged.</summary>
/// <param name="Uuid">Names the operation between the masters and the agent.</param>
/// <param name="FrameworkId">Null for an operator's operation.</param>
/// <param name="Operation">It has passed the masters' validation.</param>
[GenerateSerializer, Immutable, Alias("mesos.OperationRecord")]
public sealed record OperationRecord(
    [property: Id(0)] Guid Uuid, [property: Id(1)] FrameworkId? FrameworkId, [property: Id(2)] OfferOperation Operation)
{
    /// <summary>At the agent: Pending, Finished or Failed.</summary>
    [Id(3)]
    public OperationState State { get; init; } = OperationState.Pending;

    /// <summary>The reason for a failure.</summary>
    [Id(4)]
    public string? Message { get; init; }
}
