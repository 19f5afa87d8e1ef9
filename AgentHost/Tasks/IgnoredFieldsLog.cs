using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Tasks;

/// <summary>Logs one warning for each task that has <see cref="IgnoredFields"/>.</summary>
internal sealed partial class IgnoredFieldsLog(ContainerizerPlan plan, ILogger<IgnoredFieldsLog> log)
{
    public void Warn(FrameworkId framework, ReadOnlySpan<TaskInfo> tasks)
    {
        foreach (var task in tasks)
        {
            if (IgnoredFields.Of(task, plan) is { Count: > 0 } fields) LogIgnored(log, task.TaskId, framework, fields);
        }
    }

    [LoggerMessage(130, LogLevel.Warning, "Task {Task} of framework {Framework} has fields that built-in containerizers ignore: {Fields}")]
    private static partial void LogIgnored(ILogger log, TaskId task, FrameworkId framework, IEnumerable<string> fields);
}
