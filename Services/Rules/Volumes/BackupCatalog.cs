using System.Collections.Immutable;
using MesosOrleans.VolumeSteps;

namespace MesosOrleans.Services;

/// <summary>
/// How the record of a copy's backups changes. The record decides what is good and what may go. The repository only adds what the record
/// lacks, as after a rebuild of the cluster, and those backups count as unchecked.
/// </summary>
internal static class BackupCatalog
{
    /// <summary>The snapshots of this many failed backups are still found and removed.</summary>
    private const int FailuresKept = 50;

    private const int MaxTextLength = 255, MaxFailureLength = 2000;

    /// <summary>The name of a volume in its backups. A move keeps it, and any other new volume begins a series of its own.</summary>
    public static string SeriesOf(CopyBackups known, string instance) => known.MovedTo == instance ? known.Series! : instance;

    /// <summary>
    /// Whether the helper's report has the form that the record needs. It runs as its service's user, so it may say anything.
    /// </summary>
    public static bool IsWellFormed(StepResult result)
    {
        if (result is { AfterFailure.Length: > MaxFailureLength } or { RepositoryId.Length: > MaxTextLength }) return false;

        return result.Snapshots.Length <= Snapshot.MaxListed && result.Snapshots.All(IsWellFormed) && !result.Damage.Contains(null)
            && (result.DraftId is null || IsId(result.DraftId));
    }

    public static BackupEntry EntryOf(Snapshot snapshot) => new(snapshot.Id, snapshot.Time)
    {
        Series = snapshot.Label.Series,
        Sequence = snapshot.Label.Sequence,
        Operation = snapshot.Label.Operation,
        OtherCluster = snapshot.OtherCluster,
        Volumes = [.. snapshot.Volumes.Select(volume => new BackupVolume(volume.Path, volume.Bytes, volume.Born))],
    };

    /// <summary>Takes a list of the repository. What the list lacks was removed by a person, or is lost.</summary>
    public static CopyBackups Merge(CopyBackups known, Snapshot[] listed, string? series)
    {
        List<BackupEntry> entries = [];
        foreach (var snapshot in listed.DistinctBy(one => one.Id))
        {
            var recorded = known.Entries.FirstOrDefault(entry => entry is { Series: not null } && entry.Id == snapshot.Id);
            var entry = recorded ?? EntryOf(snapshot);
            var hasFailed = entry.State != BackupState.Good && known.FailedOperations.Contains(entry.Operation!);
            if (hasFailed || (snapshot.IsDraft && entry.IsOf(series))) entries.Add(entry with { State = BackupState.Expired });
            else if (!snapshot.IsDraft) entries.Add(entry);
        }

        return WithEntries(known, entries);
    }

    public static CopyBackups Add(CopyBackups known, BackupEntry entry) =>
        WithEntries(known, known.Entries.Where(one => one.Id != entry.Id).Append(entry));

    /// <summary>Takes the check of a new backup. Damage that is new puts all earlier backups in doubt.</summary>
    public static CopyBackups Checked(CopyBackups known, BackupEntry entry, StepResult proof, DateTimeOffset now)
    {
        var isNewDamage = proof.Damage.Except(known.Damage).Any();
        if (isNewDamage || proof.Loss is not null) known = Doubt(known);

        known = known with { Damage = [.. proof.Damage], Loss = proof.Loss };
        if (proof.Loss is not null) return known;

        return Add(known, entry with { State = BackupState.Good, CheckedAt = now, ReadAt = proof.IsRead ? now : null });
    }

    /// <summary>Takes a trial restore.</summary>
    public static CopyBackups Verified(CopyBackups known, string id, StepResult proof, DateTimeOffset now)
    {
        if (known.Entries.FirstOrDefault(one => one.Id == id && one.State != BackupState.Expired) is not { } entry) return known;
        if (proof.Loss is not null) return Add(Doubt(known) with { Loss = proof.Loss }, entry with { State = BackupState.Damaged });

        var isNewest = entry == known.Entries.Last(one => one.State != BackupState.Expired);
        var read = Add(known, entry with { State = BackupState.Good, CheckedAt = now, ReadAt = now });
        return isNewest ? read with { Loss = null } : read;
    }

    /// <summary>Takes a read that has broken off again and again. That proves no loss, but the backup is not known to be good.</summary>
    public static CopyBackups Unread(CopyBackups known, string id) =>
        known.Entries.FirstOrDefault(one => one.Id == id && one.State == BackupState.Good) is { } entry
            ? Add(known, entry with { State = BackupState.Unchecked })
            : known;

    /// <summary>
    /// Takes a return to former volumes. After a move they share their series with a volume that has gone its own way, whose backups theirs
    /// must not push out.
    /// </summary>
    public static CopyBackups Reverted(CopyBackups known, string instance, string operation) =>
        known.Series is null ? known : known with { Series = $"{instance}+{operation}", MovedTo = instance };

    /// <summary>The entries leave the list before their snapshots go, so that a crash leaves none listed that is gone.</summary>
    public static CopyBackups Expire(CopyBackups known, string series, BackupPolicy policy)
    {
        var expired = Retention.Expired(known.Entries, series, policy).ToHashSet();
        return WithEntries(known, known.Entries.Select(one => expired.Contains(one) ? one with { State = BackupState.Expired } : one));
    }

    /// <summary>The snapshot of a failed operation is no backup, unless it has passed its check.</summary>
    public static CopyBackups Failed(CopyBackups known, string operation)
    {
        if (known.Entries.Any(entry => entry.Operation == operation && entry.State == BackupState.Good)) return known;

        return known with
        {
            FailedOperations = [.. known.FailedOperations.Append(operation).TakeLast(FailuresKept)],
            Entries = known.Entries.RemoveAll(entry => entry.Operation == operation && entry.State == BackupState.Unchecked),
        };
    }

    private static CopyBackups Doubt(CopyBackups known) => known with
    {
        Entries = [.. known.Entries.Select(one => one.State == BackupState.Good ? one with { State = BackupState.Unchecked } : one)],
    };

    private static CopyBackups WithEntries(CopyBackups known, IEnumerable<BackupEntry> entries)
    {
        ImmutableArray<BackupEntry> ordered = [.. entries.OrderBy(entry => (entry.Sequence, entry.Time)).TakeLast(Snapshot.MaxListed)];
        return known with { Entries = ordered };
    }

    private static bool IsId(string? id) => id is { Length: 8 } && id.All(char.IsAsciiHexDigitLower);

    private static bool IsWellFormed(Snapshot? snapshot)
    {
        if (snapshot is null || !IsId(snapshot.Id) || snapshot.Volumes.Contains(null)) return false;

        string?[] texts = [snapshot.Label.Series, snapshot.Label.Operation, snapshot.OtherCluster ?? ""];
        return texts.All(text => text is { Length: <= MaxTextLength });
    }
}
