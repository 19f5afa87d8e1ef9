using MesosOrleans.Values;

namespace MesosOrleans.Protocol;

/// <summary>An agent that assigns GPUs gives only whole ones (<c>validateGpus</c> in Mesos's <c>validation.cpp</c>).</summary>
internal static class WholeGpus
{
    public const string Name = "gpus";

    public static int CountOf(Resources resources) => (int)Math.Min(int.MaxValue, resources.Milli(Name) / 1000);

    /// <summary>Why the task is refused, or null.</summary>
    public static string? Validate(TaskInfo task) => IsWhole(task.Resources) && IsWhole(task.Executor?.Resources ?? Resources.Empty)
        ? null
        : "The 'gpus' resource must be an unsigned integer: this agent assigns whole GPUs, and fractions of GPUs are not supported";

    public static bool IsWhole(Resources resources) => resources.Milli(Name) % 1000 == 0;
}
