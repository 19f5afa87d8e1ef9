using System.Collections.Immutable;
using MesosOrleans.Protocol;

namespace MesosOrleans.Frameworks;

/// <summary>The offers that a libmesos driver holds, and its launches that have had no status update.</summary>
[GenerateSerializer, Immutable, Alias("mesos.DriverCheckpoint")]
internal sealed record DriverCheckpoint
{
    /// <summary>The framework's epoch. A checkpoint of an earlier one may name tasks that have finished since.</summary>
    [Id(0)]
    public long Epoch { get; init; }

    [Id(1)]
    public ImmutableArray<OfferId> Offers { get => field.IsDefault ? [] : field; init; }

    [Id(2)]
    public ImmutableArray<DriverLaunch> Launches { get => field.IsDefault ? [] : field; init; }
}

/// <summary>A task, and the first offer of the call that launched it.</summary>
[GenerateSerializer, Immutable, Alias("mesos.DriverLaunch")]
internal sealed record DriverLaunch([property: Id(0)] TaskSummary Task, [property: Id(1)] OfferId Offer);
