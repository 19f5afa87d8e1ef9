using System.Collections.Immutable;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using MesosOrleans.Protocol;
using MesosOrleans.Services.Jobs;
using static MesosOrleans.Services.Definitions.MarathonJson;

namespace MesosOrleans.Services.Definitions;

/// <summary>Reads and writes <c>backup</c> of an app or a pod.</summary>
internal static partial class BackupFields
{
    private const int MaxKept = 10_000;

    private static readonly string[] Periods = ["last", "hourly", "daily", "weekly", "monthly", "yearly"];

    private static readonly ImmutableArray<KeptBackups> DefaultKeep = [new("last", 3), new("daily", 7), new("weekly", 4)];

    public static BackupPolicy? Read(JsonFields app) => app.Has("backup") ? ReadPolicy(app.Object("backup")) : null;

    /// <summary>Checks that the policy suits its service.</summary>
    public static void Validate(JsonFields app, ServiceDefinition service)
    {
        if (service.Backup is not { } policy) return;

        app.Check(!service.Volumes.IsEmpty, "backup", "needs a persistent volume; for a shared one, put it into the group's 'volumes'");
        var backup = app.Object("backup");
        app.Check(
            backup.Has("stop") || policy.Before is not null, "backup",
            "must say how to get a consistent state: give 'stop: true', a command as 'before', or 'stop: false' to copy files in use");
        backup.Check(!policy.HasHooks || !policy.StopsCopy, "stop", "excludes before and after, which run inside the copy");
        backup.Check(!policy.HasHooks || !GroupVolumes.IsHolder(service), "before", "is not for a shared volume: use 'stop'");
    }

    public static JsonObject? Write(BackupPolicy? policy) => policy is null ? null : Fields(
        ("cron", policy.Cron), ("timeZone", ZoneOf(policy)), ("repository", policy.Repository),
        ("passwordSecret", policy.PasswordSecret), ("env", Write(policy.Env)), ("secretEnv", Write(policy.SecretEnv)),
        ("keep", Fields([.. policy.Keep.Select(one => (one.Period, (JsonNode?)one.Count))])),
        ("stop", policy.StopsCopy), ("before", policy.Before), ("after", policy.After),
        ("mem", policy.Mem), ("timeLimitSeconds", policy.TimeLimitSeconds), ("stopLimitSeconds", policy.StopLimitSeconds),
        ("verifySeconds", policy.VerifySeconds));

    private static string? ZoneOf(BackupPolicy policy) => policy.Cron is null ? null : policy.TimeZone;

    private static JsonObject? Write(ImmutableArray<Label> variables) =>
        variables.IsEmpty ? null : Fields([.. variables.Select(one => (one.Key, (JsonNode?)one.Value))]);

    private static BackupPolicy ReadPolicy(JsonFields backup)
    {
        backup.Advise("schedule", "write cron");
        backup.Advise("password", "store it with 'mesos secret set', and give its name as passwordSecret");
        var (cron, zone) = JobJson.ReadSchedule(backup);
        var defaults = new BackupPolicy { PasswordSecret = backup.RequiredText("passwordSecret") };
        var policy = defaults with
        {
            Cron = cron,
            TimeZone = zone ?? defaults.TimeZone,
            Repository = backup.NonEmptyText("repository"),
            Env = ReadVariables(backup, "env"),
            SecretEnv = ReadVariables(backup, "secretEnv"),
            Keep = backup.Has("keep") ? ReadKeep(backup) : DefaultKeep,
            Before = backup.NonEmptyText("before"),
            After = backup.NonEmptyText("after"),
            StopsCopy = backup.Bool("stop") ?? false,
            Mem = backup.Number("mem", min: 32) ?? defaults.Mem,
            TimeLimitSeconds = backup.Number("timeLimitSeconds", min: 1) ?? defaults.TimeLimitSeconds,
            StopLimitSeconds = backup.Number("stopLimitSeconds", min: 1),
            VerifySeconds = backup.Number("verifySeconds"),
        };
        backup.Check(cron is not null || zone is null, "timeZone", "needs cron");
        JobJson.ValidateCron(backup, cron, policy.TimeZone, DateTimeOffset.UnixEpoch);
        ValidateRepository(backup, policy);
        return policy;
    }

    private static void ValidateRepository(JsonFields backup, BackupPolicy policy)
    {
        var isSecret = policy.SecretEnv.Any(one => one.Key == BackupPolicy.RepositoryVariable);
        backup.Check(policy.Repository is not null || isSecret, "repository", "is required");
        backup.Check(policy.Repository is null || !isSecret, "repository", "is given in secretEnv too: remove one");
        backup.Check(!Login.IsMatch(policy.Repository ?? ""), "repository", "has a password, which all who see the service could read: "
            + $"store the URL with 'mesos secret set', and name that secret in secretEnv as {BackupPolicy.RepositoryVariable}");

        // A relative path would lie in the helper's sandbox, and be deleted with it.
        var path = policy.Repository?.Split(':', 2) switch { ["local", var rest] => rest, [var whole] => whole, _ => null };
        backup.Check(path is null or ['/', ..], "repository", "must be an absolute path, or begin with a backend of restic, such as s3:");
    }

    private static ImmutableArray<Label> ReadVariables(JsonFields backup, string field)
    {
        var variables = backup.Map(field);
        foreach (var (name, value) in variables)
        {
            var isTaken = name.StartsWith("MESOS_", StringComparison.Ordinal) || name == BackupPolicy.PasswordVariable
                || (field == "env" && name == BackupPolicy.RepositoryVariable);
            backup.Object(field).Check(!isTaken, name, "is set by the scheduler: use repository and passwordSecret");
            backup.Object(field).Check(!name.Contains('='), name, "must not have '=' in its name");
            backup.Object(field).Check(!Login.IsMatch(value), name, "has a password: store it as a secret, and name that in secretEnv");
        }

        return [.. variables.Select(one => new Label(one.Key, one.Value))];
    }

    private static ImmutableArray<KeptBackups> ReadKeep(JsonFields backup)
    {
        var counts = Periods.Select(period => new KeptBackups(period, backup.Object("keep").Integer(period, max: MaxKept) ?? 0));
        ImmutableArray<KeptBackups> kept = [.. counts.Where(one => one.Count > 0)];
        backup.Check(!kept.IsEmpty, "keep", $"must keep something: give a number for one of {string.Join(", ", Periods)}");
        return kept;
    }

    /// <summary>A URL with a user and a password. Digits and a slash after the colon are a port.</summary>
    [GeneratedRegex(@"://[^/@:\[]*:([^0-9/]|[0-9]+[^0-9/]).*@|://[^/@:\[]*:[0-9]*@", RegexOptions.NonBacktracking)]
    private static partial Regex Login { get; }
}
