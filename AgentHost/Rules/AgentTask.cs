using MesosOrleans.AgentHost.HealthChecks;
using MesosOrleans.Flags;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Executors;

/// <summary>A task of an executor of this agent. Invariant: nothing follows a terminal state, and no update counts twice.</summary>
internal sealed class AgentTask(FrameworkId framework, TaskInfo info)
{
    /// <summary>So many updates of a task may wait for its scheduler before its executor has to.</summary>
    public const int UnacknowledgedMax = 10_000;

    // Each with its number, from 1.
    private readonly Dictionary<Guid, int> _updates = [];
    private int _acknowledged;

    public TaskInfo Info { get; } = info;

    public TaskId Id => Info.TaskId;

    public TaskTimeline Timeline { get; } = new();

    /// <summary>Where it stands.</summary>
    public TaskSummary Summary { get; private set; } = TaskSummary.Of(framework, info);

    public TaskState State => Summary.State;

    public bool HasEnded => State.IsTerminal();

    /// <summary>The executor must not get the task yet, because its volumes or those of its group are not in the sandbox.</summary>
    public bool AwaitsVolumes { get; set; }

    /// <summary>Somebody wants it to end.</summary>
    public bool KillWanted { get; set; }

    /// <summary>How, if its framework said so with the kill.</summary>
    public KillPolicy? KillPolicy { get; set; }

    public TimeSpan? GracePeriod => KillPolicy?.GracePeriod ?? Info.KillPolicy?.GracePeriod;

    /// <summary>An operator wants it to end, with all others here.</summary>
    public bool IsDrained { get; set; }

    /// <summary>When it has taken too long; null until it runs, and if it may take as long as it wants.</summary>
    public DateTimeOffset? CompleteBy { get; set; }

    /// <summary>It was ended for that.</summary>
    public bool IsLate { get; set; }

    /// <summary>Why the agent ended it though nobody had asked for it, so that it fails; null if it did not.</summary>
    public (string Message, TaskStatusReason? Reason)? Failure =>
        Health?.EndReason is { } health ? (health, TaskStatusReason.TaskHealthCheckStatusUpdated)
        : IsLate ? ($"Task exceeded its max_completion_time of {DurationText.Format(Info.MaxCompletionTime!.Value)}", TaskStatusReason.MaxCompletionTimeReached)
        : null;

    /// <summary>The judge of its checks; null until it runs, and if it has none.</summary>
    public HealthCheckMachine? Health { get; private set; }

    /// <summary>What its check has found last; null if it has none.</summary>
    public CheckStatusInfo? CheckStatus { get; set; } = info.Check is { } check ? CheckStatusInfo.Of(HealthCheckKind.TypeOf(check.AsHealthCheck()), null, null) : null;

    /// <summary>When that check is made; null until it begins.</summary>
    public HealthCheckMachine? CheckTimes { get; private set; }

    /// <summary>Its check has found this. False: it did the last time, too.</summary>
    public bool Found(CheckFinding finding)
    {
        var former = CheckStatus;
        CheckStatus = CheckStatusInfo.Of(former!.Type!.Value, finding.Code, finding.IsTimeout ? null : finding.Problem is null);
        return CheckStatus != former;
    }

    /// <summary>As <see cref="BeginHealth"/>, for the check that is not judged.</summary>
    public bool BeginCheck(DateTimeOffset since)
    {
        if (CheckTimes is not null || Info.Check is not { } check || HealthCheckKind.ProblemOf(check) is not null)
        {
            return false;
        }

        CheckTimes = new HealthCheckMachine(check.AsHealthCheck(), since);
        return true;
    }

    /// <summary>Enters an update. False: it came before, or the task has ended.</summary>
    public bool Keep(StatusUpdate update)
    {
        if (HasEnded || !_updates.TryAdd(update.Uuid, _updates.Count + 1))
        {
            return false;
        }

        if (update.Status.State != State) Timeline.Add(MesosOrleans.Tasks.TaskEvent.Of(update.Status));
        Summary = Summary.After(update.Status);
        return true;
    }

    /// <summary>Its scheduler has an update, and so those before it.</summary>
    public void Acknowledge(Guid uuid) => _acknowledged = Math.Max(_acknowledged, _updates.GetValueOrDefault(uuid));

    /// <summary>False while too many wait. There is always room for its end, and for an update that is here already.</summary>
    public bool HasRoomFor(StatusUpdate update) =>
        _updates.Count - _acknowledged < UnacknowledgedMax || update.Status.State.IsTerminal() || _updates.ContainsKey(update.Uuid);

    /// <summary>It has a health check, and runs since this moment, so that checks begin. False: it has none, or they have begun.</summary>
    public bool BeginHealth(DateTimeOffset since)
    {
        if (Health is not null || HealthCheckKind.Of(Info) is not { } check || HealthCheckKind.Problem(check) is not null)
        {
            return false;
        }

        Health = new HealthCheckMachine(check, since);
        return true;
    }
}
