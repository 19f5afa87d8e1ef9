using System.Collections.Immutable;
using System.Globalization;
using MesosOrleans.Values;

namespace MesosOrleans.Protocol;

/// <summary>How far a container may burst above its resources. A limit may be infinite, and is null if no task has set it.</summary>
/// <param name="Cpus">In CPUs.</param>
/// <param name="Mem">In megabytes.</param>
internal readonly record struct ResourceLimits(double? Cpus, double? Mem)
{
    public double? this[string name] => name == "cpus" ? Cpus : Mem;

    public static ResourceLimits Of(ImmutableArray<TaskLimit> limits) => limits.IsEmpty ? default : new(
        limits.LastOrDefault(limit => limit.Key == "cpus")?.Value.Value, limits.LastOrDefault(limit => limit.Key == "mem")?.Value.Value);

    public ImmutableArray<TaskLimit> ToList() => [.. Entry("cpus"), .. Entry("mem")];

    /// <summary>The master's checks, as in Mesos 1.11 (<c>src/master/validation.cpp</c>). Null if the limits are valid.</summary>
    public static string? Validate(TaskInfo task)
    {
        foreach (var (name, limit) in task.Limits)
        {
            if (name is not ("cpus" or "mem")) return $"Task's 'limits' has '{name}': only cpus and mem can be limited";
            var request = Request(task.Resources, name);
            if (request <= 0) return $"Task's 'limits' has {name}, so its 'resources' must have {name} too";
            if (double.IsNaN(limit.Value) || Math.Round(limit.Value, 3, MidpointRounding.AwayFromZero) < request)
            {
                return string.Create(
                    CultureInfo.InvariantCulture, $"Task's 'limits' has {name} {limit.Value}: expected at least its request, {request}");
            }
        }

        return null;
    }

    public static double Request(Resources resources, string name) => resources.Milli(name) / 1000.0;

    private TaskLimit[] Entry(string name) => this[name] is { } value ? [new TaskLimit(name, new TaskLimitValue(value))] : [];
}
