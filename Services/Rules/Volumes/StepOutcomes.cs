using MesosOrleans.VolumeSteps;

namespace MesosOrleans.Services;

/// <summary>An operation after a step that its helpers have finished, or why it fails all the same.</summary>
internal sealed record StepOutcome(VolumeOperation Operation, string? Failure = null);

/// <summary>Judges what the helpers of a step report, and keeps the record of backups up to date.</summary>
internal sealed class StepOutcomes(ServiceTable table, OperationTable operations, BackupRules backups)
{
    /// <param name="operation">At the step that has ended.</param>
    /// <param name="results">Those of its helpers, in the order of their launch.</param>
    public StepOutcome Take(VolumeOperation operation, StepResult[] results)
    {
        var result = results[^1];
        return operation.Step switch
        {
            VolumeStep.Prepare => Prepared(operation, result),
            VolumeStep.Save => Saved(operation, result),
            VolumeStep.Check => Checked(operation, result),
            VolumeStep.Prune => Pruned(operation, result),
            VolumeStep.Verify => Verified(operation, result),
            VolumeStep.List => new(operation with { Entries = Listed(operation, result).Entries }),
            VolumeStep.Choose => Chosen(operation, result),
            VolumeStep.Restore when result.Snapshots is [var restored] => new(operation with { Backup = BackupCatalog.EntryOf(restored) }),
            VolumeStep.CopyFinal when result.Digest is null || result.Digest != results[0].Digest => new(
                operation, "The content of the new volume differs from that of the old one. If this repeats, check both machines' disks."),
            _ => new(operation),
        };
    }

    /// <summary>Takes the end of an operation, however it has come.</summary>
    public void End(VolumeOperation operation)
    {
        var request = operation.Request;
        var failure = operation.State == VolumeOperationState.Failed ? operation.Message : null;
        var isSuccess = operation.State == VolumeOperationState.Succeeded;
        if (request.Kind == VolumeOperationKind.Backup && !isSuccess && operation.Step != VolumeStep.Prune)
        {
            backups.Change(request, known => BackupCatalog.Failed(known, operation.Id) with { Failure = failure ?? known.Failure });
        }
        else if (operation is { Step: VolumeStep.Verify, Backup: { } read } && failure is not null && backups.Find(request).Loss is null)
        {
            if (ResticOutput.IsCutRead(failure)) backups.Change(request, known => BackupCatalog.Unread(known, read.Id));

            backups.Change(request, known => known with { ProofFailure = $"Its trial restore has failed. {failure}" });
        }
        else if (operation.Step == VolumeStep.Restore && failure is not null && ResticOutput.IsLoss(failure))
        {
            var id = operation.Backup?.Id ?? request.Backup!;
            backups.Change(request, known => BackupCatalog.Verified(known, id, new() { Loss = failure }, table.Now));
        }
        else if (request.Kind == VolumeOperationKind.Move && isSuccess)
        {
            backups.Change(request, known => known with { Series = SeriesOf(operation), MovedTo = operation.Target!.Task.InstanceId });
        }
        else if (request.Kind == VolumeOperationKind.Revert && isSuccess)
        {
            backups.Change(request, known => BackupCatalog.Reverted(known, request.FormerInstance!, operation.Id));
        }
    }

    /// <summary>The backup is whole, so the operation succeeds, and <c>mesos status</c> tells of the snapshots that pile up.</summary>
    public string PruneFailed(VolumeOperation operation, string reason)
    {
        var text = $"Old backups could not be removed. {reason}";
        backups.Change(operation.Request, known => known with { PruneFailure = text });
        return text;
    }

    /// <summary>The backup that a trial restore reads, or null.</summary>
    public BackupEntry? ToVerify(VolumeRequest request)
    {
        var entries = backups.Find(request).Entries;
        return request.Backup is { } id
            ? entries.FirstOrDefault(entry => id.StartsWith(entry.Id, StringComparison.Ordinal) && entry.State != BackupState.Expired)
            : RestoreChoice.Newest(entries);
    }

    public string SeriesOf(VolumeOperation operation)
    {
        var known = table.Find(operation.Request.ServiceId)?.Backups?.Of(operation.Request.Number) ?? new(0);
        return BackupCatalog.SeriesOf(known, operation.Source?.InstanceId ?? "");
    }

    private StepOutcome Prepared(VolumeOperation operation, StepResult result)
    {
        var series = SeriesOf(operation);
        var known = BackupCatalog.Merge(backups.Find(operation.Request), result.Snapshots, series);
        var label = new BackupEntry(result.DraftId ?? "", table.Now)
        {
            Series = series,
            Sequence = known.Entries.Select(entry => entry.Sequence).DefaultIfEmpty().Max() + 1,
            Operation = operation.Id,
        };
        if (result.DraftId is not null) known = BackupCatalog.Add(known, label with { State = BackupState.Expired });

        backups.Change(operation.Request, _ => known);
        return new(operation with { Backup = label, Draft = result.DraftId });
    }

    private StepOutcome Saved(VolumeOperation operation, StepResult result)
    {
        if (result.Snapshots is not [var saved] || operation.Backup is not { } label)
            return new(operation, "The helper has named no snapshot.");

        backups.Change(operation.Request, known => known with { RepositoryId = result.RepositoryId ?? known.RepositoryId });
        var backup = label with { Id = saved.Id, Time = operation.StepSince, Volumes = BackupCatalog.EntryOf(saved).Volumes };
        return new(operation with { Backup = backup, AfterFailure = result.AfterFailure });
    }

    private StepOutcome Checked(VolumeOperation operation, StepResult result)
    {
        var backup = operation.Backup!;
        backups.Change(operation.Request, known => BackupCatalog.Checked(known, backup, result, table.Now));
        if (result.Loss is { } loss)
        {
            return new(operation, $"The repository has lost data that this backup needs: {loss.TrimEnd('.')}. "
                + "The next backup replaces it. If that fails too, install restic 0.17 or later on the agent, or use a new repository.");
        }

        backups.Change(operation.Request, known => known with { SucceededAt = backup.Time, Failure = null });

        // It may be what makes the files consistent, so this backup pushes out no other.
        if (operation.AfterFailure is { } failure) return new(operation, $"Backup {backup.Id} is saved, but {failure}");

        // The service may have got another 'keep' since the request.
        var policy = table.Find(operation.Request.ServiceId)?.Definition.Backup;
        if (policy is not null) backups.Change(operation.Request, known => BackupCatalog.Expire(known, backup.Series!, policy));

        return new(operation);
    }

    private StepOutcome Pruned(VolumeOperation operation, StepResult result)
    {
        if (result.Deferral is { } reason) return new(operation with { Remark = $"Old snapshots stay, because {reason}." });

        backups.Change(operation.Request, known =>
            known with { Entries = known.Entries.RemoveAll(entry => entry.State == BackupState.Expired), PruneFailure = null });
        return new(operation);
    }

    private StepOutcome Verified(VolumeOperation operation, StepResult result)
    {
        var id = operation.Backup!.Id;
        var next = table.Now + operation.Request.Policy!.ProofInterval;
        backups.Change(operation.Request, known =>
            BackupCatalog.Verified(known, id, result, table.Now) with { NextProofAt = next, ProofFailure = null });
        return new(operation, result.Loss is { } loss ? $"Backup {id} cannot be restored: {loss}" : null);
    }

    /// <summary>A list that overlaps a backup may be older than the record, so it is only shown.</summary>
    private CopyBackups Listed(VolumeOperation operation, StepResult result)
    {
        var request = operation.Request;
        var known = BackupCatalog.Merge(backups.Find(request), result.Snapshots, series: null);
        var overlaps = operations.All.Any(other => other.Request.Kind == VolumeOperationKind.Backup
            && other.Request.CopyName == request.CopyName
            && !(other.EndedAt < operation.StepSince));
        if (!overlaps) backups.Change(request, _ => known);

        return known;
    }

    private StepOutcome Chosen(VolumeOperation operation, StepResult result)
    {
        var (backup, refusal) = RestoreChoice.Of(Listed(operation, result).Entries, operation.Request.From ?? operation.Request.CopyName);
        return new(operation with { Backup = backup }, refusal);
    }
}
