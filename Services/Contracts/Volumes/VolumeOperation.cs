using System.Collections.Immutable;
using MesosOrleans.Protocol;

namespace MesosOrleans.Services;

internal enum VolumeOperationKind
{
    Export,
    Import,
    Backup,
    List,
    Restore,
    Move,
    Verify,
    Revert,
    Password,
}

internal enum VolumeOperationState
{
    Running,
    Succeeded,
    Failed,
    Cancelled,
}

/// <summary>A step runs one helper task, or for a move two. Only <see cref="Switch"/> runs none.</summary>
internal enum VolumeStep
{
    Export,
    Import,
    Prepare,
    Save,
    Prune,
    List,
    Restore,
    CopyLive,
    CopyFinal,
    Switch,
    Check,
    Verify,
    Choose,
    Reclaim,
    Password,
}

/// <summary>What a person, a schedule or a drain wants done with the volumes of one copy.</summary>
[GenerateSerializer, Immutable, Alias("mesos.VolumeRequest")]
internal sealed record VolumeRequest(
    [property: Id(0)] VolumeOperationKind Kind, [property: Id(1)] string ServiceId, [property: Id(2)] int Number)
{
    [Id(3)]
    public string? Principal { get; init; }

    /// <summary>The agent's ID for the new volumes. Null takes any that fits.</summary>
    [Id(4)]
    public string? AgentId { get; init; }

    /// <summary>An export stops the copy while it reads.</summary>
    [Id(5)]
    public bool StopsCopy { get; init; }

    /// <summary>Of the token that the client of an export or import will show.</summary>
    [Id(6)]
    public string? TokenHash { get; init; }

    /// <summary>The repository, for the kinds that use one.</summary>
    [Id(7)]
    public BackupPolicy? Policy { get; init; }

    /// <summary>The copy whose backups are meant, such as <c>shop/db#0</c>, if it is another one.</summary>
    [Id(8)]
    public string? From { get; init; }

    /// <summary>The ID of the backup to restore or verify. Null takes the newest.</summary>
    [Id(9)]
    public string? Backup { get; init; }

    [Id(10)]
    public bool IsForDrain { get; init; }

    [Id(11)]
    public bool IsScheduled { get; init; }

    /// <summary>A person has said that the repository may lack the copy's earlier backups, or not exist.</summary>
    [Id(12)]
    public bool IsNewRepository { get; init; }

    /// <summary>The longest stop of a move or an export. Null is the default.</summary>
    [Id(13)]
    public double? StopLimitSeconds { get; init; }

    /// <summary>The instance ID of the volumes that a revert returns to.</summary>
    [Id(14)]
    public string? FormerInstance { get; init; }

    /// <summary>The other password's key is removed, and not added.</summary>
    [Id(15)]
    public bool RemovesKey { get; init; }

    /// <summary>The same in all requests that succeed or fail together; see <see cref="JointOperations"/>.</summary>
    [Id(16)]
    public string? Party { get; init; }

    /// <summary>The copy whose backups are meant.</summary>
    public (string ServiceId, int Number) Subject => From?.Split('#') is [var id, var number]
        ? ("/" + id, int.Parse(number, System.Globalization.CultureInfo.InvariantCulture))
        : (ServiceId, Number);

    public bool NeedsOnlyRepository => Kind is VolumeOperationKind.List or VolumeOperationKind.Verify or VolumeOperationKind.Password;

    public string CopyName => $"{ServiceId[1..]}#{Number}";

    public bool FillsVolumes => Kind is VolumeOperationKind.Import or VolumeOperationKind.Restore or VolumeOperationKind.Move;

    public bool ReadsVolumes => Kind is VolumeOperationKind.Export or VolumeOperationKind.Backup or VolumeOperationKind.Move;
}

/// <summary>One operation, from its request to its outcome.</summary>
[GenerateSerializer, Immutable, Alias("mesos.VolumeOperation")]
internal sealed record VolumeOperation
{
    [Id(0)]
    public required string Id { get; init; }

    /// <summary>Operations that are in each other's way run in this order.</summary>
    [Id(1)]
    public long Sequence { get; init; }

    [Id(2)]
    public required VolumeRequest Request { get; init; }

    /// <summary>The user and role of the service at the time of the request. The helpers run as these.</summary>
    [Id(3)]
    public required TaskTemplate Owner { get; init; }

    [Id(4)]
    public DateTimeOffset RequestedAt { get; init; }

    [Id(5)]
    public DateTimeOffset? EndedAt { get; init; }

    /// <summary>An operation that has failed or was cancelled ends only with its helpers.</summary>
    [Id(6)]
    public VolumeOperationState State { get; init; }

    [Id(7)]
    public string? Message { get; init; }

    /// <summary>The current step and the later ones. It is empty while the operation is queued.</summary>
    [Id(8)]
    public ImmutableArray<VolumeStep> Steps { get => field.IsDefault ? [] : field; init; }

    [Id(9)]
    public DateTimeOffset StepSince { get; init; }

    /// <summary>The tasks of the current step, in the order of their launch.</summary>
    [Id(10)]
    public ImmutableArray<HelperTask> Helpers { get => field.IsDefault ? [] : field; init; }

    [Id(11)]
    public int Launches { get; init; }

    /// <summary>The copy as it was when the operation began. Null if the number had no volumes.</summary>
    [Id(12)]
    public ServiceTask? Source { get; init; }

    /// <summary>The new volumes, as the record that the copy gets at the switch.</summary>
    [Id(13)]
    public CopyRecord? Target { get; init; }

    /// <summary>From this time on the copy, and all that mounts its volume, must not run.</summary>
    [Id(14)]
    public DateTimeOffset? PausedAt { get; init; }

    /// <summary>What the sender of a move shows to the receiver's agent.</summary>
    [Id(15)]
    public string? Token { get; init; }

    /// <summary>Format 4 has the last step's report here. Nothing reads it.</summary>
    [Id(16)]
    public string? Result { get; init; }

    [Id(17)]
    public int? Percent { get; init; }

    /// <summary>What a list has found.</summary>
    [Id(18)]
    public ImmutableArray<BackupEntry> Entries { get => field.IsDefault ? [] : field; init; }

    /// <summary>Why the operation does not get on. It is not stored.</summary>
    [Id(19)]
    public string? WaitReason { get; init; }

    /// <summary>The move was cancelled because its drain has ended.</summary>
    [Id(20)]
    public bool IsCalledOff { get; init; }

    /// <summary>From this time on the copy must not start. It goes on running until the helper has locked the repository.</summary>
    [Id(21)]
    public DateTimeOffset? HeldAt { get; init; }

    /// <summary>Since when it has waited for the moment to stop its copy.</summary>
    [Id(22)]
    public DateTimeOffset? GatedSince { get; init; }

    /// <summary>What each helper of the last step has left for its successor.</summary>
    [Id(23)]
    public ImmutableArray<string?> Scratches { get => field.IsDefault ? [] : field; init; }

    /// <summary>The backup that it makes, reads or restores.</summary>
    [Id(24)]
    public BackupEntry? Backup { get; init; }

    /// <summary>The snapshot of the running copy that shortens the stop.</summary>
    [Id(25)]
    public string? Draft { get; init; }

    /// <summary>What its helper has said that it waits for.</summary>
    [Id(26)]
    public string? HelperWait { get; init; }

    /// <summary>A further sentence for the message of its success.</summary>
    [Id(27)]
    public string? Remark { get; init; }

    /// <summary>How long a backup has kept its copy stopped.</summary>
    [Id(28)]
    public TimeSpan? StoppedFor { get; init; }

    /// <summary>Why <c>after</c> has failed. The backup is checked and kept all the same.</summary>
    [Id(29)]
    public string? AfterFailure { get; init; }

    public VolumeStep? Step => Steps.IsEmpty ? null : Steps[0];
}

[GenerateSerializer, Immutable, Alias("mesos.HelperTask")]
internal sealed record HelperTask([property: Id(0)] string Id, [property: Id(1)] string AgentId, [property: Id(2)] string Host)
{
    /// <summary>Of its agent, as <c>IP:PORT</c>.</summary>
    [Id(3)]
    public required string Address { get; init; }

    [Id(4)]
    public TaskState State { get; init; } = TaskState.Staging;

    [Id(5)]
    public string? Result { get; init; }
}

/// <summary>The operation as it is now, or why there is none.</summary>
[GenerateSerializer, Immutable, Alias("mesos.VolumeResult")]
internal sealed record VolumeResult([property: Id(0)] VolumeOperation? Operation)
{
    [Id(1)]
    public ServiceRefusal? Refusal { get; init; }

    [Id(2)]
    public string? Message { get; init; }

    public static VolumeResult Refused(ServiceRefusal refusal, string message) =>
        new(Operation: null) { Refusal = refusal, Message = message };
}
