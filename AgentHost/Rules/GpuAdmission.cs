using MesosOrleans.Protocol;
using MesosOrleans.Values;

namespace MesosOrleans.AgentHost.Executors;

/// <summary>
/// Decides which tasks an agent that assigns GPUs takes. A container gets its GPUs when it starts, and cannot get more later.
/// </summary>
/// <param name="AssignedTo">How many GPUs a container has, also one that a former agent process started.</param>
internal sealed record GpuAdmission(Func<ContainerId, int> AssignedTo)
{
    /// <summary>The GPUs that a new executor needs for the other tasks of its first group.</summary>
    public static Resources GpusOf(ReadOnlySpan<TaskInfo> tasks)
    {
        var gpus = Resources.Empty;
        foreach (var task in tasks) gpus += task.Resources.Where(entry => entry.Name == WholeGpus.Name);
        return gpus;
    }

    /// <summary>Why a task or group fails, or null. <paramref name="running"/> is its executor, if that exists.</summary>
    public string? Validate(ReadOnlySpan<TaskInfo> tasks, AgentExecutor? running)
    {
        foreach (var task in tasks)
        {
            if (WholeGpus.Validate(task) is { } fraction) return fraction;
        }

        var wanted = WholeGpus.CountOf(GpusOf(tasks));
        if (wanted == 0 || running is not { TakesTasks: true }) return null;
        var spare = Math.Max(running.GpusAtStart, AssignedTo(running.Container)) - WholeGpus.CountOf(running.Resources);
        return wanted <= spare ? null
            : $"Executor '{running.Id}' is running with {Math.Max(0, spare)} unused GPUs, and this launch needs {wanted}. A running "
                + "container cannot get more GPUs: use a new executor, or put the GPUs into the executor's own resources";
    }
}
