using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using MesosOrleans.Services.Jobs;
using MesosOrleans.Tasks;

namespace MesosOrleans.Services;

/// <summary>
/// Starts scheduled backups and trial restores, and stores their records. A time that was missed in an outage is made up once.
/// </summary>
internal sealed class BackupRules
{
    /// <summary>A trial restore that has not reached the repository is repeated after this time.</summary>
    private static readonly TimeSpan ProofRetry = TimeSpan.FromHours(6);

    private static readonly ConditionalWeakTable<BackupPolicy, CronSchedule> Schedules = [];

    private readonly ServiceTable _table;
    private readonly OperationTable _operations;
    private readonly Dictionary<ServiceState, (ServiceDefinition Definition, DateTimeOffset? At)> _due = [];

    public BackupRules(ServiceTable table, OperationTable operations, IStoredRecords stored)
    {
        _table = table;
        _operations = operations;
        foreach (var (id, record) in stored.All(ServiceRecords.Backups))
        {
            if (table.Services.TryGetValue(id, out var service)) service.Backups = record;
            else table.Turn.Delete(ServiceRecords.Backups, id);
        }
    }

    public DateTimeOffset? NextWake => _due.Values.Min(one => one.At);

    /// <summary>A backup is overdue when two scheduled times have passed without one, so a long one under way is no problem.</summary>
    public static ImmutableArray<BackupHealth> HealthOf(ServiceState service)
    {
        if (service is not { Definition.Backup: { } policy, Backups: { } record }) return [];

        List<BackupHealth> all = [];
        foreach (var copy in service.WantedHolders().OrderBy(copy => copy.Number))
        {
            var known = record.Of(copy.Number);
            DateTimeOffset[] times = [record.Since, known.SucceededAt ?? TaskIds.CreatedAt(copy.Task.InstanceId)];
            var overdueAt = NextAfter(policy, times.Max()) is { } first ? NextAfter(policy, first) : null;
            var good = known.Entries.Where(entry => entry.State == BackupState.Good).ToList();
            all.Add(new(copy.Number, known.SucceededAt, known.Failure, overdueAt)
            {
                CheckedAt = good.Max(entry => entry.CheckedAt),
                ReadAt = good.Max(entry => entry.ReadAt),
                Damage = known.Loss ?? known.Damage.FirstOrDefault(),
                Warning = known.ProofFailure ?? known.PruneFailure,
                HasBackups = known.SucceededAt is not null || !known.Entries.IsEmpty,
                Series = BackupCatalog.SeriesOf(known, copy.Task.InstanceId),
            });
        }

        return [.. all];
    }

    /// <summary>Refuses a change of <c>keep</c> with which the next backups would delete more than they would now.</summary>
    public static string? DescribeDeletions(ServiceState? service, ServiceDefinition? next)
    {
        if (service?.Backups is not { } record || next?.Backup is not { } policy) return null;
        if (policy.RepositoryKey != record.RepositoryKey) return null;

        var count = 0;
        foreach (var known in record.Copies)
        {
            if (service.HolderOf(known.Number) is not { } copy) continue;

            var series = BackupCatalog.SeriesOf(known, copy.Task.InstanceId);
            var anyway = service.Definition.Backup is { } present ? Retention.Expired(known.Entries, series, present) : [];
            count += Retention.Expired(known.Entries, series, policy).Except(anyway).Count();
        }

        return count == 0 ? null : $"With this 'keep', the next backup of {service.Id} deletes {count} more of its backups.";
    }

    /// <summary>A repository that has had a backup is never made again, because its disk may merely not be mounted.</summary>
    public bool MayCreateRepository(VolumeOperation operation)
    {
        var policy = operation.Request.Policy!;

        // The name of a secret means the same repository only within a role.
        var users = _table.Services.Values.Where(service => service.Backups?.RepositoryKey == policy.RepositoryKey
            && (policy.Repository is not null || service.Definition.Task.Role == operation.Owner.Role));
        return users.SelectMany(service => service.Backups!.Copies).All(copy => copy is { SucceededAt: null, Entries.IsEmpty: true });
    }

    /// <summary>What is known of the backups that the request means. It is empty for a repository that the service does not use.</summary>
    public CopyBackups Find(VolumeRequest request)
    {
        var (id, number) = request.Subject;
        var record = _table.Find(id)?.Backups;
        return record is not null && record.RepositoryKey == request.Policy?.RepositoryKey ? record.Of(number) : new(number);
    }

    /// <summary>Changes the record of the request's own copy, if the service still uses the request's repository.</summary>
    public void Change(VolumeRequest request, Func<CopyBackups, CopyBackups> change)
    {
        if (_table.Find(request.ServiceId) is not { Backups: { } record } service || request.From is not null) return;
        if (request.Policy is { } policy && policy.RepositoryKey != record.RepositoryKey) return;

        Put(service, record.With(change(record.Of(request.Number))));
        _due.Remove(service);
    }

    public void Advance(ServiceState service)
    {
        var isKnown = _due.TryGetValue(service, out var due) && ReferenceEquals(due.Definition, service.Definition);
        if (isKnown && !(due.At <= _table.Now)) return;

        _due.Remove(service);
        if (service.Record.IsDeleted) return;
        if (service.Definition.Backup is not { } policy)
        {
            // The record stays for a later policy.
            if (service.Backups is { Schedule: not null } former) Put(service, former with { Schedule = null });
            return;
        }

        var record = Follow(service, policy);
        if (record.Schedule is not null && NextAfter(policy, record.PlannedUntil) <= _table.Now)
        {
            record = record with { PlannedUntil = _table.Now };
            StartAll(service, policy);
        }

        record = record.Copies.Aggregate(record, (all, known) => Prove(service, policy, known) is { } next ? all.With(next) : all);
        if (record != service.Backups) Put(service, record);

        var nextBackup = record.Schedule is null ? null : NextAfter(policy, record.PlannedUntil);
        _due[service] = (service.Definition, record.Copies.Select(known => known.NextProofAt).Append(nextBackup).Min());
    }

    public void Removed(string id)
    {
        _due.Keys.Where(service => service.Id == id).ToList().ForEach(service => _due.Remove(service));
        _table.Turn.Delete(ServiceRecords.Backups, id);
    }

    private static DateTimeOffset? NextAfter(BackupPolicy policy, DateTimeOffset time) => policy.Cron is null
        ? null
        : Schedules.GetValue(policy, _ => new(policy.Cron, CronSchedule.FindZone(policy.TimeZone) ?? NodaTime.DateTimeZone.Utc)).Next(time);

    /// <summary>A new schedule counts from now, and a new repository has no backups yet.</summary>
    private BackupRecord Follow(ServiceState service, BackupPolicy policy)
    {
        var schedule = policy.Cron is null || service.Definition.Instances == 0 ? null : $"{policy.Cron} {policy.TimeZone}";
        var fresh =
            new BackupRecord { Since = _table.Now, PlannedUntil = _table.Now, RepositoryKey = policy.RepositoryKey, Schedule = schedule };
        if (service.Backups is not { } record) return fresh;
        if (record.RepositoryKey != policy.RepositoryKey)
        {
            var copies = record.Copies.Select(one => new CopyBackups(one.Number) { Series = one.Series, MovedTo = one.MovedTo });
            return fresh with { Copies = [.. copies] };
        }

        // A time in the future was stored by a silo whose clock was wrong.
        var isCurrent = record.Schedule == schedule && record.PlannedUntil <= _table.Now.AddHours(1);
        return isCurrent ? record : fresh with { Copies = record.Copies };
    }

    private void StartAll(ServiceState service, BackupPolicy policy)
    {
        foreach (var number in service.WantedHolders().Select(copy => copy.Number).Distinct().Order())
        {
            Start(VolumeOperationKind.Backup, service, number, policy);
        }
    }

    /// <summary>Starts the copy's trial restore if it is due. Returns its record if the time of the next one has changed.</summary>
    private CopyBackups? Prove(ServiceState service, BackupPolicy policy, CopyBackups known)
    {
        var isWanted = policy.ProofInterval > TimeSpan.Zero && known.Entries.Any(entry => entry is { IsUsable: true, OtherCluster: null });
        if (!isWanted) return known.NextProofAt is null ? null : known with { NextProofAt = null, ProofFailure = null };

        var latest = _table.Now + policy.ProofInterval;
        if (!(known.NextProofAt <= latest)) return known with { NextProofAt = latest };
        if (known.NextProofAt > _table.Now) return null;

        Start(VolumeOperationKind.Verify, service, known.Number, policy);
        return known with { NextProofAt = new[] { latest, _table.Now + ProofRetry }.Min() };
    }

    private void Start(VolumeOperationKind kind, ServiceState service, int number, BackupPolicy policy)
    {
        if (service.RemovedUserHold is not null || _operations.ActiveOn(service.Id, number).Any(one => one.Request.Kind == kind)) return;

        _operations.Add(new(kind, service.Id, number) { Policy = policy, IsScheduled = true }, service);
    }

    private void Put(ServiceState service, BackupRecord record)
    {
        service.Backups = record;
        _table.Turn.Put(ServiceRecords.Backups, service.Id, record);
        _table.Show(service);
    }
}
