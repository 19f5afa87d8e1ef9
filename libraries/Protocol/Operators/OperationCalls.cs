using System.Collections.Immutable;
using MesosOrleans.Protocol;
using MesosOrleans.Values;
using MesosOrleans.Wire;

namespace MesosOrleans.Operators;

/// <summary>mesos.master.Call.ReserveResources. It keeps the messages, because their <c>allocation_info</c> must be refused.</summary>
[Message]
internal sealed record ReserveResourcesCall([property: Id(1)] SlaveId SlaveId, [property: Id(2)] ImmutableArray<ResourceMessage> Resources)
{
    [Id(3)]
    public Resources Source { get; init; }

    public OfferOperation ToOperation() => Resources.FirstOrDefault(entry => entry.AllocationInfo is not null) is { } allocated
        ? throw new MessageException($"the resource '{allocated.Name}' has 'allocation_info', which an operator must leave out")
        : OfferOperation.Reserve(ResourceMessage.Sum(Resources.ToBuilder())) with { Source = Source };
}

[Message]
internal sealed record UnreserveResourcesCall([property: Id(1)] SlaveId SlaveId, [property: Id(2)] Resources Resources);

/// <summary>mesos.master.Call.CreateVolumes and DestroyVolumes.</summary>
[Message]
internal sealed record VolumesCall([property: Id(1)] SlaveId SlaveId, [property: Id(2)] Resources Volumes);

[Message]
internal sealed record GrowVolumeCall(
    [property: Id(1)] SlaveId? SlaveId, [property: Id(2)] ResourceMessage Volume, [property: Id(3)] ResourceMessage Addition);

[Message]
internal sealed record ShrinkVolumeCall(
    [property: Id(1)] SlaveId? SlaveId, [property: Id(2)] ResourceMessage Volume, [property: Id(3)] ScalarMessage Subtract);

/// <summary>The answer to GET_OPERATIONS.</summary>
[Message]
internal sealed record OperationsPart([property: Id(1)] ImmutableArray<OperationPart> Operations);

/// <summary>mesos.v1.Operation.</summary>
[Message]
internal sealed record OperationPart(
    [property: Id(1)] FrameworkId? FrameworkId,
    [property: Id(2)] SlaveId? SlaveId,
    [property: Id(3)] OperationMessage Info,
    [property: Id(4)] OperationStatusMessage LatestStatus,
    [property: Id(5)] ImmutableArray<OperationStatusMessage> Statuses,
    [property: Id(6)] UuidMessage Uuid);
