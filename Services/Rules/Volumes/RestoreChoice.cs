namespace MesosOrleans.Services;

/// <summary>Chooses the backup for a restore that names none.</summary>
internal static class RestoreChoice
{
    /// <summary>After this time, a volume that has shrunk or was replaced is taken to be as its owner wants it.</summary>
    private static readonly TimeSpan Doubt = TimeSpan.FromDays(30);

    /// <summary>The newest that may be restored. Another cluster's count only while this one has none, as after a rebuild.</summary>
    public static BackupEntry? Newest(IEnumerable<BackupEntry> entries) =>
        entries.LastOrDefault(entry => entry is { IsUsable: true, OtherCluster: null }) ?? entries.LastOrDefault(entry => entry.IsUsable);

    /// <summary>Returns the backup, or why a person must choose. A schedule goes on saving a volume that has lost its data.</summary>
    public static (BackupEntry? Backup, string? Refusal) Of(IReadOnlyList<BackupEntry> entries, string copy)
    {
        if (Newest(entries) is not { } newest) return (null, $"The repository has no backup of {copy} that can be restored.");
        if (entries.SkipWhile(entry => entry != newest).LastOrDefault(entry => entry.State == BackupState.Damaged) is { } damaged)
        {
            return (null, $"The newest backup of {copy}, {damaged.Id}, is damaged. To go back to {newest.Time.UtcDateTime:u}, "
                + $"give --backup={newest.Id}.");
        }

        var ofFormerCluster = entries.TakeWhile(entry => entry.OtherCluster is not null);
        var earlier = entries.TakeWhile(entry => entry != newest).Where(entry => entry.OtherCluster is null).Concat(ofFormerCluster);
        var rivals = earlier.Where(entry => entry.IsUsable && entry.Time > newest.Time - Doubt && MayBeMeant(entry, newest));
        if (rivals.MaxBy(entry => (entry.Sequence, entry.Time)) is not { } rival) return (newest, null);

        var doubt = rival.Series == newest.Series ? "has much less data than" : "is of another volume than";
        return (null, $"The newest backup of {copy}, {newest.Id}, {doubt} {rival.Id} of {rival.Time.UtcDateTime:u}. "
            + "Name the one that you want with --backup.");
    }

    /// <summary>A new volume may have only what its program has initialised, or an import that was taken back.</summary>
    private static bool MayBeMeant(BackupEntry earlier, BackupEntry newest) =>
        earlier.Series != newest.Series || earlier.Volumes.Zip(newest.Volumes).Any(pair => pair.First.Bytes / 10.0 > pair.Second.Bytes);
}
