namespace MesosOrleans.VolumeSteps;

/// <summary>What the scheduler tells the helper of one step. Users' text reaches the helper only as values in this record.</summary>
internal sealed record StepOrder
{
    public const string Variable = "MESOS_VOLUME_ORDER";

    /// <summary>The container path of each volume. The sandbox has them at <c>.volumes/N</c>.</summary>
    public string[] Paths { get => field ?? []; init; }

    /// <summary>The directory of a volume that its users see, or null if they see all of it.</summary>
    public string? Top { get; init; }

    /// <summary>The same for the volume whose backup is restored.</summary>
    public string? SourceTop { get; init; }

    /// <summary>What the former step has left on this machine. See <see cref="StepResult.Scratch"/>.</summary>
    public string? Scratch { get; init; }

    /// <summary>The copy whose backups are meant. It is the host of restic's snapshots.</summary>
    public string Name { get => field ?? ""; init; }

    public bool MayCreateRepository { get; init; }

    /// <summary>A repository that has none of these snapshots is not the one that the cluster knows.</summary>
    public string[] KnownIds { get => field ?? []; init; }

    /// <summary>The copy stops for the backup. While it runs, the opening of the repository already sends its data.</summary>
    public bool SendsDraft { get; init; }

    /// <summary>The helper asks for the copy's stop once it has locked the repository.</summary>
    public bool StopsCopy { get; init; }

    public SnapshotLabel? Label { get; init; }

    /// <summary>The snapshot whose unchanged files need not be read again. Null reads all.</summary>
    public string? Parent { get; init; }

    /// <summary>The snapshot to check, read or restore.</summary>
    public string? SnapshotId { get; init; }

    /// <summary>The repository has lost data before, so a backup first repairs it, and its check reads the snapshot too.</summary>
    public bool ReadsBack { get; init; }

    /// <summary>An earlier check has missed something, so the index may lack a file that has come back.</summary>
    public bool DoubtsIndex { get; init; }

    /// <summary>The snapshots to remove.</summary>
    public string[] Expired { get => field ?? []; init; }

    /// <summary>How long the helper waits for another restic's lock.</summary>
    public double LockWaitSeconds { get; init; }

    public double MemoryMegabytes { get; init; }

    /// <summary>The other password's key is removed, and not added.</summary>
    public bool RemovesKey { get; init; }
}

/// <summary>What a snapshot's tags say of its place among the others.</summary>
/// <param name="Series">The volume, under the ID that it had before any move.</param>
/// <param name="Sequence">Rises with each backup of the copy, whatever the clocks say.</param>
/// <param name="Operation">The operation that has made it.</param>
internal sealed record SnapshotLabel(string Series, long Sequence, string Operation);
