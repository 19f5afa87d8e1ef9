using MesosOrleans.Frameworks;
using MesosOrleans.Operators;
using MesosOrleans.Protocol;

namespace MesosOrleans.Http.Operators;

/// <summary>What <see cref="ClusterFollower"/> tells of the tasks of one framework.</summary>
internal static class FollowedTasks
{
    /// <summary>Tells what is new: of what has ended, in the order of the ends, and of what has not.</summary>
    /// <param name="former">What was told so far; null: nothing.</param>
    /// <param name="framework">As it is now.</param>
    /// <param name="events">Added to.</param>
    /// <param name="misses">Set if tasks have ended of which nobody knows any more how.</param>
    /// <returns>What is told by then, without what the framework has forgotten.</returns>
    public static Dictionary<TaskId, TaskSummary> Take(Dictionary<TaskId, TaskSummary>? former, FrameworkView framework, List<MasterEvent> events, ref bool misses)
    {
        misses |= HasForgotten(former, framework);
        former ??= [];
        foreach (var task in framework.Ended is { IsWhole: true, Tasks: var ended } ? ended : [])
        {
            former[task.TaskId] = Tell(former, task, events);
        }

        // The newest of an ID is the last of those that have ended, or the unfinished one.
        var told = new Dictionary<TaskId, TaskSummary>(framework.CompletedTasks.Length + framework.Tasks.Length);
        foreach (var task in framework.CompletedTasks)
        {
            told[task.TaskId] = task;
        }

        foreach (var task in framework.Tasks.AddRange(framework.UnreachableTasks))
        {
            told[task.TaskId] = task;
        }

        foreach (var (id, task) in told)
        {
            told[id] = Tell(former, task, events);
        }

        foreach (var (id, missing) in former)
        {
            if (missing.State.IsTerminal() || told.ContainsKey(id) || framework.UnregisteredAt is not null)
            {
                continue;
            }

            // Its slave has not told a framework's new activation of it yet; or it has ended, which the framework would know unless there was too much since.
            misses |= framework.CompletedTasks.Length >= FrameworkMachine.CompletedMax;
            told.Add(id, missing);
        }

        return told;
    }

    /// <summary>True: of what has ended since, some is known to nobody. All is there if the framework says so, or if what it remembers reaches back to what was told.</summary>
    private static bool HasForgotten(Dictionary<TaskId, TaskSummary>? former, FrameworkView framework) =>
        framework.Ended is not { IsWhole: true }
        && framework.CompletedTasks.Length >= FrameworkMachine.CompletedMax
        && !framework.CompletedTasks.Any(task => former?.GetValueOrDefault(task.TaskId)?.State.IsTerminal() == true);

    private static TaskSummary Tell(Dictionary<TaskId, TaskSummary> former, TaskSummary task, List<MasterEvent> events)
    {
        if (former.GetValueOrDefault(task.TaskId) is { } known)
        {
            return ReferenceEquals(known, task) ? known : Update(known, task, events);
        }

        Add(task, events);
        return task;
    }

    /// <summary>As Mesos has it: first the task as it was accepted, then each of its states.</summary>
    private static void Add(TaskSummary task, List<MasterEvent> events)
    {
        events.Add(new() { Type = MasterEventType.TaskAdded, TaskAdded = new TaskAddedPart(task with { State = TaskState.Staging, Statuses = [] }) });
        foreach (var status in task.Statuses)
        {
            Tell(task, status, events);
        }
    }

    private static TaskSummary Update(TaskSummary known, TaskSummary task, List<MasterEvent> events)
    {
        if (known.State.IsTerminal())
        {
            // Nothing follows an end but another task of the same ID.
            if (!(task.Statuses.IsEmpty || task.Statuses[0].Timestamp > known.Statuses[^1].Timestamp))
            {
                return known;
            }

            Add(task, events);
            return task;
        }

        if (task.State.IsTerminal() && known.Statuses is [{ Timestamp: var began }, ..] && task.Statuses is [.., { Timestamp: var ended }] && ended < began)
        {
            // Of the task that had the ID before, told again after a failover.
            return known;
        }

        // The last status that was told may have been replaced since by another one of the same state.
        var from = Math.Max(known.Statuses.Length - 1, 0);
        if (task.Statuses.Length < known.Statuses.Length || (known.Statuses.Length > 0 && task.Statuses[from].State != known.Statuses[from].State))
        {
            // A history that was begun anew: only an end, or a change of reachability, is surely news.
            var hasMoved = !task.Statuses.IsEmpty && (known.State == TaskState.Unreachable) != (task.State == TaskState.Unreachable);
            if (!task.State.IsTerminal() && !hasMoved)
            {
                return known;
            }

            Tell(task, task.Statuses[^1], events);
            return task;
        }

        for (var i = from; i < task.Statuses.Length; i++)
        {
            if (i >= known.Statuses.Length || task.Statuses[i].Timestamp != known.Statuses[i].Timestamp)
            {
                Tell(task, task.Statuses[i], events);
            }
        }

        return task;
    }

    private static void Tell(TaskSummary task, TaskStatus status, List<MasterEvent> events) =>
        events.Add(new() { Type = MasterEventType.TaskUpdated, TaskUpdated = new TaskUpdatedPart(task.FrameworkId, status, status.State) });
}
