using System.Collections.Immutable;
using System.Globalization;
using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.Protocol;
using MesosOrleans.Values;

namespace MesosOrleans.AgentHost.Tasks;

/// <summary>Decides which <c>limits</c> this agent takes, and what they add up to for a container.</summary>
/// <param name="Ceiling"><c>--max_task_limits</c>.</param>
/// <param name="Isolators">The isolators of tasks without an image.</param>
/// <param name="Plan">Tells which tasks those are; null if all are.</param>
internal sealed record TaskLimitPolicy(ResourceLimits Ceiling, ImmutableArray<string> Isolators, ContainerizerPlan? Plan = null)
{
    public bool HasCgroups => Isolators.Contains("cgroups/cpu") || Isolators.Contains("cgroups/mem");

    /// <summary>Why a task, or a whole group, fails; null if it may start.</summary>
    public string? Validate(ReadOnlySpan<TaskInfo> tasks)
    {
        foreach (var task in tasks)
        {
            foreach (var (name, limit) in task.Limits)
            {
                var isolator = name == "cpus" ? "cgroups/cpu" : "cgroups/mem";
                if (!Isolators.Contains(isolator) && !IsExternal(task))
                    return $"Task '{task.TaskId}' has a {name} limit, which needs {isolator} in the agent's --isolation";
                if (double.IsFinite(limit.Value) && limit.Value > Most(task, name))
                {
                    return string.Create(CultureInfo.InvariantCulture,
                        $"Task '{task.TaskId}' has a {name} limit of {limit.Value}, but --max_task_limits allows {Ceiling[name]}");
                }
            }
        }

        return null;
    }

    /// <summary>The container's resources, which include those of its tasks, plus the amount by which each task may burst.</summary>
    public ResourceLimits Sum(Resources resources, IEnumerable<TaskInfo> tasks)
    {
        ResourceLimits sum = default;
        foreach (var task in tasks) sum = new ResourceLimits(Add(task, "cpus"), Add(task, "mem"));
        return sum;

        double? Add(TaskInfo task, string name) => ResourceLimits.Of(task.Limits)[name] is { } limit
            ? (sum[name] ?? ResourceLimits.Request(resources, name)) - ResourceLimits.Request(task.Resources, name)
                + Math.Min(limit, Most(task, name))
            : sum[name];
    }

    // A ceiling never takes away what the task has requested.
    private double Most(TaskInfo task, string name) =>
        Math.Max(Ceiling[name] ?? double.PositiveInfinity, ResourceLimits.Request(task.Resources, name));

    private bool IsExternal(TaskInfo task) =>
        ContainerizerPlan.External == (task is { Executor: { } executor, Isolation: not GroupIsolation.Container }
            ? Plan?.Choose(executor.Command.Container, executor.Container, out _)
            : Plan?.Choose(task.Command?.Container, task.Container, out _));
}
