using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using MesosOrleans.Protocol;
using MesosOrleans.Sessions;
using MesosOrleans.Slaves;
using MesosOrleans.Tasks;

namespace MesosOrleans.Frameworks;

/// <summary>A framework's tasks. Each status update moves its task, and then waits for the scheduler.</summary>
internal sealed class FrameworkTasks(FrameworkId id, CompletedTasks completed, Func<Guid> newUuid)
{
    public BySlave<TaskId, TrackedTask> Live { get; } = new();

    public UnacknowledgedUpdates Waiting { get; } = new();

    public CompletedTasks Completed => completed;

    public static TaskStatus LatestOf(TaskSummary task) =>
        (task.Statuses.LastOrDefault() ?? new TaskStatus { TaskId = task.TaskId, State = task.State }) with
        {
            State = task.State,
            SlaveId = task.SlaveId,
        };

    /// <summary>The slave's word counts more than what a scheduler brought; what it waits with comes as an update.</summary>
    public static void Correct(TrackedTask entry, TaskSummary shown, FrameworkEffects effects)
    {
        if (shown.State != entry.Task.State && !shown.State.IsTerminal() && entry.Task.State != TaskState.Unreachable)
        {
            effects.Moves.Add((entry.Task.State, shown));
            entry.Task = shown;
        }
    }

    public TrackedTask Add(TaskSummary task, Epoch slaveEpoch, FrameworkEffects effects)
    {
        var entry = new TrackedTask(task, slaveEpoch);
        Live.Set(task.TaskId, task.SlaveId, entry);
        effects.Moves.Add((null, task));
        return entry;
    }

    /// <summary>Enters an update that the scheduler shall have, and moves the task.</summary>
    public void Enter(StatusUpdate update, bool fromSlave, FrameworkEffects effects)
    {
        var waiting = new WaitingUpdate(update, fromSlave);
        if (!Waiting.TryAdd(waiting))
        {
            return;
        }

        if (update.Status.State.IsTerminal())
        {
            effects.Ends.Add(update.Status);
        }

        effects.Events.Add(new SchedulerEvent.TaskUpdated(update));
        if (!Live.TryGetValue(update.Status.TaskId, out var entry))
        {
            if (update.Status.State.IsTerminal())
            {
                completed.Remember(update.Status.TaskId, update.Uuid);
            }

            return;
        }

        (waiting.Before, entry.Newest) = (entry.Newest, waiting);
        entry.HasArrived |= fromSlave;
        var from = entry.Task.State;
        entry.Task = entry.Task.After(update.Status);
        effects.Moves.Add((from, entry.Task));
        if (entry.Task.State.IsTerminal())
        {
            Live.Remove(update.Status.TaskId, out _);
            completed.Complete(entry.Task, update.Uuid);
        }
    }

    public void Lose(TrackedTask entry, string message, TaskStatusReason reason, double now, FrameworkEffects effects) =>
        Enter(Lost(entry.Task.TaskId, entry.Task.SlaveId, message, reason, now), false, effects);

    public StatusUpdate Lost(TaskId task, SlaveId? slave, string message, TaskStatusReason reason, double now) =>
        LostTask.Told(id, slave, task, (message, reason), newUuid(), now);

    /// <summary>
    /// A refused task that is not here any more was told lost, or will be when its scheduler subscribes with it; the ID may be another's by
    /// now.
    /// </summary>
    public void Refuse(SlaveId slave, SlaveFact.LaunchRefused refused, FrameworkEffects effects)
    {
        if (Live.TryGetValue(refused.Update.Status.TaskId, out var entry)
            && entry.Task.SlaveId == slave
            && entry.SlaveEpoch == refused.SlaveEpoch)
        {
            Enter(refused.Update, false, effects);
        }
    }

    /// <summary>Ended tasks that this machine does not know: it is new. Of an ID that it knows, it knows more.</summary>
    public void Recall(ImmutableArray<TaskSummary> ended)
    {
        foreach (var task in ended)
        {
            if (!Live.ContainsKey(task.TaskId) && !completed.HasEnd(task.TaskId))
            {
                completed.Complete(task, Guid.Empty);
            }
        }
    }

    /// <summary>What the scheduler heard of tasks whose ID it uses again.</summary>
    public void Hear(ImmutableArray<FormerEnd> formerEnds, FrameworkEffects effects)
    {
        foreach (var (task, uuid) in formerEnds)
        {
            if (Waiting.Find(uuid) is { } heard)
            {
                Waiting.Acknowledge(new SchedulerCall.Acknowledge(task, heard.SlaveId, uuid), effects);
            }
        }

        if (formerEnds.IsEmpty) return;

        // A subscription that was long under way repeats known ends, and must not put them after a newer one.
        var withNews = formerEnds.Where(end => !completed.Knows(end)).Select(end => end.TaskId).ToHashSet();
        foreach (var (task, uuid) in formerEnds.Where(end => withNews.Contains(end.TaskId)))
        {
            // The task that has the ID now may have ended while nobody was subscribed; that end is newer.
            completed.Remember(task, uuid, !IsEndUnheard(task, out _));
        }
    }

    /// <summary>
    /// An agent has sent an update again that still waits. The scheduler is told the task's newest once more: so it never sees a task go
    /// back, and its acknowledgement covers the others.
    /// </summary>
    public void Remind(StatusUpdate retried, FrameworkEffects effects)
    {
        var newest = retried.Status.State.IsTerminal() ? retried
            : Live.TryGetValue(retried.Status.TaskId, out var entry) ? Waiting.NewestOf(entry)
            : IsEndUnheard(retried.Status.TaskId, out var end) ? end
            : null;
        if (newest is not null)
        {
            effects.Events.Add(new SchedulerEvent.TaskUpdated(newest));
        }
    }

    /// <summary>
    /// A task that has ended: it was here, or its end is all that this machine has heard of it, as its slave told that after the masters
    /// had failed over.
    /// </summary>
    public TaskStatus? KnownEnd(TaskId task) => completed.Find(task) is { } ended ? LatestOf(ended)
        : IsEndUnheard(task, out var end) && end.Status.State.IsTerminal() ? end.Status with { SlaveId = end.SlaveId }
        : null;

    /// <summary>The newest end of a task with this ID that its scheduler has not acknowledged.</summary>
    public bool IsEndUnheard(TaskId task, [NotNullWhen(true)] out StatusUpdate? end) =>
        (end = completed.EndOf(task) is { } uuid ? Waiting.Find(uuid) : null) is not null;

    /// <summary>The newest end of a task with this ID was acknowledged, and its scheduler has not used the ID again.</summary>
    public bool IsEndHeard(TaskId task, ImmutableArray<FormerEnd> formerEnds) =>
        completed.EndOf(task) is { } end && end != Guid.Empty && !Waiting.Contains(end) && !formerEnds.Contains(new FormerEnd(task, end));

    /// <summary>Forgets all that slaves have said, except their histories.</summary>
    public void Forget(FrameworkEffects effects)
    {
        effects.Forgotten.AddRange(Live.Values.Select(entry => entry.Task));
        Live.Clear();
        Waiting.Clear();
        completed.ForgetUpdates();
    }

    public void KillAll(double now, FrameworkEffects effects)
    {
        foreach (var entry in Live.Values)
        {
            var killed = KilledWithFramework(entry.Task, now);
            effects.Moves.Add((entry.Task.State, killed));
            effects.Ends.Add(killed.Statuses[^1]);
            completed.Complete(killed, Guid.Empty);
        }

        Live.Clear();
        Waiting.Clear();
    }

    private TaskSummary KilledWithFramework(TaskSummary task, double now) => task.After(new TaskStatus
    {
        TaskId = task.TaskId,
        State = TaskState.Killed,
        Message = $"Framework {id} removed",
        SlaveId = task.SlaveId,
        ExecutorId = task.ExecutorId,
        Source = TaskStatusSource.Master,
        Reason = TaskStatusReason.FrameworkRemoved,
        // The agent's clock may be ahead, and readers order statuses by time.
        Timestamp = task.Statuses is [.., var last] ? Math.Max(now, last.Timestamp) : now,
    });
}

internal sealed class TrackedTask(TaskSummary task, Epoch slaveEpoch)
{
    public TaskSummary Task { get; set; } = task;

    /// <summary>
    /// The slave's session that the task was sent under, or was last shown in; none: only its scheduler has spoken of it.
    /// </summary>
    public Epoch SlaveEpoch { get; set; } = slaveEpoch;

    /// <summary>Its slave has spoken of it in that session: it has arrived there.</summary>
    public bool HasArrived { get; set; }

    /// <summary>This machine launched it under the ID of an ended task, whose repeated updates can look like its arrival.</summary>
    public bool ReusesId { get; set; }

    /// <summary>The scheduler's last kill of the task, if any.</summary>
    public FrameworkCall.Kill? Kill { get; set; }

    /// <summary>The update that came last; it may be acknowledged by now.</summary>
    public WaitingUpdate? Newest { get; set; }
}
