using MesosOrleans.Connection;
using MesosOrleans.Flags;
using MesosOrleans.Protocol;
using MesosOrleans.Slaves;
using MesosOrleans.Tasks;
using MesosOrleans.Values;

namespace MesosOrleans.Services.Jobs;

/// <summary>The life of one run: its attempts, their time limit, and its end.</summary>
internal static class RunRules
{
    /// <summary>Doubling stops here.</summary>
    private const double MaxRetryDelaySeconds = 3600;

    /// <summary>An agent can send a whole dump of the kernel.</summary>
    private const int MaxMessageLength = 400;

    public static TaskId TaskIdOf(string jobId, JobRun run, int launch) =>
        new(TaskIds.OfRun(new(jobId, run.Id, run.PlannedAt, run.Index, launch)));

    public static TaskId NextTaskId(JobDefinition job, JobRun run) => TaskIdOf(job.Id, run, run.Launches + 1);

    public static string KillReasonOf(JobRun run) => $"by the scheduler: {run.Message}";

    public static Resources ResourcesOf(JobDefinition job, JobRun run) =>
        run.Resources.IsEmpty ? TaskAmounts.Of(job.Task, []) : run.Resources;

    public static JobRun Launch(JobDefinition job, JobRun run, Offer offer, DateTimeOffset now) => run with
    {
        State = JobRunState.Starting,
        Attempts = run.Attempts + 1,
        Launches = run.Launches + 1,
        TaskId = NextTaskId(job, run).Value,
        AgentId = offer.SlaveId.Value,
        Host = offer.Hostname,
        Attributes = AgentPlace.Of(offer).Attributes,
        LaunchedAt = now,
        Message = null,
        TimedOut = false,
        Interrupted = false,
        IsEvicted = false,
        IsPreempted = false,
        Role = offer.Role,
        OutcomeUnknown = false,
        AgentSession = offer.SlaveEpoch.Number,
        FrameworkId = offer.FrameworkId.Value,
    };

    public static JobRun Update(JobDefinition job, JobRun run, TaskStatus status, DateTimeOffset now)
    {
        if (run is { State: JobRunState.Starting, IsRestored: false, Refusals: < AgentRefusals.MaxFree } && AgentRefusals.IsRefusal(status))
        {
            return Relaunch(run) with { Refusals = run.Refusals + 1, Message = Describe(status) };
        }

        var isEvicted = status.Reason == TaskStatusReason.SlaveDraining && run.State != JobRunState.Stopping;
        return Follow(job, isEvicted ? run with { IsEvicted = true } : run, status, now);
    }

    private static JobRun Follow(JobDefinition job, JobRun run, TaskStatus status, DateTimeOffset now) => (run.State, status.State) switch
    {
        (_, TaskState.Finished) when !run.Interrupted => End(run with { Message = null }, JobRunState.Succeeded, now),
        (JobRunState.Stopping, TaskState.Killing) => run with { Interrupted = true },
        (_, TaskState.Killing) => run with { State = JobRunState.Running, Interrupted = true },
        (JobRunState.Stopping, TaskState.Unreachable) => Abandon(run, now),
        (JobRunState.Stopping, var state) when !state.IsTerminal() => run,
        (JobRunState.Stopping, _) when run is { IsPreempted: true, IsRestored: false } =>
            run with { State = JobRunState.Waiting, IsPreempted = false, Preemptions = run.Preemptions + 1 },
        (JobRunState.Stopping, _) => run.TimedOut ? Fail(job, run, now) : End(run, JobRunState.Stopped, now),
        (JobRunState.Starting, TaskState.Lost) when status.Reason == TaskStatusReason.InvalidOffers => Relaunch(run),
        (_, TaskState.Lost) when status.Reason is not (TaskStatusReason.TaskInvalid or TaskStatusReason.TaskUnauthorized) =>
            Fail(job, Unknown(run, Describe(status)), now),
        (_, TaskState.Failed) when status.Reason == TaskStatusReason.ExecutorTerminated => Fail(job, Unknown(run, Describe(status)), now),
        (_, TaskState.Finished) => Fail(job, run with { Message = "The task was killed, and exited with status 0" }, now),
        (_, var state) when state.IsTerminal() => Fail(job, run with { Message = Describe(status) }, now),
        (_, TaskState.Unreachable) => run with { State = JobRunState.Unreachable },
        (JobRunState.Starting, TaskState.Staging) => run,
        _ => run with { State = JobRunState.Running },
    };

    public static TimeSpan MaxRetryDelay(JobDefinition job) => TimeSpan.FromSeconds(Math.Max(job.RetryDelaySeconds, MaxRetryDelaySeconds));

    /// <summary>When <see cref="Advance"/> next changes the run.</summary>
    public static DateTimeOffset? Deadline(JobDefinition job, JobRun run) =>
        run is { HasTask: true, State: not JobRunState.Stopping } && job.TimeLimitSeconds is { } limit
            ? run.LaunchedAt?.AddSeconds(limit)
            : run.RetryAt;

    public static JobRun Advance(JobDefinition job, JobRun run, DateTimeOffset now) =>
        Deadline(job, run) is not { } deadline || deadline > now ? run
        : run.State == JobRunState.Waiting ? run with { RetryAt = null }
        : Stop(run, $"Exceeded its time limit of {DurationText.Format(deadline - run.LaunchedAt!.Value)}", now, timedOut: true);

    public static JobRun Stop(JobRun run, string reason, DateTimeOffset now, bool timedOut = false)
    {
        run = run with { Message = reason, TimedOut = timedOut, IsPreempted = false };
        return run.State switch
        {
            JobRunState.Waiting => End(run, JobRunState.Stopped, now),
            JobRunState.Unreachable => Abandon(run, now),
            _ => run with { State = JobRunState.Stopping },
        };
    }

    public static JobRun Preempt(JobRun run, string reason) =>
        run with { State = JobRunState.Stopping, IsPreempted = true, Message = reason };

    /// <summary>Takes back an attempt that is known not to have started.</summary>
    public static JobRun Relaunch(JobRun run) => run with { State = JobRunState.Waiting, Attempts = run.Attempts - 1 };

    public static JobRun Unknown(JobRun run, string cause) => run with
    {
        OutcomeUnknown = true,
        Message = run.State switch
        {
            JobRunState.Running => $"It is unknown how the command ended: {cause}",
            JobRunState.Unreachable => $"It is unknown whether the command ran to its end: {cause}",
            _ => $"It is unknown whether the command ran: {cause}",
        },
    };

    /// <summary>The agent does not know a task that was never seen running. <see cref="NeverArrived"/> says what that means.</summary>
    public static bool IsMissing(JobRun run, TaskStatus status) => run is { State: JobRunState.Starting, IsRestored: false }
        && status is { State: TaskState.Lost, Source: TaskStatusSource.Master }
        && status.Reason is TaskStatusReason.TaskUnknown or TaskStatusReason.Reconciliation;

    /// <summary>
    /// An agent knows a task until the scheduler has stored and acknowledged its end. It forgets one otherwise only in a restart, at the
    /// framework's end, or after the masters have timed it out. If none of these can have happened, a missing task has never started.
    /// </summary>
    public static bool NeverArrived(JobRun run, SlaveView agent, string? framework, TimeSpan agentTimeout, DateTimeOffset now) =>
        agent.FirstSession <= run.AgentSession && agent.Session >= run.AgentSession && run.FrameworkId == framework
        && now - run.LaunchedAt < agentTimeout && agent.Tasks.All(task => task.TaskId.Value != run.TaskId);

    public static JobRun End(JobRun run, JobRunState state, DateTimeOffset now) =>
        run with { State = state, EndedAt = now, RetryAt = null, Attributes = Attributes.Empty, Resources = default, Role = null };

    // The task may still run, so there is no retry. The scheduler kills it as an unknown task if its agent returns.
    private static JobRun Abandon(JobRun run, DateTimeOffset now) => End(
        run with { Message = $"{run.Message}; its agent is unreachable", OutcomeUnknown = true },
        run.TimedOut || run.IsPreempted ? JobRunState.Failed : JobRunState.Stopped, now);

    /// <summary>Only retries say that the command may run twice.</summary>
    public static bool RestartsAfterDrain(JobDefinition job, JobRun run) =>
        run is { IsRestored: false, TimedOut: false } && job.Retries > 0;

    private static JobRun Fail(JobDefinition job, JobRun run, DateTimeOffset now)
    {
        if (run is { IsEvicted: true, TimedOut: false }) run = run with { Message = $"A drain of {run.Host} killed it: {run.Message}" };

        if (run.IsEvicted && RestartsAfterDrain(job, run))
        {
            return run with { State = JobRunState.Waiting, Evictions = run.Evictions + 1 };
        }

        var failures = run.Attempts - run.Evictions - run.Preemptions;
        var isFinal = run.IsRestored || (job.RetriesOnlyLost && !run.OutcomeUnknown);
        var delay = Backoff.Doubled(TimeSpan.FromSeconds(job.RetryDelaySeconds), MaxRetryDelay(job), failures - 1);
        return failures > job.Retries || isFinal ? End(run, JobRunState.Failed, now)
            : run with { State = JobRunState.Waiting, RetryAt = now + delay };
    }

    private static string Describe(TaskStatus status) =>
        StatusText.Of(status) is { Length: > 0 } message && !(status.IsReconciliation && status.State != TaskState.Lost)
            ? string.Concat(message.EnumerateRunes().Take(MaxMessageLength))
            : status.State.WireName();
}
