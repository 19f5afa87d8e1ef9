using MesosOrleans.Protocol;

namespace MesosOrleans.Services;

/// <summary>Turns what an inspection shows into the statuses that reconciliation would bring.</summary>
internal static class AgentReports
{
    public static TaskStatus Latest(TaskSummary task) =>
        (task.Statuses.LastOrDefault() ?? new() { TaskId = task.TaskId, State = task.State }) with
        {
            State = task.State,
            SlaveId = task.SlaveId,
            IsReconciliation = true,
        };

    public static TaskStatus Replaced(TaskId task, SlaveId agent) => Lost(task, agent, "Its machine has come back under a new agent ID");

    public static TaskStatus Absent(TaskId task, SlaveId agent) => Lost(task, agent, "The task ended between the backup and its restore");

    private static TaskStatus Lost(TaskId task, SlaveId agent, string message) =>
        new() { TaskId = task, SlaveId = agent, State = TaskState.Lost, Message = message, IsReconciliation = true };
}
