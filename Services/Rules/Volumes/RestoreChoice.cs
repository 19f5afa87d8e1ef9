namespace MesosOrleans.Services;

/// <summary>Chooses the backup for a restore that names none.</summary>
internal static class RestoreChoice
{
    /// <summary>After this time, a volume that has shrunk is taken to be as its owner wants it.</summary>
    private static readonly TimeSpan Doubt = TimeSpan.FromDays(30);

    /// <summary>The newest that may be restored. Another cluster's count only while this one has none, as after a rebuild.</summary>
    public static BackupEntry? Newest(IEnumerable<BackupEntry> entries) =>
        entries.LastOrDefault(entry => entry is { IsUsable: true, OtherCluster: null }) ?? entries.LastOrDefault(entry => entry.IsUsable);

    /// <summary>Returns the backup, or why a person must choose. A schedule goes on saving a volume that has lost its data.</summary>
    public static (BackupEntry? Backup, string? Refusal) Of(IReadOnlyList<BackupEntry> entries, string copy)
    {
        if (Newest(entries) is not { } newest) return (null, $"The repository has no backup of {copy} that can be restored.");

        var ofFormerCluster = entries.TakeWhile(entry => entry.OtherCluster is not null);
        var earlier = entries.TakeWhile(entry => entry != newest).Where(entry => entry.OtherCluster is null).Concat(ofFormerCluster);
        var larger = earlier.Where(entry => entry.IsUsable && entry.Time > newest.Time - Doubt && Dwarfs(entry, newest));
        if (larger.MaxBy(entry => (entry.Sequence, entry.Time)) is not { } fuller) return (newest, null);

        return (null, $"The newest backup of {copy}, {newest.Id}, has only {newest.Bytes} bytes, and {fuller.Id} of "
            + $"{fuller.Time.UtcDateTime:u} has {fuller.Bytes}. Name the one that you want with --backup.");
    }

    private static bool Dwarfs(BackupEntry earlier, BackupEntry newest) =>
        earlier.Bytes / (earlier.Series == newest.Series ? 10.0 : 2.0) > newest.Bytes;
}
