using System.Text;
using MesosOrleans.Services.Jobs;
using MesosOrleans.Values;

namespace MesosOrleans.Services;

/// <summary>
/// Estimates the bytes of records, without encoding them. Each counts what its writer's input can make longer, and
/// <see cref="Fixed"/> for its other fields.
/// </summary>
internal static class StoredSizes
{
    public const int Fixed = 200;

    /// <summary>An array counts this for each index from its start, so that a full share cannot stop it half-way.</summary>
    public const int PerIndex = 100;

    public const int PerLine = 64;

    private const int PerItem = 32, PerOutcome = 50;

    public static long OfText(string? text) => text is null ? 0 : Encoding.UTF8.GetByteCount(text);

    /// <summary>A record of a type that is not named here has only short fields.</summary>
    public static long OfRecord(object record) => record switch
    {
        JobDefinition job => DefinitionSizes.Of(job),
        StoredJob job => Of(job),
        StoredRun stored => Of(stored.Run),
        JobRun index => Of(index),
        ArrayRecord array => Of(array),
        OutcomePage page => Of(page),
        JobLinePage page => Of(page.Lines),
        ServiceDefinition service => DefinitionSizes.Of(service),
        ScaledVersion version => Of(version),
        ServiceRecord service => Fixed + Of(service.LastFailure?.Task) + OfItems(service.NumberGaps.Length + service.ServedConfigs.Length),
        CopyRecord copy => Of(copy),
        ServiceGroup group => Of(group),
        Deployment deployment => Of(deployment),
        VolumeOperation operation => Of(operation),
        BackupRecord backups => Fixed + backups.Copies.Sum(Of),
        UsageRecord usage => Fixed + OfItems(usage.Days.Length),
        Routing.PublishGrant grant => Fixed + OfTexts([.. grant.Ports, .. grant.Hosts, .. grant.SharedPorts]),
        QueueGrant grant => Fixed + OfTexts(grant.WebhookHosts),
        _ => DefinitionSizes.PerTask,
    };

    public static long Of(StoredJob job) => Fixed + OfText(job.State.Failure) + OfText(job.State.WebhookProblem)
        + job.State.Notices.Sum(notice => PerLine + OfText(notice.Message));

    public static long Of(JobRun run)
    {
        var texts = OfTexts(run.TaskId, run.AgentId, run.Host, run.FrameworkId, run.Message, run.Origin, run.Role);
        var variables = run.Variables.Sum(one => OfTexts(one.Name, one.Value) + PerItem);
        var parents = run.Parents.Sum(one => OfTexts(one.JobId, one.Origin, one.Message) + PerLine);
        return Fixed + texts + variables + parents + Of(run.Attributes) + Of(run.Resources);
    }

    public static long Of(ArrayRecord array)
    {
        var task = array.DefinitionNumber is null ? DefinitionSizes.Of(new JobDefinition { Id = array.JobId, Task = array.Task }) : 0;
        return OfIndices(array.Indices) - ((long)array.Released * PerIndex) + task;
    }

    public static long OfIndices(string indices) => Fixed + indices.Length + ((long)IndexSet.Parse(indices).Count * PerIndex);

    /// <summary>The least that a batch holds while it runs, without the texts of its lines.</summary>
    public static long OfBatch(int lines) => (long)lines * (PerIndex + PerLine);

    /// <summary>A line also takes two bytes of memory for each character.</summary>
    public static long Of(IEnumerable<JobLine> lines) => lines.Sum(line => PerLine + Math.Max(2L * line.Text.Length, OfText(line.Text)));

    public static long Of(ServiceGroup group) => Fixed + OfTexts([group.Id, .. group.Dependencies]);

    /// <summary>Only what exceeds the room that the array has counted.</summary>
    private static long Of(OutcomePage page)
    {
        var messages = page.Outcomes.Select(one => one.Message).Distinct().Sum(OfText);
        var places = page.Outcomes.Select(one => one.Place).Distinct().Sum(one => OfTexts(one?.AgentId, one?.Host, one?.FrameworkId));
        return Math.Max(0, messages + places - (page.Outcomes.Length * (PerIndex - PerOutcome)));
    }

    private static long Of(ScaledVersion version) =>
        Fixed + OfTexts(version.Id, version.Principal, version.Live.Verbatim) + Of(version.Live.Backup);

    private static long Of(BackupPolicy? policy) => policy is null
        ? 0
        : Fixed + OfTexts(policy.Repository, policy.Before, policy.After)
            + policy.Env.Concat(policy.SecretEnv).Sum(one => OfTexts(one.Key, one.Value));

    private static long Of(CopyRecord? copy)
    {
        if (copy is null) return 0;

        var own = copy.OwnDefinition is null ? 0 : DefinitionSizes.Of(copy.OwnDefinition);
        return Fixed + Of(copy.Task) + Of(copy.Resources) + own;
    }

    private static long Of(ServiceTask? task)
    {
        if (task is null) return 0;

        var texts = OfTexts([task.InstanceId, task.ServiceId, task.AgentId, task.Host, task.Message, .. task.VolumeIds]);
        var parts = task.Health.Length + task.CheckEvents.Length + task.Containers.Length + task.SecretVersions.Length;
        return ((1 + parts) * Fixed) + texts + OfItems(task.Ports.Length + task.IpAddresses.Length) + Of(task.Attributes);
    }

    private static long Of(Deployment deployment) => DefinitionSizes.PerTask + OfText(deployment.Message)
        + deployment.Actions.Sum(action => PerLine + OfText(action.ServiceId))
        + deployment.Jobs.Sum(job => PerLine + OfTexts(job.JobId, job.TaskId, job.AwaitedService));

    private static long Of(VolumeOperation operation) => DefinitionSizes.PerTask + Of(operation.Source) + Of(operation.Target)
        + OfTexts([operation.Message, operation.HelperWait, operation.Remark, .. operation.Scratches]) + Of(operation.Request.Policy)
        + operation.Helpers.Sum(helper => Fixed + OfText(helper.Result)) + operation.Entries.Append(operation.Backup).Sum(Of);

    private static long Of(CopyBackups copy) => Fixed + copy.Entries.Sum(Of)
        + OfTexts([copy.Failure, copy.Series, copy.MovedTo, copy.Loss, copy.ProofFailure, copy.PruneFailure, .. copy.FailedOperations])
        + OfTexts([.. copy.Damage]);

    private static long Of(BackupEntry? entry) => entry is null
        ? 0
        : Fixed + OfTexts(entry.Series, entry.Operation, entry.OtherCluster) + entry.Volumes.Sum(volume => PerItem + OfTexts(volume.Path));

    private static long Of(Attributes attributes) => attributes.IsEmpty ? 0 : attributes.List.Sum(one => OfTexts(one.Name, one.ValueText));

    private static long Of(Resources resources) => resources.IsEmpty ? 0 : resources.List.Sum(one => PerItem + OfTexts(one.Name, one.Role));

    private static long OfItems(int count) => (long)count * PerItem;

    private static long OfTexts(params ReadOnlySpan<string?> texts)
    {
        var bytes = 0L;
        foreach (var text in texts)
        {
            if (text is not null) bytes += OfText(text) + sizeof(long);
        }

        return bytes;
    }
}
