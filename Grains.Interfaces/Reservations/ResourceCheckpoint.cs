using System.Collections.Immutable;
using MesosOrleans.Protocol;
using MesosOrleans.Values;

namespace MesosOrleans.Reservations;

/// <summary>An agent's durable record of its reservations and volumes. It belongs to the work directory, not to a slave ID.</summary>
[GenerateSerializer, Immutable, Alias("mesos.ResourceCheckpoint")]
internal sealed record ResourceCheckpoint
{
    public static readonly ResourceCheckpoint Empty = new();

    /// <summary>The dynamic reservations and volumes.</summary>
    [Id(0)]
    public Resources Converted { get; init; }

    /// <summary>Unacknowledged operations, oldest first. A pending one is a DESTROY that is applied, but not erased yet.</summary>
    [Id(1)]
    public ImmutableArray<OperationRecord> Operations { get; init; } = [];

    [Id(2)]
    public ImmutableArray<ReservationUse> Usage { get; init; } = [];

    /// <summary>The Mesos work directory whose reservations and volumes were adopted. A second adoption would undo later changes.</summary>
    [Id(3)]
    public string? AdoptedFrom { get; init; }

    [Id(4)]
    public DateTimeOffset AdoptedAt { get; init; }

    public IEnumerable<OperationRecord> Pending => Operations.Where(record => record.State == OperationState.Pending);

    /// <summary>The volumes that are destroyed, but may still have data.</summary>
    public IEnumerable<Resource> Erasing => Pending.SelectMany(record => record.Operation.Resources.List);

    public static Resources ConvertedPart(Resources total) => total.Where(entry => entry.IsDynamicallyReserved || entry.IsVolume);

    /// <summary>The resources as an agent's flags would give them.</summary>
    public static Resources Unconverted(Resources resources) => resources.Select(entry =>
        entry.WithoutVolume().WithReservations([.. entry.Reservations.Where(one => one.Type == ReservationType.Static)]));

    /// <summary>Applies the record to the resources of the agent's flags. Returns null if it does not fit.</summary>
    public Resources? ApplyTo(Resources configured)
    {
        var needed = Unconverted(Converted);
        // A directory that is no longer one of the agent's disks must not be erased.
        var fits = configured.Contains(needed) && Erasing.All(volume => configured.Contains(Unconverted(Resources.Of(volume))));
        return fits ? configured - needed + Converted : null;
    }
}

/// <summary>Keeps a <see cref="ResourceCheckpoint"/> and the data of its volumes.</summary>
internal interface IResourceStore
{
    /// <summary>What was saved last. It fits the agent's resources.</summary>
    ResourceCheckpoint Checkpoint { get; }

    /// <summary>Makes the checkpoint and its volumes' directories durable. It deletes no data.</summary>
    /// <exception cref="IOException">The former checkpoint still holds.</exception>
    void Save(ResourceCheckpoint checkpoint);

    /// <summary>Deletes the data of destroyed volumes, and ends when it is gone. It retries instead of failing.</summary>
    Task Erase(Resources volumes);
}
