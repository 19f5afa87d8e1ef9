using System.Text.Json.Serialization;

namespace MesosOrleans.Api;

/// <summary>An operation at <c>/v2/volume-operations</c>.</summary>
/// <param name="Id">What <c>mesos volumes cancel</c> takes.</param>
/// <param name="Kind">export, import, backup, list, verify, restore, move, revert or password.</param>
/// <param name="Copy">Such as <c>shop/db#0</c>.</param>
/// <param name="State">running, succeeded, failed or cancelled.</param>
/// <param name="RequestedAt">When the scheduler stored the request.</param>
internal sealed record VolumeOperationAnswer(
    [property: JsonRequired] string Id, string Kind, string Copy, string State, DateTimeOffset RequestedAt)
{
    public const string Running = "running", Succeeded = "succeeded";

    /// <summary>A principal, "the schedule" or "a drain".</summary>
    public string? RequestedBy { get; init; }

    public DateTimeOffset? EndedAt { get; init; }

    /// <summary>When the copy was told to stop.</summary>
    public DateTimeOffset? StoppedAt { get; init; }

    /// <summary>How long a backup has kept its copy stopped.</summary>
    public double? StoppedSeconds { get; init; }

    public string? Step { get; init; }

    public int? Percent { get; init; }

    public string? Waiting { get; init; }

    public string? Message { get; init; }

    public string? SourceHost { get; init; }

    public string? TargetHost { get; init; }

    /// <summary>The agent at which the client of an export or import can connect now.</summary>
    public string? StreamAddress { get; init; }

    /// <summary>What a list has found.</summary>
    public BackupAnswer[]? Backups { get; init; }

    /// <summary>The step, with its progress or what it waits for. An operation that has ended has its message.</summary>
    public string Describe()
    {
        if (State != Running) return Message ?? State;

        var percent = Percent is { } done ? $" ({done}%)" : "";
        return $"{Step}{percent}" + (Waiting is null ? "" : $": {Waiting}");
    }
}

internal sealed record VolumeOperationList([property: JsonRequired] VolumeOperationAnswer[] Operations);

internal sealed record BackupAnswer(string Copy, string Id, DateTimeOffset Time)
{
    /// <summary>good, unchecked or damaged.</summary>
    public string? State { get; init; }

    /// <summary>When the repository last had all that it refers to.</summary>
    public DateTimeOffset? CheckedAt { get; init; }

    /// <summary>When all its data was last read.</summary>
    public DateTimeOffset? ReadAt { get; init; }

    public long? Bytes { get; init; }

    /// <summary>The volume, under the ID that it had before any move.</summary>
    public string? Volume { get; init; }

    /// <summary>The container paths of its volumes.</summary>
    public string[]? Paths { get; init; }

    /// <summary>The ID of the cluster that has made it, if that is another one.</summary>
    public string? OtherCluster { get; init; }
}

/// <param name="Backups">Those in the cluster's record, newest first.</param>
/// <param name="Volumes">The <see cref="BackupAnswer.Volume"/> that each copy has now.</param>
internal sealed record BackupList([property: JsonRequired] BackupAnswer[] Backups, Dictionary<string, string> Volumes);
