using System.Collections.Immutable;
using MesosOrleans.Protocol;

namespace MesosOrleans.Services;

/// <summary>When and how the volumes of a service's copies are saved in a restic repository.</summary>
[GenerateSerializer, Immutable, Alias("mesos.BackupPolicy")]
internal sealed record BackupPolicy
{
    public const string RepositoryVariable = "RESTIC_REPOSITORY", PasswordVariable = "RESTIC_PASSWORD";

    public const double DefaultStopLimitSeconds = 600, DefaultVerifySeconds = 7 * 24 * 3600;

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

    /// <summary>The longest stop, after the copy's grace period. Null is the default.</summary>
    [Id(12)]
    public double? StopLimitSeconds { get; init; }

    /// <summary>The time between two trial restores. Null is the default, and 0 means never.</summary>
    [Id(13)]
    public double? VerifySeconds { get; init; }

    public TimeSpan ProofInterval => TimeSpan.FromSeconds(VerifySeconds ?? DefaultVerifySeconds);

    public bool HasHooks => Before is not null || After is not null;

    /// <summary>Equal for two policies that use one repository, as far as the scheduler can tell.</summary>
    public string RepositoryKey => Repository ?? $"secret {SecretEnv.FirstOrDefault(one => one.Key == RepositoryVariable)?.Value}";
}

[GenerateSerializer, Immutable, Alias("mesos.KeptBackups")]
internal sealed record KeptBackups([property: Id(0)] string Period, [property: Id(1)] int Count);
