using MesosOrleans.Protocol;

namespace MesosOrleans.Tasks;

/// <summary>Adds to a task's timeline what only the silos know.</summary>
internal interface ITimelineSource
{
    Task<IEnumerable<TaskEvent>> Complete(TaskSummary task, IReadOnlyList<TaskEvent> events);
}
