using System.Collections.Immutable;
using System.Text;
using MesosOrleans.Values;
using MesosOrleans.Wire;

namespace MesosOrleans.Protocol;

/// <summary>One thing to do with offered resources (mesos.Offer.Operation). The static methods make each kind.</summary>
[GenerateSerializer, Immutable, Alias("mesos.OfferOperation")]
public sealed record OfferOperation
{
    /// <summary>The kind.</summary>
    [Id(0)]
    public required OperationType Type { get; init; }

    /// <summary>With an ID, the scheduler is told the outcome. A launch has none.</summary>
    [Id(1)]
    public OperationId? Id { get; init; }

    /// <summary>The reservations or volumes that the operation makes, removes or resizes.</summary>
    [Id(2)]
    public Resources Resources { get; init; }

    /// <summary>The disk space that GROW_VOLUME adds, or the reservation that an operator's RESERVE replaces.</summary>
    [Id(3)]
    public Resources Source { get; init; }

    /// <summary>What SHRINK_VOLUME takes away, in thousandths of a MB.</summary>
    [Id(4)]
    public long SubtractMilli { get; init; }

    /// <summary>The tasks of a launch.</summary>
    [Id(5)]
    public ImmutableArray<TaskInfo> Tasks { get; init; } = [];

    internal bool IsLaunch => Type is OperationType.Launch or OperationType.LaunchGroup;

    /// <summary>The type as Mesos spells it, such as GROW_VOLUME.</summary>
    internal string TypeName => Enum.IsDefined(Type) ? Encoding.UTF8.GetString(OperationTypeNames.Of(Type, v1: true)) : "UNKNOWN";

    /// <summary>Launches tasks, which may use what earlier operations of the call have reserved or created.</summary>
    public static OfferOperation Launch(params IEnumerable<TaskInfo> tasks) => new() { Type = OperationType.Launch, Tasks = [.. tasks] };

    /// <summary>Makes the last reservation of each entry. See <see cref="Resources.Reserve"/>.</summary>
    public static OfferOperation Reserve(Resources reserved) => new() { Type = OperationType.Reserve, Resources = reserved };

    /// <summary>Removes the last reservation of each entry.</summary>
    public static OfferOperation Unreserve(Resources reserved) => new() { Type = OperationType.Unreserve, Resources = reserved };

    /// <summary>Creates volumes on reserved disk space. See <see cref="Resource.AsVolume"/>.</summary>
    /// <exception cref="ArgumentException">A volume is empty or is named twice.</exception>
    public static OfferOperation Create(params ReadOnlySpan<Resource> volumes) =>
        Resources.Of(volumes) is var sum && sum.Entries.Length == volumes.Length
            ? Create(sum)
            : throw new ArgumentException("Each volume needs a size above 0 and a persistence ID of its own.", nameof(volumes));

    /// <summary>Creates volumes on reserved disk space.</summary>
    public static OfferOperation Create(Resources volumes) => new() { Type = OperationType.Create, Resources = volumes };

    /// <summary>Deletes volumes and their data. The disk space stays reserved.</summary>
    public static OfferOperation Destroy(params ReadOnlySpan<Resource> volumes) => Destroy(Resources.Of(volumes));

    /// <summary>Deletes volumes and their data. The disk space stays reserved.</summary>
    public static OfferOperation Destroy(Resources volumes) => new() { Type = OperationType.Destroy, Resources = volumes };

    /// <summary>Adds space of the same reservation and disk to a volume.</summary>
    public static OfferOperation GrowVolume(Resource volume, Resource addition) =>
        new() { Type = OperationType.GrowVolume, Resources = Resources.Of(volume), Source = Resources.Of(addition) };

    /// <summary>Makes a volume smaller, whatever it holds.</summary>
    public static OfferOperation ShrinkVolume(Resource volume, double megabytes) =>
        new() { Type = OperationType.ShrinkVolume, Resources = Resources.Of(volume), SubtractMilli = (long)Math.Round(megabytes * 1000) };
}

/// <summary>Kinds of operations (mesos.v1.Offer.Operation.Type).</summary>
[WireEnum]
public enum OperationType
{
    /// <summary>A kind that this version does not know.</summary>
    Unknown = 0,

    /// <summary>Launches tasks.</summary>
    Launch = 1,

    /// <summary>Makes dynamic reservations.</summary>
    Reserve = 2,

    /// <summary>Removes dynamic reservations.</summary>
    Unreserve = 3,

    /// <summary>Creates persistent volumes.</summary>
    Create = 4,

    /// <summary>Deletes persistent volumes.</summary>
    Destroy = 5,

    /// <summary>Launches a task group.</summary>
    LaunchGroup = 6,

    /// <summary>Makes a volume larger.</summary>
    GrowVolume = 11,

    /// <summary>Makes a volume smaller.</summary>
    ShrinkVolume = 12,

    /// <summary>Needs a resource provider, and is refused.</summary>
    CreateDisk = 13,

    /// <summary>Needs a resource provider, and is refused.</summary>
    DestroyDisk = 14,
}
