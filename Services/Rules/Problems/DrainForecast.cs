using MesosOrleans.Api;
using MesosOrleans.Machines;
using MesosOrleans.Protocol;
using MesosOrleans.Slaves;
using MesosOrleans.Tasks;

namespace MesosOrleans.Services;

/// <summary>Says what a drain would do to each service and task, by the rules of <see cref="DrainPolicy"/>.</summary>
internal static class DrainForecast
{
    public static DrainEffect Contest { get; } =
        new("unknown", "the order", 0, "there is not room for all; the work that asks first gets it, and any other may be left to wait");

    /// <param name="service">The service.</param>
    /// <param name="agents">The agents to drain.</param>
    /// <param name="moves">What room the other agents have for its copies.</param>
    /// <param name="force">Whether the drain kills what remains at its deadline.</param>
    public static DrainEffect Of(ServiceStatus service, IReadOnlySet<string> agents, Moves moves, bool force)
    {
        var (definition, leaving) = (service.Definition, service.Tasks.Count(copy => agents.Contains(copy.AgentId)));
        var unmoved = service.Tasks.Count(copy => !agents.Contains(copy.AgentId) && WorkProblems.IsReady(service, copy));

        // A copy that moves first is up again before the next one must stop.
        var isPartial = service.Failure is null && moves.Obstacle is not null;
        var staying = isPartial ? unmoved + moves.Placed : unmoved;
        var obstacle = isPartial && moves.Placed > 0 ? $"only {moves.Placed} can move; for the rest, {moves.Obstacle}" : moves.Obstacle;
        var budget = DrainPolicy.Budget(definition, service.Wanted) ?? 0;
        var stuck = service.Failure ?? (!definition.HasData ? obstacle : "its data is on this machine, so it cannot move");
        var (effect, reason) = definition switch
        {
            { EveryAgent: true } => ("stops", "it runs on every agent"),
            _ when service.MovesWithVolumes => ("moves", "it stops for a moment and moves with its data, if another machine has room"),
            _ when stuck is null && !DrainPolicy.StopsFirst(definition) => ("moves", "a new copy starts elsewhere first"),
            _ when stuck is null && budget > 0 => (service.Wanted > budget ? "moves" : "stops", "a copy stops before it starts elsewhere"),
            _ when service.Failure is null && service.Wanted - staying <= budget => ("stops", stuck ?? "it has enough other copies"),
            _ when force => ("stops", $"it is killed at the deadline; {stuck ?? "its budget allows no earlier stop"}"),
            _ => ("waits", $"{(budget == 0 ? "none" : $"only {budget}")} of its copies may be down"
                + (stuck is null ? "" : $"; {stuck}")),
        };
        var isOutage = effect == "stops" && staying == 0;
        var hasNowhereToGo = moves.Obstacle == Moves.NoOtherAgent;
        if (!isOutage && !hasNowhereToGo && DependsOnUpdate(service, agents))
        {
            effect = "unknown";
            reason = "an update is under way, so the drain depends on which version becomes ready elsewhere";
        }

        return new(effect, definition.Id[1..], leaving, reason, isOutage);
    }

    /// <summary>What holds up the drain itself, whatever runs on the machines.</summary>
    /// <param name="named">The agents to drain.</param>
    /// <param name="outlook">The planner's answer, or null if it gave none.</param>
    public static IEnumerable<DrainEffect> Of(IReadOnlyList<SlaveView> named, DrainOutlook? outlook)
    {
        if (outlook is null)
        {
            yield return new("unknown", "the drain", 0, "the masters did not say whether the machine budget allows it");
        }
        else if (outlook.Refusal is { } refusal)
        {
            yield return new("fails", "the drain", 0, refusal);
        }
        else
        {
            foreach (var (machine, reason) in outlook.Waits.OrderBy(wait => wait.Key, StringComparer.Ordinal))
            {
                yield return new("waits", $"the drain of {machine}", 0, reason);
            }
        }

        foreach (var agent in named.Where(agent => !agent.Connected))
        {
            var name = $"the agent on {agent.Info.Hostname}";
            yield return new("waits", name, 0, "it is not connected, so it may run tasks that are not listed");
        }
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

    /// <summary>The new version may fail or find no room, and the scheduler then starts the old one, with other needs.</summary>
    private static bool DependsOnUpdate(ServiceStatus service, IReadOnlySet<string> agents) =>
        service.Definition is { EveryAgent: false, HasData: false } definition
        && service.Tasks.Any(copy => agents.Contains(copy.AgentId) && copy.ConfigVersion != definition.ConfigVersion);
}
