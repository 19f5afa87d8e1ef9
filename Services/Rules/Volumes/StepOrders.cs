using MesosOrleans.Protocol;
using MesosOrleans.VolumeSteps;

namespace MesosOrleans.Services;

/// <summary>Tells each helper what it needs of the operation and of the record of backups.</summary>
internal sealed class StepOrders(BackupRules backups, StepOutcomes outcomes)
{
    /// <summary>A repository must have one of this many of a copy's newest backups.</summary>
    private const int KnownIdsSent = 100;

    /// <summary>Outlasts the lock of a machine that has just died.</summary>
    private static readonly TimeSpan LongLockWait = ResticRules.LockLifetime + TimeSpan.FromMinutes(5);

    /// <summary>While a copy may not start, or a command's dump grows old, a lock is not waited out.</summary>
    private static readonly TimeSpan ShortLockWait = TimeSpan.FromMinutes(2);

    public StepOrder Of(VolumeOperation operation, ServiceState service)
    {
        var request = operation.Request;
        var order = new StepOrder
        {
            Paths = [.. service.Definition.Volumes.Select(volume => volume.ContainerPath)],
            Top = GroupVolumes.IsHolder(service.Definition) ? SharedMount.DataDirectory : null,
            Scratch = operation.Scratches.ElementAtOrDefault(operation.Helpers.Length),
        };
        if (request.Policy is not { } policy) return order;

        var known = backups.Find(request);
        var series = outcomes.SeriesOf(operation);
        var recorded = known.Entries.Where(entry => entry.State != BackupState.Expired);
        var isRunning = service.HolderOf(request.Number) is { IsLive: true } || GroupVolumes.IsHolder(service.Definition);
        return order with
        {
            Name = request.From ?? request.CopyName,
            SourceTop =
                request.Subject.ServiceId.EndsWith(GroupVolumes.Suffix, StringComparison.Ordinal) ? SharedMount.DataDirectory : null,
            MayCreateRepository = operation.Step is VolumeStep.Prepare or VolumeStep.Password
                && (request.IsNewRepository || backups.MayCreateRepository(operation)),
            KnownIds = request.IsNewRepository ? [] : [.. recorded.Select(entry => entry.Id).TakeLast(KnownIdsSent)],
            SendsDraft = operation.Step == VolumeStep.Prepare ? policy.StopsCopy && isRunning : operation.Draft is not null,
            StopsCopy = operation.HeldAt is not null,
            Label = new(
                series, operation.Backup?.Sequence ?? known.Entries.Select(one => one.Sequence).DefaultIfEmpty().Max(), operation.Id),
            Parent = operation.Draft ?? ParentOf(known, series),
            SnapshotId = operation.Backup?.Id ?? request.Backup,
            ReadsBack = known.Loss is not null,
            DoubtsIndex = known.Loss is not null || !known.Damage.IsEmpty || known.Entries.Any(one => one.State == BackupState.Damaged),
            Expired = [.. known.Entries.Where(entry => entry.State == BackupState.Expired).Select(entry => entry.Id)],
            LockWaitSeconds = LockWaitOf(operation).TotalSeconds,
            MemoryMegabytes = policy.Mem,
            RemovesKey = request.RemovesKey,
        };
    }

    /// <summary>After a loss no snapshot is trusted, so that restic sends all data which the repository lacks.</summary>
    private static string? ParentOf(CopyBackups known, string series) =>
        known.Loss is null ? known.Entries.LastOrDefault(entry => entry.IsOf(series) && entry.IsUsable)?.Id : null;

    /// <summary>
    /// A person does not wait for the removal of old backups. A schedule must, or it could meet the same lock each night.
    /// </summary>
    private static TimeSpan LockWaitOf(VolumeOperation operation) => operation.Step switch
    {
        VolumeStep.Save => ShortLockWait,
        VolumeStep.Prune when !operation.Request.IsScheduled => TimeSpan.Zero,
        _ => LongLockWait,
    };
}
