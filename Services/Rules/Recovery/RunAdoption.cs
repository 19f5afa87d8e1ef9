using System.Globalization;
using System.Text.RegularExpressions;
using MesosOrleans.Protocol;
using MesosOrleans.Slaves;

namespace MesosOrleans.Services.Jobs;

/// <summary>Makes the restored jobs agree with what the agents run.</summary>
internal static partial class RunAdoption
{
    /// <summary>A run that was waiting in the backup has probably run since, so it must not start.</summary>
    /// <remarks>The run numbers that the schedule may have used since are skipped.</remarks>
    public static Job Restored(Job job, DateTimeOffset now) => JobRules.WithRuns(
        job with { RestoredAt = now, LastRunId = job.LastRunId + JobRules.CountDue(job, now) },
        job.Active.Select(run => run with { IsRestored = true }).Select(run => run.HasTask
            ? run
            : RunRules.End(RunRules.Unknown(run, "the cluster was restored from an older backup"), JobRunState.Failed, now)));

    /// <summary>Returns the task's job with the task as an active run, or null if the task is not wanted.</summary>
    public static Job? Adopt(TaskSummary task, SlaveView agent, Func<string, Job?> find, DateTimeOffset now)
    {
        if (TaskIdForm().Match(task.TaskId.Value) is not { Success: true, Groups: var parts })
        {
            return null;
        }

        var (id, plannedAt) = (Number("run"), DateTimeOffset.FromUnixTimeMilliseconds(Number("planned")));
        var name = parts["job"].Value.Replace('_', '/');
        var definition = new JobDefinition { Id = name, Task = RecoveredDefinitions.TemplateOf(task), IsRecovered = true };
        var job = find(definition.Id) ?? new() { Definition = definition with { Version = plannedAt }, RestoredAt = now };
        var runs = job.Active.Concat(job.History).ToList();
        var saved = runs.Find(run => run.State != JobRunState.Missed && run.PlannedAt.ToUnixTimeMilliseconds() == Number("planned"));
        if (saved is not null && (!saved.IsRestored || saved.Launches >= Number("launch")))
        {
            return null;
        }

        var run = (saved ?? new() { Id = runs.Exists(other => other.Id == id) ? job.LastRunId + 1 : id, PlannedAt = plannedAt }) with
        {
            State = job.Deleting ? JobRunState.Stopping : JobRunState.Starting,
            Attempts = (saved?.Attempts ?? 0) + 1,
            Launches = (int)Number("launch"),
            TaskId = task.TaskId.Value,
            AgentId = task.SlaveId.Value,
            Host = agent.Info.Hostname,
            Attributes = AgentPlace.Of(agent.Info).Attributes,
            LaunchedAt = task.Statuses is [var first, ..] ? DateTimeOffset.UnixEpoch.AddSeconds(first.Timestamp) : now,
            EndedAt = null,
            Message = null,
            TimedOut = false,
            Interrupted = task.Statuses.Any(status => status.State == TaskState.Killing),
            OutcomeUnknown = false,
            IsRestored = true,
        };
        return job with
        {
            Active = [.. job.Active.Where(other => other.Id != run.Id).Append(run).OrderBy(other => other.Id)],
            History = job.History.RemoveAll(other => other.Id == run.Id),
            LastRunId = Math.Max(job.LastRunId, run.Id),
            FailureCount = job.FailureCount - (saved?.State == JobRunState.Failed ? 1 : 0),
        };

        long Number(string part) => long.Parse(parts[part].Value, CultureInfo.InvariantCulture);
    }

    /// <summary>The form of <see cref="RunRules.NextTaskId"/>.</summary>
    [GeneratedRegex(@"^(?<job>.+)\.run-(?<run>[0-9]{1,18})-(?<planned>[0-9]{1,14})\._job\.(?<launch>[0-9]{1,9})$")]
    private static partial Regex TaskIdForm();
}
