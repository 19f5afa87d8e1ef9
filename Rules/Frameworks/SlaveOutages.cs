using MesosOrleans.Protocol;

namespace MesosOrleans.Frameworks;

/// <summary>What a framework knows about slaves that are unreachable or gone, which decides how their tasks are reported.</summary>
internal sealed class SlaveOutages
{
    /// <summary>The slaves that the registrar has confirmed as unreachable, and since when.</summary>
    public Dictionary<SlaveId, DateTimeOffset> Confirmed { get; } = [];

    /// <summary>Reports of outages that the registrar has yet to confirm.</summary>
    public Dictionary<SlaveId, SlaveFact.SlaveLost> Reported { get; } = [];

    public HashSet<SlaveId> RemovedByOperator { get; } = [];

    public bool IsPartitionAware { get; set; } = true;

    public bool End(SlaveId slave)
    {
        Reported.Remove(slave);
        return Confirmed.Remove(slave);
    }

    public TimeSpan? UnreachableTimeOf(SlaveId? slave) =>
        slave is { } known && Confirmed.TryGetValue(known, out var since) ? since - DateTimeOffset.UnixEpoch : null;

    /// <summary>With the reason SlaveRemoved, a scheduler of Mesos 1.x would only hear TASK_UNREACHABLE a second time.</summary>
    public TaskStatusReason RemovalOf(TaskSummary task) =>
        RemovedByOperator.Contains(task.SlaveId) ? TaskStatusReason.SlaveRemovedByOperator
        : task.State == TaskState.Unreachable ? TaskStatusReason.SlaveUnknown
        : TaskStatusReason.SlaveRemoved;
}
