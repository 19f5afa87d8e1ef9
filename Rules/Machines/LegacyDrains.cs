using System.Collections.Immutable;
using MesosOrleans.Allocation;
using MesosOrleans.Protocol;

namespace MesosOrleans.Machines;

/// <summary>Keeps DRAIN_AGENT working during a rolling upgrade, when an older silo may host the planner or keep it from running.</summary>
internal static class LegacyDrains
{
    /// <summary>The running tasks that no budget protects. Killing one task of an executor can end the others.</summary>
    public static ImmutableArray<(FrameworkId, TaskId)> Unbudgeted(IEnumerable<TaskSummary> tasks) =>
    [
        .. tasks.Where(task => !task.State.IsTerminal())
            .GroupBy(task => (task.FrameworkId, task.ExecutorId, task.ExecutorId is null ? task.TaskId.Value : null))
            .Where(executor => !executor.Any(task => task.Labels.Any(DisruptionLabels.IsOne)))
            .SelectMany(executor => executor, (_, task) => (task.FrameworkId, task.TaskId)),
    ];

    public static bool IsFinished(AllocationOrders orders, LedgerReport report) => !ReferenceEquals(orders.After(report), orders);
}
