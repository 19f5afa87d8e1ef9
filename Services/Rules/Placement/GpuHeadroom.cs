using MesosOrleans.Protocol;
using MesosOrleans.Values;

namespace MesosOrleans.Services;

/// <summary>
/// Keeps a few of the largest GPU machines for tasks that take all their GPUs. Packing alone cannot do that: in a busy cluster small tasks
/// fill every machine in the end. The choice follows from the list of agents alone, so it needs no stored state.
/// </summary>
internal static class GpuHeadroom
{
    /// <summary>The IDs of that share of the agents with the most GPUs, rounded down. Reserved GPUs are their role's business.</summary>
    public static HashSet<string> Choose(IEnumerable<SlaveInfo> agents, decimal percent)
    {
        var largest = agents.Where(agent => agent is { Checkpoint: true, IsRemote: false })
            .GroupBy(agent => WholeGpus.CountOf(agent.Resources.Unreserved)).Where(size => size.Key > 1).MaxBy(size => size.Key)?.ToList();
        return largest is null ? [] :
        [
            .. largest.OrderByDescending(agent => agent.Resources.Milli("cpus"))
                .ThenBy(agent => agent.Id!.Value.Value, StringComparer.Ordinal)
                .Take((int)(largest.Count * percent / 100)).Select(agent => agent.Id!.Value.Value),
        ];
    }

    /// <summary>Whether a kept machine refuses the task. It takes one with constraints, which may have nowhere else to go.</summary>
    public static bool WouldSplit(TaskTemplate task, Resources free) => task is { Gpus: > 0, Constraints.IsEmpty: true }
        && task.Gpus < WholeGpus.CountOf(free) && WholeGpus.CountOf(free.Unreserved) == WholeGpus.CountOf(free);
}
