using System.Collections.Immutable;
using MesosOrleans.Protocol;

namespace MesosOrleans.Services;

/// <summary>When and how the volumes of a service's copies are saved in a restic repository.</summary>
[GenerateSerializer, Immutable, Alias("mesos.BackupPolicy")]
internal sealed record BackupPolicy
{
    public const string RepositoryVariable = "RESTIC_REPOSITORY", PasswordVariable = "RESTIC_PASSWORD";

    /// <summary>Null if backups start only on request.</summary>
    [Id(0)]
    public string? Cron { get; init; }

    [Id(1)]
    public string TimeZone { get; init; } = "UTC";

    /// <summary>Null if a secret has it.</summary>
    [Id(2)]
    public string? Repository { get; init; }

    [Id(3)]
    public required string PasswordSecret { get; init; }

    [Id(4)]
    public ImmutableArray<Label> Env { get => field.IsDefault ? [] : field; init; }

    /// <summary>The name of the secret for each variable.</summary>
    [Id(5)]
    public ImmutableArray<Label> SecretEnv { get => field.IsDefault ? [] : field; init; }

    /// <summary>How many backups stay for each of restic's periods, such as <c>daily</c>.</summary>
    [Id(6)]
    public ImmutableArray<KeptBackups> Keep { get => field.IsDefault ? [] : field; init; }

    [Id(7)]
    public string? Before { get; init; }

    [Id(8)]
    public string? After { get; init; }

    [Id(9)]
    public bool StopsCopy { get; init; }

    /// <summary>For restic, in MB.</summary>
    [Id(10)]
    public double Mem { get; init; } = 256;

    [Id(11)]
    public double TimeLimitSeconds { get; init; } = 12 * 3600;

    /// <summary>Equal for two policies that use one repository, as far as the scheduler can tell.</summary>
    public string RepositoryKey => Repository ?? $"secret {SecretEnv.FirstOrDefault(one => one.Key == RepositoryVariable)?.Value}";
}

[GenerateSerializer, Immutable, Alias("mesos.KeptBackups")]
internal sealed record KeptBackups([property: Id(0)] string Period, [property: Id(1)] int Count);

/// <summary>What the scheduler remembers of a service's backups.</summary>
[GenerateSerializer, Immutable, Alias("mesos.BackupRecord")]
internal sealed record BackupRecord
{
    /// <summary>Since when the service has had this schedule and repository.</summary>
    [Id(0)]
    public DateTimeOffset Since { get; init; }

    /// <summary>The schedule's occurrences up to this time are done.</summary>
    [Id(1)]
    public DateTimeOffset PlannedUntil { get; init; }

    [Id(2)]
    public required string RepositoryKey { get; init; }

    /// <summary>The schedule and its time zone. It is null while the service has none, or is suspended.</summary>
    [Id(3)]
    public string? Schedule { get; init; }

    [Id(4)]
    public ImmutableArray<CopyBackups> Copies { get => field.IsDefault ? [] : field; init; }
}

[GenerateSerializer, Immutable, Alias("mesos.CopyBackups")]
internal sealed record CopyBackups([property: Id(0)] int Number)
{
    /// <summary>When the last backup that succeeded began.</summary>
    [Id(1)]
    public DateTimeOffset? SucceededAt { get; init; }

    /// <summary>Null unless the last backup has failed.</summary>
    [Id(2)]
    public string? Failure { get; init; }

    /// <summary>The newest backups in the repository when it was last read, oldest first.</summary>
    [Id(3)]
    public ImmutableArray<BackupEntry> Entries { get => field.IsDefault ? [] : field; init; }
}

/// <param name="Id">restic's short ID of the snapshot.</param>
/// <param name="Time">When it began.</param>
[GenerateSerializer, Immutable, Alias("mesos.BackupEntry")]
internal sealed record BackupEntry([property: Id(0)] string Id, [property: Id(1)] DateTimeOffset Time);

/// <summary>How the backups of one copy are doing.</summary>
[GenerateSerializer, Immutable, Alias("mesos.BackupHealth")]
internal sealed record BackupHealth(
    [property: Id(0)] int Number, [property: Id(1)] DateTimeOffset? SucceededAt, [property: Id(2)] string? Failure,
    [property: Id(3)] DateTimeOffset? OverdueAt);
