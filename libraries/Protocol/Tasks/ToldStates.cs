using MesosOrleans.Protocol;

namespace MesosOrleans.Tasks;

internal static class ToldStates
{
    /// <summary>The state of Mesos 1.x, which splits TASK_LOST: always for refused tasks, and further if partition-aware.</summary>
    public static ToldState Of(TaskStatus status, bool isPartitionAware) => (status.State, status.Reason) switch
    {
        (TaskState.Unreachable, TaskStatusReason.TaskUnknown) => ToldState.Unknown,
        (TaskState.Killed, _) when isPartitionAware && status.IsGoneByOperator == true => ToldState.GoneByOperator,
        (not TaskState.Lost, _) => (ToldState)status.State,
        (_, TaskStatusReason.TaskInvalid or TaskStatusReason.TaskUnauthorized
            or TaskStatusReason.TaskGroupInvalid or TaskStatusReason.TaskGroupUnauthorized) => ToldState.Error,
        _ when !isPartitionAware || status.Source is TaskStatusSource.Executor => ToldState.Lost,
        (_, TaskStatusReason.InvalidOffers or TaskStatusReason.SlaveRestarted) => ToldState.Dropped,
        (_, TaskStatusReason.SlaveRemoved) => ToldState.Unreachable,
        (_, TaskStatusReason.SlaveRemovedByOperator) => ToldState.GoneByOperator,
        // An update with this reason is of a task that was known, and is no more.
        (_, TaskStatusReason.TaskUnknown) when status.IsReconciliation => ToldState.Unknown,
        _ => ToldState.Gone,
    };
}
