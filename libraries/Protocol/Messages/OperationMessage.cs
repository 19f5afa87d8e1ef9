using MesosOrleans.Values;
using MesosOrleans.Wire;

namespace MesosOrleans.Protocol;

/// <summary>The wire form of <see cref="OfferOperation"/> (mesos.v1.Offer.Operation).</summary>
[Message]
internal sealed record OperationMessage
{
    [Id(1)]
    public OperationType? Type { get; init; }

    [Id(12)]
    public OperationId? Id { get; init; }

    [Id(2)]
    public LaunchTasksMessage? Launch { get; init; }

    [Id(7)]
    public LaunchTaskGroupMessage? LaunchGroup { get; init; }

    [Id(3)]
    public ReserveMessage? Reserve { get; init; }

    [Id(4)]
    public UnreserveMessage? Unreserve { get; init; }

    [Id(5)]
    public VolumesMessage? Create { get; init; }

    [Id(6)]
    public VolumesMessage? Destroy { get; init; }

    [Id(13)]
    public GrowVolumeMessage? GrowVolume { get; init; }

    [Id(14)]
    public ShrinkVolumeMessage? ShrinkVolume { get; init; }

    /// <summary>Of a valid operation that is not a launch.</summary>
    public static OperationMessage Of(OfferOperation operation)
    {
        var (type, named) = (operation.Type, operation.Resources);
        return new()
        {
            Type = type,
            Id = operation.Id,
            Reserve = type is OperationType.Reserve ? new(named, operation.Source) : null,
            Unreserve = type is OperationType.Unreserve ? new(named) : null,
            Create = type is OperationType.Create ? new(named) : null,
            Destroy = type is OperationType.Destroy ? new(named) : null,
            GrowVolume = type is OperationType.GrowVolume ? new(One(named), One(operation.Source)) : null,
            ShrinkVolume = type is OperationType.ShrinkVolume ? new(One(named), new ScalarMessage(operation.SubtractMilli / 1000.0)) : null,
        };

        static ResourceMessage One(Resources resources) => ResourceMessage.Of(resources.Entries[0]);
    }

    /// <exception cref="MessageException">The type is not supported, or its part is missing or malformed.</exception>
    public OfferOperation ToOperation() => (Type switch
    {
        OperationType.Launch => OfferOperation.Launch(Part(Launch, "launch").TaskInfos),
        OperationType.LaunchGroup => OfferOperation.Launch(Part(LaunchGroup, "launch_group").Tasks()) with { Type = Type.Value },
        OperationType.Reserve => OfferOperation.Reserve(Part(Reserve, "reserve").Resources) with { Source = Reserve!.Source },
        OperationType.Unreserve => OfferOperation.Unreserve(Part(Unreserve, "unreserve").Resources),
        OperationType.Create => OfferOperation.Create(Part(Create, "create").Volumes),
        OperationType.Destroy => OfferOperation.Destroy(Part(Destroy, "destroy").Volumes),
        OperationType.GrowVolume => Part(GrowVolume, "grow_volume").ToOperation(),
        OperationType.ShrinkVolume => Part(ShrinkVolume, "shrink_volume").ToOperation(),
        OperationType.CreateDisk or OperationType.DestroyDisk => throw new MessageException(
            "'accept.operations' has one of type CREATE_DISK or DESTROY_DISK, but resource providers are not supported"),
        _ => throw new MessageException("'accept.operations' has an operation of an unknown type: use LAUNCH or RESERVE, for example"),
    }) with
    { Id = Id?.Value is "" ? null : Id };

    private static T Part<T>(T? part, string name) =>
        part ?? throw new MessageException($"Expecting 'accept.operations.{name}' to be present");
}

[Message]
internal sealed record ReserveMessage([property: Id(1)] Resources Resources, [property: Id(2)] Resources Source);

[Message]
internal sealed record UnreserveMessage([property: Id(1)] Resources Resources);

[Message]
internal sealed record VolumesMessage([property: Id(1)] Resources Volumes);

[Message]
internal sealed record GrowVolumeMessage([property: Id(1)] ResourceMessage Volume, [property: Id(2)] ResourceMessage Addition)
{
    public OfferOperation ToOperation() => OfferOperation.GrowVolume(Volume.ToSupportedResource(), Addition.ToSupportedResource());
}

[Message]
internal sealed record ShrinkVolumeMessage([property: Id(1)] ResourceMessage Volume, [property: Id(2)] ScalarMessage Subtract)
{
    public OfferOperation ToOperation() =>
        OfferOperation.ShrinkVolume(Volume.ToSupportedResource(), ScalarMessage.Milli(Subtract, "subtract") / 1000.0);
}
