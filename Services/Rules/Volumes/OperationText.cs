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
        VolumeStep.Prune => "removing old backups",
        VolumeStep.List => "reading the repository",
        VolumeStep.Restore => "restoring the files",
        VolumeStep.CopyLive => "copying the volume in use",
        VolumeStep.CopyFinal => "copying the rest and verifying",
        VolumeStep.Switch => "switching to the new volume",
        _ => "queued",
    };

    public static string Success(VolumeOperation operation)
    {
        var request = operation.Request;
        var old = operation.Source is { } source
            ? $" The old volume {source.VolumeIds[0]} stays on {source.Host} until somebody destroys it."
            : "";
        return request.Kind switch
        {
            VolumeOperationKind.Export => "The archive is complete.",
            VolumeOperationKind.Backup => $"Saved {request.CopyName} as backup {operation.Result}.",
            VolumeOperationKind.List => $"Found {operation.Entries.Length} backups.",
            VolumeOperationKind.Restore => $"{request.CopyName} now uses backup {operation.Result} on {operation.Target!.Task.Host}.{old}",
            _ => $"{request.CopyName} now uses a new volume on {operation.Target!.Task.Host}.{old}",
        };
    }
}
