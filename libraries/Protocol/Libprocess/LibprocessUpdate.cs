using MesosOrleans.Wire;

namespace MesosOrleans.Protocol.Libprocess;

/// <summary>mesos.internal.StatusUpdate of any release. Unlike <see cref="StatusUpdate"/>, it has all states and may lack a UUID.</summary>
[Message]
internal sealed record LibprocessUpdate(
    [property: Id(1)] FrameworkId FrameworkId, [property: Id(4)] TaskStatusMessage Status, [property: Id(5)] double Timestamp)
{
    [Id(2)]
    public ExecutorId? ExecutorId { get; init; }

    [Id(3)]
    public SlaveId? SlaveId { get; init; }

    [Id(6)]
    public Guid? Uuid { get; init; }

    /// <summary>Fills in what a status of Mesos 0.19 leaves to its update. The later ways to be lost become TASK_LOST.</summary>
    public TaskStatus ToStatus() => new()
    {
        TaskId = Status.TaskId,
        State = Status.State is <= ToldState.Staging or ToldState.Killing ? (TaskState)Status.State : TaskState.Lost,
        Message = Status.Message,
        Data = Status.Data,
        SlaveId = Status.SlaveId ?? SlaveId,
        Timestamp = Status.Timestamp ?? Timestamp,
        ExecutorId = Status.ExecutorId ?? ExecutorId,
        Healthy = Status.Healthy,
        Source = Status.Source ?? TaskStatusSource.Executor,
        Reason = Status.Reason ?? (Status.State is ToldState.Error ? TaskStatusReason.TaskInvalid : null),
        Labels = Status.Labels,
        CheckStatus = Status.CheckStatus,
        Limitation = Status.Limitation,
        ContainerStatus = Status.ContainerStatus,
    };
}
