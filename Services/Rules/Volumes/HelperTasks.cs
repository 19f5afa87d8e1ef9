using System.Collections.Immutable;
using MesosOrleans.Machines;
using MesosOrleans.Protocol;
using MesosOrleans.Values;

namespace MesosOrleans.Services;

/// <summary>Builds the task that runs <c>volume-helper.sh</c> on a copy's volumes, as the service's user and without an image.</summary>
internal static class HelperTasks
{
    /// <summary>The first word of a helper's command is <c>exec</c>, and the last one names its work.</summary>
    public const string Command = $"exec bash {ScriptName}";

    private const string ScriptName = "volume-helper.sh";
    private const double Cpus = 0.1, Mem = 256;

    private static readonly TaskFile Script = new(ScriptName, TaskFileKind.Text, ReadScript(), IsExecutable: false);

    /// <summary>What a helper needs, and which secrets it gets. The checks of a submission ask about this.</summary>
    public static TaskTemplate TemplateOf(TaskTemplate owner, BackupPolicy? policy)
    {
        var template = new TaskTemplate { Cmd = Command, User = owner.User, Role = owner.Role, Cpus = Cpus, Mem = policy?.Mem ?? Mem };
        if (policy is null) return template;

        var secrets = policy.SecretEnv.Add(new(BackupPolicy.PasswordVariable, policy.PasswordSecret));
        var plain = policy.Repository is null ? policy.Env : policy.Env.Add(new(BackupPolicy.RepositoryVariable, policy.Repository));
        return template with
        {
            Secrets = secrets,
            Env = [.. plain.Select(one => new EnvironmentVariable(one.Key, one.Value!)), .. secrets.Select(VariableOf)],
        };
    }

    /// <summary>Where the script finds a volume in its sandbox, whether the task holds or borrows it.</summary>
    public static string PlaceOf(int index) => $".volumes/{index}";

    public static ImmutableArray<SharedMount> MountsOf(CopyState copy, Resources offered)
    {
        var known = copy.Record.Resources.Volumes.List.Concat(offered.Volumes.List).ToList();
        return [.. copy.Task.VolumeIds.Select((id, index) => new SharedMount
        {
            Role = copy.Task.Role,
            VolumeId = id,
            Path = PlaceOf(index),
            Disk = known.Find(volume => volume.Disk!.Persistence!.Id == id)?.Disk!.Source,
        })];
    }

    public static TaskInfo Build(
        VolumeOperation operation, ServiceState service, HelperSide side, Placement placement, TaskSetup setup, string defaultUser)
    {
        var request = operation.Request;
        var template = TemplateOf(operation.Owner, request.Policy) with
        {
            Cmd = $"{Command} {WorkOf(operation.Step!.Value, side)}",
            Labels =
            [
                new(DisruptionLabels.GroupKey, VolumeHelper.GroupPrefix + operation.Id), new(DisruptionLabels.MaxUnavailableKey, "0"),
            ],
        };
        var name = $"{OperationText.NameOf(request.Kind)} of {request.CopyName}";
        var id = new TaskId($"volume-{operation.Id}-{operation.Launches + 1}");
        var task = TaskBuilder.Build(template, placement with { HostPorts = [] }, id, name, defaultUser, VariablesOf(operation, service));
        var isSender = request.Kind == VolumeOperationKind.Move && side == HelperSide.Source;
        return task with { Setup = setup with { Files = [Script] }, Check = isSender ? PercentCheck() : null, Discovery = null };
    }

    private static string ReadScript()
    {
        using var reader = new StreamReader(typeof(HelperTasks).Assembly.GetManifestResourceStream(ScriptName)!);
        return reader.ReadToEnd();
    }

    private static EnvironmentVariable VariableOf(Label secret) => new(secret.Key, "")
    {
        Type = EnvironmentVariableType.Secret,
        Secret = new() { Type = SecretType.Reference, Reference = new(secret.Value!) },
    };

    private static string WorkOf(VolumeStep step, HelperSide side) => (step, side) switch
    {
        (VolumeStep.CopyLive, HelperSide.Source) => "send-live",
        (VolumeStep.CopyLive, _) => "receive-live",
        (VolumeStep.CopyFinal, HelperSide.Source) => "send-final",
        (VolumeStep.CopyFinal, _) => "receive-final",
        _ => step.ToString().ToLowerInvariant(),
    };

    private static CheckInfo PercentCheck() => new()
    {
        Type = HealthCheckType.Command,
        Command = new(new() { Value = $"{Command} percent" }),
        DelaySeconds = 1,
        IntervalSeconds = 1,
    };

    /// <summary>Users' text reaches the script only as the values of variables.</summary>
    private static IEnumerable<EnvironmentVariable> VariablesOf(VolumeOperation operation, ServiceState service)
    {
        var request = operation.Request;
        foreach (var (index, volume) in service.Definition.Volumes.Index())
        {
            yield return new($"MESOS_VOLUME_{index}", volume.ContainerPath);
        }

        yield return new("MESOS_VOLUME_COUNT", $"{service.Definition.Volumes.Length}");
        yield return new("MESOS_ARCHIVE_TOP", GroupVolumes.IsHolder(service.Definition) ? SharedMount.DataDirectory : ".");
        yield return new("MESOS_LAST_RESULT", operation.Result ?? "");
        if (request.Policy is not { } policy) yield break;

        yield return new("MESOS_BACKUP_NAME", request.From ?? request.CopyName);
        yield return new("MESOS_BACKUP_ID", request.Backup ?? "latest");
        yield return new("MESOS_BACKUP_KEEP", string.Join(' ', policy.Keep.Select(one => $"--keep-{one.Period}={one.Count}")));
        yield return new("MESOS_MAY_CREATE_REPOSITORY", BackupRules.MayCreateRepository(service) ? "yes" : "no");
    }
}
