using MesosOrleans.Protocol;

namespace MesosOrleans.Tasks;

internal static class TimelineRules
{
    /// <summary>Joins the agent's events with the states that only the masters know, such as lost.</summary>
    public static List<TaskEvent> Merge(TaskSummary task, IReadOnlyList<TaskEvent> ofAgent, DateTimeOffset now)
    {
        List<TaskEvent> events =
            [.. ofAgent, .. task.Statuses.Select(TaskEvent.Of).Where(one => ofAgent.All(its => its.Kind != one.Kind)).TakeLast(8)];
        if (ofAgent.Count == 0) events.Add(new(now, "note", "the agent is away or has no timeline of this task, so only its states show"));
        return [.. events.OrderBy(one => one.At)];
    }
}
