using MesosOrleans.Protocol;
using MesosOrleans.Services;

namespace MesosOrleans.Pages;

/// <summary>The masters never hear of health checks that the service scheduler runs itself. This adds their results to a task.</summary>
internal sealed class ServiceHealth(ServicesView view)
{
    private static readonly HealthCheck AnyCheck = new();

    private readonly Dictionary<string, ServiceTask> _notHealthy = view.Services
        .SelectMany(one => one.Tasks.Concat(one.Stopping)
            .Where(copy => copy.Healthy == false || StateLabel.AwaitsHealth(copy, one.Definition)))
        .ToDictionary(copy => copy.Id);

    public static string? CauseOf(ServiceTask copy) =>
        copy.Health.FirstOrDefault(result => !result.Alive)?.LastFailureCause ?? copy.Message;

    public TaskSummary Apply(TaskSummary task) =>
        task is { State: TaskState.Running, Statuses: [.., { Healthy: not false } last] } && task.FrameworkId.Value == view.FrameworkId
        && _notHealthy.TryGetValue(task.TaskId.Value, out var copy)
            ? task.After(last with { Healthy = copy.Healthy, Message = CauseOf(copy) }) with { HealthCheck = AnyCheck }
            : task;
}
