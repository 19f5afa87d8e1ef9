using MesosOrleans.Cli.Cluster;
using MesosOrleans.Following;

namespace MesosOrleans.Cli.Live;

/// <summary>Puts the differences between two states of a cluster into the words of <c>mesos events</c>. Pure.</summary>
internal static class ClusterChanges
{
    /// <summary>What came and went between the two states is not seen, except the last state of each task.</summary>
    public static IEnumerable<ClusterEvent> Between(StateDocument before, StateDocument after, DateTimeOffset now)
    {
        List<ClusterEvent> events = [];
        if (after.Leader is { } leader && leader != before.Leader)
        {
            events.Add(new(now, "master", leader, "leading", StateTables.AddressOf(leader)));
        }

        events.AddRange(OfSlaves(before, after, now));
        events.AddRange(OfFrameworks(before, after, now));
        events.AddRange(OfTasks(before, after, now));
        return events;
    }

    private static IEnumerable<ClusterEvent> OfSlaves(StateDocument before, StateDocument after, DateTimeOffset now)
    {
        var known = new ItemsById<string, SlaveEntry>(before.Slaves, slave => slave.Id);
        var current = new ItemsById<string, SlaveEntry>(after.Slaves, slave => slave.Id);
        foreach (var (slave, _) in current.ChangesSince(known))
        {
            yield return new(now, "slave", slave.Id, "added", slave.Hostname);
        }

        foreach (var slave in current.RemovedSince(known))
        {
            yield return new(now, "slave", slave.Id, "removed", slave.Hostname);
        }
    }

    private static IEnumerable<ClusterEvent> OfFrameworks(StateDocument before, StateDocument after, DateTimeOffset now)
    {
        var known = new ItemsById<string, FrameworkEntry>(before.Frameworks, framework => framework.Id);
        var current = new ItemsById<string, FrameworkEntry>(after.Frameworks, framework => framework.Id);
        var changes = current.ChangesSince(known, (former, framework) => former.Active != framework.Active).ToList();
        foreach (var (framework, _) in changes.Where(change => change.IsNew))
        {
            yield return new(now, "framework", framework.Id, "added", framework.Name);
        }

        foreach (var framework in current.RemovedSince(known))
        {
            yield return new(now, "framework", framework.Id, "removed", framework.Name);
        }

        foreach (var (framework, _) in changes.Where(change => !change.IsNew))
        {
            yield return new(now, "framework", framework.Id, framework.Active ? "active" : "inactive", framework.Name);
        }
    }

    private static IEnumerable<ClusterEvent> OfTasks(StateDocument before, StateDocument after, DateTimeOffset now)
    {
        var changes = TasksOf(after).ChangesSince(TasksOf(before), (former, found) => former.Task.State != found.Task.State);
        foreach (var (found, _) in changes)
        {
            var name = Listings.Shown.Task(found.Task.Id, found.Task.Name);
            var place = $"{Listings.Shown.AgentHeader.ToLowerInvariant()} {found.Task.SlaveId}";
            yield return new(now, "task", IdOf(found), found.Task.State, $"{name} on {place}");
        }
    }

    public static ItemsById<string, FoundTask> TasksOf(StateDocument state) =>
        new(TaskFinder.All(state, null), IdOf, hasEnded: task => !task.IsLive);

    public static string IdOf(FoundTask task) => $"{task.Framework.Id}/{task.Task.Id}";
}
