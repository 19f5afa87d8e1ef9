using MesosOrleans.Protocol;

namespace MesosOrleans.Tasks;

/// <summary>How the masters themselves say that a task is lost.</summary>
internal static class LostTask
{
    /// <param name="framework">Whose.</param>
    /// <param name="slave">Where it was, or was to be; null: unknown.</param>
    /// <param name="task">Which.</param>
    /// <param name="why">For people, and for programs.</param>
    /// <param name="uuid">Names the update.</param>
    /// <param name="now">Seconds since 1970.</param>
    public static StatusUpdate Told(FrameworkId framework, SlaveId? slave, TaskId task, (string Message, TaskStatusReason Reason) why, Guid uuid, double now) => new()
    {
        FrameworkId = framework,
        SlaveId = slave,
        Uuid = uuid,
        Status = new TaskStatus
        {
            TaskId = task,
            State = TaskState.Lost,
            Message = why.Message,
            SlaveId = slave,
            Source = TaskStatusSource.Master,
            Reason = why.Reason,
            Timestamp = now,
        },
    };
}
