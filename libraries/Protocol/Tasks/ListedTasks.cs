using MesosOrleans.Protocol;

namespace MesosOrleans.Tasks;

/// <summary>
/// Gives an ended task the state that a scheduler of Mesos 1.x was told, such as TASK_ERROR. <see cref="TaskState"/> has no member for
/// these states, and released programs do not know them, so the results are only for writing into a document.
/// </summary>
internal static class ListedTasks
{
    public static TaskStatus AsListed(this TaskStatus status, FrameworkInfo framework) =>
        status.State is TaskState.Lost or TaskState.Killed
        && ToldStates.Of(status, framework.Has(FrameworkCapabilityType.PartitionAware))
            is (ToldState.Error or ToldState.Dropped or ToldState.Gone or ToldState.GoneByOperator) and var told
            ? status with { State = (TaskState)told }
            : status;

    public static TaskSummary AsListed(this TaskSummary task, FrameworkInfo framework)
    {
        if (task is not { State: TaskState.Lost or TaskState.Killed, Statuses: [.., var last] } || last.State != task.State)
            return task;
        var listed = last.AsListed(framework);
        return task with { State = listed.State, Statuses = task.Statuses.SetItem(task.Statuses.Length - 1, listed) };
    }
}
