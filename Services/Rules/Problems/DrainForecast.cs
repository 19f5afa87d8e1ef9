using MesosOrleans.Api;
using MesosOrleans.Machines;
using MesosOrleans.Protocol;
using MesosOrleans.Tasks;

namespace MesosOrleans.Services;

/// <summary>Says what a drain would do to each service and task, by the rules of <see cref="DrainPolicy"/>.</summary>
internal static class DrainForecast
{
    /// <param name="service">The service.</param>
    /// <param name="agents">The agents to drain.</param>
    /// <param name="obstacle">Why no other agent has room for its copies, or null.</param>
    /// <param name="force">Whether the drain kills what remains at its deadline.</param>
    public static DrainEffect Of(ServiceStatus service, IReadOnlySet<string> agents, string? obstacle, bool force)
    {
        var (definition, leaving) = (service.Definition, service.Tasks.Count(copy => agents.Contains(copy.AgentId)));
        var staying = service.Tasks.Count(copy => !agents.Contains(copy.AgentId) && WorkProblems.IsReady(service, copy));
        var budget = DrainPolicy.Budget(definition, service.Wanted) ?? 0;
        var stuck = service.Failure ?? (definition.Volumes.IsEmpty ? obstacle : "its data is on this machine, so it cannot move");
        var (effect, reason) = definition switch
        {
            { EveryAgent: true } => ("stops", "it runs on every agent"),
            _ when stuck is null && !DrainPolicy.StopsFirst(definition) => ("moves", "a new copy starts elsewhere first"),
            _ when stuck is null && budget > 0 => (service.Wanted > budget ? "moves" : "stops", "a copy stops before it starts elsewhere"),
            _ when service.Failure is null && service.Wanted - staying <= budget => ("stops", stuck ?? "it has enough other copies"),
            _ when force => ("stops", $"it is killed at the deadline; {stuck ?? "its budget allows no earlier stop"}"),
            _ => ("waits", $"{(budget == 0 ? "none" : $"only {budget}")} of its copies may be down"
                + (stuck is null ? "" : $", and {stuck}")),
        };
        return new(effect, definition.Id[1..], leaving, reason, IsOutage: effect == "stops" && staying == 0);
    }

    /// <summary>The effect on a task that is no copy of a service.</summary>
    /// <param name="task">The task.</param>
    /// <param name="sequel">What follows the kill, if the task is a run of a job.</param>
    public static DrainEffect Of(TaskSummary task, string? sequel)
    {
        var name = TaskNames.Of(task.TaskId.Value, task.Name);
        return task.Labels.Any(DisruptionLabels.IsOne)
            ? new("waits", name, 1, "it is killed when its disruption budget allows")
            : new("stops", name, 1, $"it is killed, and {sequel ?? "its scheduler decides whether it runs again"}");
    }
}
