using MesosOrleans.Protocol;

namespace MesosOrleans.CommandExecutor;

/// <summary>How a task of a group has ended.</summary>
/// <param name="State">Without regard to a kill.</param>
/// <param name="Message">For the task's status.</param>
internal sealed record ProcessEnd(TaskState State, string? Message)
{
    /// <summary>Set if the agent has ended the task, or could not start it.</summary>
    public TaskStatusReason? Reason { get; init; }

    public TaskResourceLimitation? Limitation { get; init; }
}

/// <summary>The processes of one task of a group.</summary>
internal interface IGroupProcess
{
    /// <summary>Starts the task, calls <paramref name="started"/> if that succeeds, and returns when the task has ended.</summary>
    Task<ProcessEnd> Run(Action started);

    /// <summary>Sends SIGTERM, and SIGKILL after the grace period. A later call can only shorten that period.</summary>
    Task Kill(TimeSpan grace);
}
