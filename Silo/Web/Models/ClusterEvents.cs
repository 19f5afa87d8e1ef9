using System.Collections.Immutable;
using MesosOrleans.Following;
using MesosOrleans.Protocol;

namespace MesosOrleans.Pages;

/// <summary>What has changed from one model to the next. What came and went in between is not seen, but of a task its last state.</summary>
public static class ClusterEvents
{
    /// <summary>So many changes of one step are told; of the rest there is one word. More than this nobody reads.</summary>
    public const int StepMax = 100;

    /// <summary>The newest so many of both, the newest first.</summary>
    /// <param name="known">The newest first.</param>
    /// <param name="more">As they happened.</param>
    /// <param name="most">How many are kept.</param>
    public static ImmutableArray<ClusterEvent> Append(ImmutableArray<ClusterEvent> known, IReadOnlyList<ClusterEvent> more, int most)
    {
        ArgumentNullException.ThrowIfNull(more);
        return more.Count == 0 ? known : [.. more.Reverse().Concat(known).Take(most)];
    }

    /// <summary>The changes, oldest first.</summary>
    public static IReadOnlyList<ClusterEvent> Between(ClusterModel before, ClusterModel after)
    {
        ArgumentNullException.ThrowIfNull(before);
        ArgumentNullException.ThrowIfNull(after);
        var events = new List<ClusterEvent>();
        if (before.Leader.Pid != after.Leader.Pid)
        {
            events.Add(new ClusterEvent(after.At, ClusterEventKind.Leader, after.Leader.Pid, after.Leader.Pid, "leading"));
        }

        Slaves(before, after, events);
        Frameworks(before, after, events);
        Tasks(before, after, events);
        return events;
    }

    private static void Slaves(ClusterModel before, ClusterModel after, List<ClusterEvent> events)
    {
        var known = new ItemsById<string, SlaveRow>(before.Slaves, row => row.Id);
        var current = new ItemsById<string, SlaveRow>(after.Slaves, row => row.Id);
        foreach (var (row, isNew) in current.ChangesSince(known, (former, row) => former.State != row.State))
        {
            var isConnected = row.State == SlaveStanding.Connected;
            var change = isNew && isConnected ? "added" : row.State.ToString().ToLowerInvariant();
            events.Add(new ClusterEvent(after.At, ClusterEventKind.Slave, row.Id, row.View.Info.Hostname, change, !isConnected));
        }

        foreach (var row in current.RemovedSince(known))
        {
            events.Add(new ClusterEvent(after.At, ClusterEventKind.Slave, row.Id, row.View.Info.Hostname, "removed", true));
        }
    }

    private static void Frameworks(ClusterModel before, ClusterModel after, List<ClusterEvent> events)
    {
        var known = new ItemsById<string, FrameworkRow>(before.Frameworks, row => row.Id);
        var current = new ItemsById<string, FrameworkRow>(after.Frameworks, row => row.Id);
        foreach (var (row, _) in current.ChangesSince(known, (former, row) => former.State != row.State))
        {
            var change = row.State.ToString().ToLowerInvariant();
            var isTrouble = row.State == FrameworkStanding.Disconnected;
            events.Add(new ClusterEvent(after.At, ClusterEventKind.Framework, row.Id, row.Info.Name, change, isTrouble));
        }
    }

    private static bool HasChanged(TaskRow former, TaskRow row) =>
        former.IsUnhealthy != row.IsUnhealthy
        || former.Task.State != row.Task.State
        || former.Task.Statuses.Length != row.Task.Statuses.Length;

    private static void Tasks(ClusterModel before, ClusterModel after, List<ClusterEvent> events)
    {
        var told = new List<ClusterEvent>();
        var more = 0;
        foreach (var (row, _) in after.TasksById.ChangesSince(before.TasksById, HasChanged))
        {
            if (told.Count == StepMax)
            {
                more++;
                continue;
            }

            var at = row.Task.Statuses.IsEmpty ? after.At : ResourceText.At(row.Since);
            var change = row.IsUnhealthy ? "unhealthy" : row.Task.State.WireName();
            told.Add(new ClusterEvent(
                at, ClusterEventKind.Task, $"{row.Task.FrameworkId}/{row.Task.TaskId}",
                MesosOrleans.Tasks.TaskNames.Of(row.Task.TaskId.Value, row.Task.Name), change,
                row.IsUnhealthy || row.Task.State is TaskState.Failed or TaskState.Lost));
        }

        if (more > 0)
        {
            events.Add(new ClusterEvent(after.At, ClusterEventKind.Task, "", $"{more} more tasks", "changed"));
        }

        events.AddRange(told.OrderBy(one => one.At));
    }
}
