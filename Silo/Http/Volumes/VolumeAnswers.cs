using MesosOrleans.Api;
using MesosOrleans.Protocol;
using MesosOrleans.Services;

namespace MesosOrleans.Silo.Http.Volumes;

/// <summary>Shows volume operations and backups, for the API and the web UI.</summary>
internal static class VolumeAnswers
{
    public static VolumeOperationAnswer Of(VolumeOperation operation)
    {
        var request = operation.Request;
        var state = operation.EndedAt is null ? VolumeOperationAnswer.Running : operation.State.ToString().ToLowerInvariant();
        var takesStream = operation is { State: VolumeOperationState.Running, Step: VolumeStep.Export or VolumeStep.Import };
        var found = operation is { Request.Kind: VolumeOperationKind.List, State: VolumeOperationState.Succeeded };
        return new(operation.Id, OperationText.NameOf(request.Kind), request.CopyName, state, operation.RequestedAt)
        {
            RequestedBy = RequesterOf(request),
            EndedAt = operation.EndedAt,
            StoppedAt = operation.PausedAt,
            StoppedSeconds = operation.StoppedFor?.TotalSeconds,
            Step = operation.EndedAt is null ? OperationText.Of(operation.Step) : null,
            Percent = operation.EndedAt is null ? operation.Percent : null,
            Waiting = operation.WaitReason,
            Message = operation.Message,
            SourceHost = operation.Source?.Host,
            TargetHost = operation.Target?.Task.Host,
            StreamAddress = takesStream && operation.Helpers is [{ State: TaskState.Running } helper] ? helper.Address : null,
            Backups = found ? [.. NewestFirst(request.From ?? request.CopyName, operation.Entries)] : null,
        };
    }

    public static BackupAnswer[] Of(string serviceId, BackupRecord? record)
    {
        var copies = (record?.Copies ?? []).OrderBy(copy => copy.Number);
        return [.. copies.SelectMany(copy => NewestFirst($"{serviceId[1..]}#{copy.Number}", copy.Entries))];
    }

    private static IEnumerable<BackupAnswer> NewestFirst(string copy, IEnumerable<BackupEntry> entries) =>
        entries.Where(entry => entry.State != BackupState.Expired).Reverse().Select(entry => new BackupAnswer(copy, entry.Id, entry.Time)
        {
            State = entry.State.ToString().ToLowerInvariant(),
            CheckedAt = entry.CheckedAt,
            ReadAt = entry.ReadAt,
            Bytes = entry.Bytes,
            Volume = entry.Series,
            Paths = [.. entry.Volumes.Select(volume => volume.Path).OfType<string>()],
            OtherCluster = entry.OtherCluster,
        });

    private static string? RequesterOf(VolumeRequest request) => request switch
    {
        { IsForDrain: true } => "a drain",
        { IsScheduled: true } => "the schedule",
        _ => request.Principal,
    };
}
