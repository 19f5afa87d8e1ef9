using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Executors;

/// <summary>Counts what happened to tasks and executors since the agent started.</summary>
internal sealed class AgentCounters
{
    private readonly Dictionary<TaskState, long> _counts = [];

    /// <summary>The lost tasks that Mesos 1.x calls TASK_GONE.</summary>
    public long GoneTasks { get; set; }

    /// <summary>The status updates that the agent made itself. In Mesos, the command executor would have sent most of them.</summary>
    public long OwnUpdates { get; set; }

    public long TerminatedExecutors { get; set; }

    /// <summary>Containers that could not be started.</summary>
    public long LaunchErrors { get; set; }

    /// <summary>How many tasks have come into a state since the agent was started.</summary>
    public long Count(TaskState state) => _counts.GetValueOrDefault(state);

    public void Record(TaskState state) => _counts[state] = Count(state) + 1;
}
