using System.Collections.Immutable;

namespace MesosOrleans.Services;

/// <summary>What the scheduler remembers of a service's backups.</summary>
[GenerateSerializer, Immutable, Alias("mesos.BackupRecord")]
internal sealed record BackupRecord
{
    /// <summary>Since when the service has had this schedule and repository.</summary>
    [Id(0)]
    public DateTimeOffset Since { get; init; }

    /// <summary>The schedule's occurrences up to this time are done.</summary>
    [Id(1)]
    public DateTimeOffset PlannedUntil { get; init; }

    [Id(2)]
    public required string RepositoryKey { get; init; }

    /// <summary>The schedule and its time zone. It is null while the service has none, or is suspended.</summary>
    [Id(3)]
    public string? Schedule { get; init; }

    [Id(4)]
    public ImmutableArray<CopyBackups> Copies { get => field.IsDefault ? [] : field; init; }

    public CopyBackups Of(int number) => Copies.FirstOrDefault(copy => copy.Number == number) ?? new(number);

    public BackupRecord With(CopyBackups copy) => this with { Copies = Copies.RemoveAll(one => one.Number == copy.Number).Add(copy) };
}

[GenerateSerializer, Immutable, Alias("mesos.CopyBackups")]
internal sealed record CopyBackups([property: Id(0)] int Number)
{
    /// <summary>When the last backup that succeeded began.</summary>
    [Id(1)]
    public DateTimeOffset? SucceededAt { get; init; }

    /// <summary>Null unless the last backup has failed.</summary>
    [Id(2)]
    public string? Failure { get; init; }

    /// <summary>Oldest first.</summary>
    [Id(3)]
    public ImmutableArray<BackupEntry> Entries { get => field.IsDefault ? [] : field; init; }

    /// <summary>The series of the instance <see cref="MovedTo"/>, which a move or a revert has given the copy.</summary>
    [Id(4)]
    public string? Series { get; init; }

    [Id(5)]
    public string? MovedTo { get; init; }

    /// <summary>The latest backups that have not succeeded. A snapshot of one is no backup.</summary>
    [Id(6)]
    public ImmutableArray<string> FailedOperations { get => field.IsDefault ? [] : field; init; }

    /// <summary>What the last check has missed in the repository, whichever snapshot needs it.</summary>
    [Id(7)]
    public ImmutableArray<string> Damage { get => field.IsDefault ? [] : field; init; }

    /// <summary>Why a backup could not be read, until a later one was.</summary>
    [Id(8)]
    public string? Loss { get; init; }

    [Id(9)]
    public DateTimeOffset? NextProofAt { get; init; }

    /// <summary>Null unless the last trial restore has ended without an answer.</summary>
    [Id(10)]
    public string? ProofFailure { get; init; }

    [Id(11)]
    public string? PruneFailure { get; init; }

    /// <summary>restic's ID of the repository, once a backup has opened it.</summary>
    [Id(12)]
    public string? RepositoryId { get; init; }
}

internal enum BackupState
{
    /// <summary>This cluster has not proved it, or the repository has lost data since.</summary>
    Unchecked,

    Good,

    /// <summary>A trial restore could not read it.</summary>
    Damaged,

    /// <summary>It is no backup, or none any more, and waits for its removal.</summary>
    Expired,
}

/// <param name="Id">restic's short ID of the snapshot.</param>
/// <param name="Time">When it began.</param>
[GenerateSerializer, Immutable, Alias("mesos.BackupEntry")]
internal sealed record BackupEntry([property: Id(0)] string Id, [property: Id(1)] DateTimeOffset Time)
{
    [Id(2)]
    public BackupState State { get; init; }

    /// <summary>Its volume; see <see cref="BackupCatalog.SeriesOf"/>. Null in a record of format 4, until the repository is read.</summary>
    [Id(3)]
    public string? Series { get; init; }

    /// <summary>Its place in the order of the copy's backups. It is 0 for those of 0.3.0.</summary>
    [Id(4)]
    public long Sequence { get; init; }

    [Id(5)]
    public string? Operation { get; init; }

    /// <summary>The ID of the cluster that has made it, if that is another one.</summary>
    [Id(6)]
    public string? OtherCluster { get; init; }

    [Id(7)]
    public ImmutableArray<BackupVolume> Volumes { get => field.IsDefault ? [] : field; init; }

    /// <summary>When the repository last had all that it refers to.</summary>
    [Id(8)]
    public DateTimeOffset? CheckedAt { get; init; }

    /// <summary>When all its data was last read.</summary>
    [Id(9)]
    public DateTimeOffset? ReadAt { get; init; }

    public bool IsUsable => State is BackupState.Good or BackupState.Unchecked;

    /// <summary>Of all its volumes, or null if that is not known.</summary>
    public long? Bytes => Volumes.IsEmpty || Volumes.Any(volume => volume.Bytes is null) ? null : Volumes.Sum(volume => volume.Bytes);

    public bool IsOf(string? series) => OtherCluster is null && series is not null && Series == series;
}

/// <param name="Path">Its container path.</param>
/// <param name="Bytes">Of all its files.</param>
/// <param name="Born">When the files with the oldest tenth of those bytes had been created.</param>
[GenerateSerializer, Immutable, Alias("mesos.BackupVolume")]
internal sealed record BackupVolume([property: Id(0)] string? Path, [property: Id(1)] long? Bytes, [property: Id(2)] DateTimeOffset? Born);

/// <summary>How the backups of one copy are doing.</summary>
[GenerateSerializer, Immutable, Alias("mesos.BackupHealth")]
internal sealed record BackupHealth(
    [property: Id(0)] int Number, [property: Id(1)] DateTimeOffset? SucceededAt, [property: Id(2)] string? Failure,
    [property: Id(3)] DateTimeOffset? OverdueAt)
{
    /// <summary>The latest check of any good backup.</summary>
    [Id(4)]
    public DateTimeOffset? CheckedAt { get; init; }

    /// <summary>The latest trial restore of any good backup.</summary>
    [Id(5)]
    public DateTimeOffset? ReadAt { get; init; }

    /// <summary>What the repository has lost.</summary>
    [Id(6)]
    public string? Damage { get; init; }

    /// <summary>A failure of a trial restore, or of the removal of old backups.</summary>
    [Id(7)]
    public string? Warning { get; init; }

    /// <summary>The name of the copy's present volume in its backups.</summary>
    [Id(8)]
    public required string Series { get; init; }

    /// <summary>The record has backups, if only those of another cluster.</summary>
    [Id(9)]
    public bool HasBackups { get; init; }
}
