namespace MesosOrleans.Services;

/// <summary>The words for volume operations in messages, answers and pages.</summary>
internal static class OperationText
{
    public static string NameOf(VolumeOperationKind kind) => kind.ToString().ToLowerInvariant();

    public static string Of(VolumeStep? step) => step switch
    {
        VolumeStep.Export => "writing the archive",
        VolumeStep.Import => "unpacking the archive",
        VolumeStep.Prepare => "opening the repository",
        VolumeStep.Save => "saving the files",
        VolumeStep.Check => "checking the backup",
        VolumeStep.Verify => "reading the backup",
        VolumeStep.Password => "changing the password",
        VolumeStep.Reclaim => "reserving room beside the former volume",
        VolumeStep.Prune => "removing old backups",
        VolumeStep.List or VolumeStep.Choose => "reading the repository",
        VolumeStep.Restore => "restoring the files",
        VolumeStep.CopyLive => "copying the volume in use",
        VolumeStep.CopyFinal => "copying the rest and verifying",
        VolumeStep.Switch => "switching to the new volume",
        _ => "queued",
    };

    /// <param name="operation">It has succeeded.</param>
    /// <param name="leftOut">What the service mounts besides the volumes of its backups and exports.</param>
    public static string Success(VolumeOperation operation, IEnumerable<string> leftOut)
    {
        var request = operation.Request;
        var lacks = string.Join(", ", leftOut) is { Length: > 0 } names ? $"It leaves out {names}." : null;
        var old = operation.Source is { } source
            ? $"The old volume {source.VolumeIds[0]} stays on {source.Host}, and 'mesos volumes revert {request.CopyName}' returns to it."
            : null;
        var backup = operation.Backup is { } entry ? $"backup {entry.Id} of {entry.Time.UtcDateTime:u}" : "its backup";
        var host = operation.Target?.Task.Host;
        string?[] sentences = request.Kind switch
        {
            VolumeOperationKind.Export => ["The archive is complete.", lacks],
            VolumeOperationKind.Backup => [$"Saved {request.CopyName} as backup {operation.Backup?.Id}.", lacks, operation.Remark],
            VolumeOperationKind.List => [$"Found {operation.Entries.Count(one => one.State != BackupState.Expired)} backups."],
            VolumeOperationKind.Verify => [$"All data of {backup} was read, so it can be restored."],
            VolumeOperationKind.Password when request.RemovesKey => ["The other password's key is removed."],
            VolumeOperationKind.Password => ["The other password's key is added."],
            VolumeOperationKind.Restore => [$"{request.CopyName} now uses {backup} on {host}.", old],
            VolumeOperationKind.Revert => [$"{request.CopyName} uses its former volume on {host} again.", old],
            _ => [$"{request.CopyName} now uses a new volume on {host}.", old],
        };
        return string.Join(' ', sentences.OfType<string>());
    }
}
