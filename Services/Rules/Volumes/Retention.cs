using System.Globalization;
using MesosOrleans.Services.Jobs;
using NodaTime;

namespace MesosOrleans.Services;

/// <summary>
/// Chooses the backups of one volume that may go. It goes by the order of the record, so a wrong clock cannot make an old backup the
/// newest. As in restic, each period keeps the newest backup of its last hours, days or years that have one.
/// </summary>
internal static class Retention
{
    /// <summary>Some programs replace their only file all the time, so only the latest replacements keep a backup.</summary>
    private const int ReplacementsKept = 2;

    /// <param name="entries">All of a copy, oldest first.</param>
    /// <param name="series">The volume. The backups of other volumes and clusters never go.</param>
    /// <param name="policy">Says how many stay.</param>
    public static List<BackupEntry> Expired(IEnumerable<BackupEntry> entries, string series, BackupPolicy policy)
    {
        var newestFirst = entries.Where(entry => entry.IsOf(series) && entry.State != BackupState.Expired).Reverse().ToList();
        var zone = CronSchedule.FindZone(policy.TimeZone) ?? DateTimeZone.Utc;

        // A backup that is not proved takes no place from one that is.
        var good = newestFirst.FindAll(entry => entry.State == BackupState.Good);
        var usable = newestFirst.FindAll(entry => entry.IsUsable);
        var kept = policy.Keep.SelectMany(keep => Newest(good, keep, zone).Concat(Newest(newestFirst, keep, zone)));
        return [.. newestFirst.Except(kept.Concat(Irreplaceable(good)).Concat(Irreplaceable(usable)))];
    }

    private static IEnumerable<BackupEntry> Newest(List<BackupEntry> newestFirst, KeptBackups keep, DateTimeZone zone) =>
        newestFirst.DistinctBy(entry => PeriodOf(entry, keep.Period, zone)).Take(keep.Count);

    private static string PeriodOf(BackupEntry entry, string period, DateTimeZone zone)
    {
        var local = Instant.FromDateTimeOffset(entry.Time).InZone(zone).ToDateTimeUnspecified();
        return period switch
        {
            "hourly" => $"{local.Year} {local.DayOfYear} {local.Hour}",
            "daily" => $"{local.Year} {local.DayOfYear}",
            "weekly" => $"{ISOWeek.GetYear(local)} {ISOWeek.GetWeekOfYear(local)}",
            "monthly" => $"{local.Year} {local.Month}",
            "yearly" => $"{local.Year}",
            _ => entry.Id,
        };
    }

    private static IEnumerable<BackupEntry> Irreplaceable(List<BackupEntry> newestFirst)
    {
        var volumes = Enumerable.Range(0, newestFirst.Select(entry => entry.Volumes.Length).DefaultIfEmpty().Max());
        return volumes.SelectMany(index => LargerThanSuccessors(newestFirst, index).Concat(BeforeReplacements(newestFirst, index)));
    }

    /// <summary>
    /// The backups in which a volume has more than twice the bytes of any later one. A wiped volume is seldom empty: its program writes a
    /// pid file or a new database at once. The sizes halve, so together these have less than twice the largest.
    /// </summary>
    private static IEnumerable<BackupEntry> LargerThanSuccessors(List<BackupEntry> newestFirst, int index)
    {
        long largest = 0;
        foreach (var entry in newestFirst)
        {
            var bytes = entry.Volumes.ElementAtOrDefault(index)?.Bytes ?? 0;
            if (bytes / 2.0 > largest) yield return entry;

            largest = Math.Max(largest, bytes);
        }
    }

    /// <summary>The last backups before a volume's files were replaced by new ones, as when a database initialises itself again.</summary>
    private static IEnumerable<BackupEntry> BeforeReplacements(List<BackupEntry> newestFirst, int index)
    {
        var filled = newestFirst.FindAll(entry => entry.Volumes.ElementAtOrDefault(index) is { Bytes: not 0 });
        var replaced = filled.Zip(filled.Skip(1)).Where(pair => pair.First.Volumes[index].Born > pair.Second.Time);
        return replaced.Select(pair => pair.Second).Take(ReplacementsKept);
    }
}
