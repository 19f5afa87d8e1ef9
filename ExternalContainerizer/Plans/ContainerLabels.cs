using System.Collections.Immutable;
using MesosOrleans.Protocol;

namespace MesosOrleans.ExternalContainerizer.Plans;

/// <summary>
/// What a container carries, so that it is found after a restart of anything, by this program and by people. A label lives and dies with its container: no file can disagree with what runs.
/// </summary>
internal static class ContainerLabels
{
    public const string ContainerId = "mesos.container_id";

    /// <summary>Of which agent it is: several may share a machine and an engine.</summary>
    public const string WorkDirectory = "mesos.work_directory";

    public const string Directory = "mesos.directory";

    private const string FrameworkId = "mesos.framework_id", ExecutorId = "mesos.executor_id", TaskId = "mesos.task_id", SlaveId = "mesos.slave_id";

    /// <summary>Puts a task's own labels below <c>mesos.label.</c>, because a runtime takes some annotations as its options.</summary>
    public static ImmutableSortedDictionary<string, string> AsAnnotations(ImmutableSortedDictionary<string, string> labels) =>
        labels.ToImmutableSortedDictionary(
            label => label.Key.StartsWith("mesos.", StringComparison.Ordinal) ? label.Key : $"mesos.label.{label.Key}",
            label => label.Value, StringComparer.Ordinal);

    public static ImmutableSortedDictionary<string, string> Of(ContainerizerLaunch launch, string workDirectory)
    {
        var labels = ImmutableSortedDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);
        labels[ContainerId] = launch.ContainerId.Value;
        labels[WorkDirectory] = workDirectory;
        labels[Directory] = launch.Directory ?? "";
        Add(FrameworkId, launch.ExecutorInfo?.FrameworkId?.Value);
        Add(ExecutorId, launch.ExecutorInfo?.ExecutorId.Value);
        Add(TaskId, launch.TaskInfo?.TaskId.Value);
        Add(SlaveId, launch.SlaveId?.Value);
        return labels.ToImmutable();

        void Add(string name, string? value)
        {
            if (!string.IsNullOrEmpty(value)) labels[name] = value;
        }
    }
}
