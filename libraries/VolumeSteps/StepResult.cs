namespace MesosOrleans.VolumeSteps;

/// <summary>What a helper reports at its end.</summary>
internal sealed record StepResult
{
    /// <summary>A directory with restic's cache or the hashes of files, for the operation's next step on the same machine.</summary>
    public string? Scratch { get; init; }

    /// <summary>The copy's snapshots in the repository, or the one that the step has made.</summary>
    public Snapshot[] Snapshots { get => field ?? []; init; }

    /// <summary>restic's ID of the repository, which is the same under each of its addresses.</summary>
    public string? RepositoryId { get; init; }

    /// <summary>The draft that the step has made.</summary>
    public string? DraftId { get; init; }

    /// <summary>Of all names, attributes and contents in the volumes. Both sides of a move must have the same.</summary>
    public string? Digest { get; init; }

    /// <summary>restic's words for what the repository has lost, whichever snapshot needs it. Empty if the check has passed.</summary>
    public string[] Damage { get => field ?? []; init; }

    /// <summary>All data of the snapshot was read.</summary>
    public bool IsRead { get; init; }

    /// <summary>Why the snapshot cannot be restored, although the repository answers.</summary>
    public string? Loss { get; init; }

    /// <summary>Why the backup's <c>after</c> command has failed. The agent adds this.</summary>
    public string? AfterFailure { get; init; }

    /// <summary>Why old snapshots stay, if that is no fault.</summary>
    public string? Deferral { get; init; }
}

/// <summary>What a helper reports while it runs.</summary>
internal sealed record StepProgress
{
    public int? Percent { get; init; }

    public string? Waiting { get; init; }

    /// <summary>The repository is locked, and only the copy is in the way.</summary>
    public bool WantsStop { get; init; }
}

/// <summary>One of restic's snapshots.</summary>
/// <param name="Id">restic's short ID.</param>
/// <param name="Time">By the clock of the machine that has made it.</param>
internal sealed record Snapshot(string Id, DateTimeOffset Time)
{
    /// <summary>The record of a copy has at most this many, and a list reports only the newest.</summary>
    public const int MaxListed = 500;

    public SnapshotLabel Label { get => field ?? new("", 0, ""); init; }

    /// <summary>The ID of the cluster that has made it, if that is another one.</summary>
    public string? OtherCluster { get; init; }

    /// <summary>It was taken from a running copy only to shorten the stop, and is no backup.</summary>
    public bool IsDraft { get; init; }

    public SnapshotVolume[] Volumes { get => field ?? []; init; }
}

/// <param name="Path">Its container path. Null in a snapshot of 0.3.0.</param>
/// <param name="Bytes">Of all its files. Null if it is not known.</param>
/// <param name="Born">When the files with the oldest tenth of those bytes had been created, if the file system records that.</param>
internal sealed record SnapshotVolume(string? Path, long? Bytes, DateTimeOffset? Born);
