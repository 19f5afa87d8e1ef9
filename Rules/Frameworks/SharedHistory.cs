using MesosOrleans.Protocol;

namespace MesosOrleans.Frameworks;

/// <summary>Shares the ended tasks of the services' framework, so that one team's crash loop does not hide another's last logs.</summary>
internal static class SharedHistory
{
    /// <summary>Removes the oldest entry of the team that has the most. The other entries keep their order.</summary>
    public static T Evict<T>(Queue<T> ends, Func<T, TaskSummary?> taskOf)
    {
        var largest = ends.CountBy(TeamOf).MaxBy(team => team.Value).Key;
        if (TeamOf(ends.Peek()) == largest)
        {
            return ends.Dequeue();
        }

        var all = ends.ToList();
        var victim = all.First(end => TeamOf(end) == largest);
        all.Remove(victim);
        ends.Clear();
        all.ForEach(ends.Enqueue);
        return victim;

        // A team may have any number of roles below its own.
        (string?, string?) TeamOf(T end) => taskOf(end) is { } task ? (task.User, task.Role?.Split('/', 2)[0]) : default;
    }
}
