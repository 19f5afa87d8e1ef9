using System.Collections.Immutable;
using MesosOrleans.Machines;
using MesosOrleans.Protocol;
using MesosOrleans.Values;
using MesosOrleans.VolumeSteps;

namespace MesosOrleans.Services;

/// <summary>
/// Builds the task that runs the agent's <c>mesos-volume-helper</c> on a copy's volumes, as the service's user and without an image.
/// </summary>
internal static class HelperTasks
{
    private const double Cpus = 0.1, Mem = 256;

    /// <summary>What a helper needs, and which secrets it gets. The checks of a submission ask about this.</summary>
    public static TaskTemplate TemplateOf(TaskTemplate owner, BackupPolicy? policy)
    {
        var template = new TaskTemplate
        {
            Cmd = HelperProtocol.Program,
            User = owner.User,
            Role = owner.Role,
            Cpus = Cpus,
            Mem = policy?.Mem ?? Mem,
        };
        if (policy is null) return template;

        var secrets = policy.SecretEnv.Add(new(BackupPolicy.PasswordVariable, policy.PasswordSecret));
        var plain = policy.Repository is null ? policy.Env : policy.Env.Add(new(BackupPolicy.RepositoryVariable, policy.Repository));
        return template with
        {
            Secrets = secrets,
            Env = [.. plain.Select(one => new EnvironmentVariable(one.Key, one.Value!)), .. secrets.Select(VariableOf)],
        };
    }

    public static BackupPolicy WithOtherPassword(BackupPolicy policy, string secret) =>
        policy with { SecretEnv = policy.SecretEnv.Add(new(HelperProtocol.OtherPasswordVariable, secret)) };

    /// <summary>Where the helper finds a volume in its sandbox, whether the task holds or borrows it.</summary>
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
        VolumeOperation operation, StepOrder order, HelperSide side, Placement placement, TaskSetup setup, string defaultUser)
    {
        var request = operation.Request;
        var template = TemplateOf(operation.Owner, request.Policy) with
        {
            Cmd = $"{HelperProtocol.Program} {WorkOf(operation.Step!.Value, side)}",
            Labels =
            [
                new(DisruptionLabels.GroupKey, VolumeHelper.GroupPrefix + operation.Id), new(DisruptionLabels.MaxUnavailableKey, "0"),
            ],
        };
        var name = $"{OperationText.NameOf(request.Kind)} of {request.CopyName}";
        var id = new TaskId($"volume-{operation.Id}-{operation.Launches + 1}");
        EnvironmentVariable[] variables = [new(StepOrder.Variable, StepJson.Write(order))];
        var task = TaskBuilder.Build(template, placement with { HostPorts = [] }, id, name, defaultUser, variables);
        return task with { Setup = setup, Discovery = null };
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
}
