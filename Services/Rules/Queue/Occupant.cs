using MesosOrleans.Services.Jobs;
using MesosOrleans.Values;

namespace MesosOrleans.Services;

/// <summary>A copy, a run or another framework's task, as something that takes room on an agent.</summary>
internal sealed record Occupant(string TaskId, Resources Resources, DateTimeOffset StartedAt)
{
    /// <summary>A hold lasts as long as the limits in its way, so a longer one would let a tiny task keep a machine idle.</summary>
    private const double MaxAwaitedLimitSeconds = 24 * 3600;

    /// <summary>The key of its service or job. Null for a task that the queue does not manage.</summary>
    public string? Key { get; init; }

    public Work? Work { get; init; }

    public int Priority { get; init; }

    public bool IsPreemptible { get; init; }

    /// <summary>It is lower and preemptible, but another team's.</summary>
    public bool NeedsGrant { get; init; }

    /// <summary>It is being stopped, so its room comes without a further victim.</summary>
    public bool IsLeaving { get; init; }

    /// <summary>It runs on another agent, so its end frees only quota.</summary>
    public bool IsElsewhere { get; init; }

    /// <summary>It can be expected to end by itself.</summary>
    public bool IsFinite { get; init; }

    public DateTimeOffset? EndsBy { get; init; }

    public CopyState? Copy { get; init; }

    public static Occupant Of(CopyState copy)
    {
        var service = copy.Service;
        var definition = service.Definition;

        // An update keeps its own minimum of healthy copies, and a copy with data or of every agent has nowhere else to go.
        var isMovable = copy.Task.ConfigVersion == definition.ConfigVersion && definition is { HasData: false, EveryAgent: false };
        var isUpdating = service.Lock?.Action.Type == DeploymentActionType.Restart;
        return new(copy.Task.Id, copy.Resources, copy.Task.StagedAt)
        {
            Key = service.Id,
            Work = Work.Of(copy.Definition) with { Task = copy.Definition.Task with { Role = copy.Task.Role } },
            Priority = definition.Priority,
            IsPreemptible = definition.IsPreemptible && isMovable && !isUpdating,
            IsLeaving = copy.Record.IsStopping,
            Copy = copy,
        };
    }

    public static Occupant Of(JobDefinition job, JobRun run) => new(run.TaskId!, RunRules.ResourcesOf(job, run), run.LaunchedAt!.Value)
    {
        Key = RoomDemand.KeyOfJob(job.Id),
        Work = Work.Of(job) with { Task = job.Task with { Role = run.Role ?? job.Task.Role } },
        Priority = job.Priority,

        // A run from before a restore never starts again.
        IsPreemptible = job.IsPreemptible && !run.IsRestored,
        IsLeaving = run.State == JobRunState.Stopping || run.Interrupted,
        IsFinite = true,
        EndsBy = job.TimeLimitSeconds <= MaxAwaitedLimitSeconds ? QueueRank.EndOf(job, run.LaunchedAt.Value) : null,
    };
}
