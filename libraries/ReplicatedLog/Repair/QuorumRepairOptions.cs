namespace MesosOrleans.Log;

/// <summary>What a <see cref="QuorumRepair"/> needs from the process that runs it.</summary>
internal sealed record QuorumRepairOptions
{
    /// <summary>How often every silo compares the replicas with its witness.</summary>
    public static readonly TimeSpan WatchInterval = TimeSpan.FromSeconds(1);

    public LogWitness Witness { get; init; } = new();

    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>Draws the ID of an incarnation.</summary>
    public Func<Guid> Draw { get; init; } = Guid.NewGuid;

    /// <summary>The delay before an automatic repair, in which another silo that has witnessed a loss can record it.</summary>
    public TimeSpan ObjectionPeriod { get; init; } = WatchInterval * 1.5;

    /// <summary>Receives the names of the moved replicas after an automatic repair.</summary>
    public Action<IReadOnlyList<string>>? Resumed { get; init; }
}
