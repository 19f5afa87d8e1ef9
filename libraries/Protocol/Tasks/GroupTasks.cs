using System.Globalization;

namespace MesosOrleans.Protocol;

/// <summary>How the default executor keeps a task apart from the others of its executor.</summary>
internal enum GroupIsolation
{
    /// <summary>The task is a child process of the executor.</summary>
    None,

    /// <summary>The task has its own cgroups, and keeps its directory in the executor's sandbox.</summary>
    Cgroups,

    /// <summary>The task has a nested container with its own sandbox, image, user and volumes.</summary>
    Container,
}

/// <summary>What the masters, the agent and the default executor agree on about the tasks of a group.</summary>
internal static class GroupTasks
{
    private const string IsolationLabel = "mesos.group/isolation", SizeLabel = "mesos.group/size";

    /// <summary>Whether the task asks for something that a child process of the executor cannot have.</summary>
    public static bool NeedsContainer(TaskInfo task, string frameworkUser) =>
        task.Container is { Volumes.IsEmpty: false } or { Mesos.Image: not null } or { RlimitInfo.IsEmpty: false }
        || IsOtherUser(task.Command, frameworkUser) || PodLabels.RoleOf(task) is not null
        || (task.Grant is { Teams.IsEmpty: false } && !task.Resources.Volumes.IsEmpty);

    public static bool IsOtherUser(CommandInfo? command, string frameworkUser) =>
        command?.User is { Length: > 0 } user && user != frameworkUser;

    /// <summary>The name of a task's nested container. This is FNV-1a, because the static executor has no cryptographic library.</summary>
    public static string ContainerName(TaskId task) =>
        $"task-{task.Value.Aggregate(14695981039346656037, (hash, c) => (hash ^ c) * 1099511628211):x16}";

    /// <summary>The task as the agent sends it to the default executor. The executor API has no fields for these two values.</summary>
    public static TaskInfo ForExecutor(TaskInfo task, int groupSize) => task with
    {
        Labels = [.. task.Labels, new(IsolationLabel, $"{(int)task.Isolation}"), new(SizeLabel, $"{groupSize}")],
    };

    public static GroupIsolation IsolationOf(TaskInfo sent) => (GroupIsolation)Number(sent, IsolationLabel);

    /// <summary>0 if the agent does not say.</summary>
    public static int SizeOf(TaskInfo sent) => Number(sent, SizeLabel);

    private static int Number(TaskInfo task, string key) =>
        int.TryParse(task.Labels.LastOrDefault(one => one.Key == key)?.Value, CultureInfo.InvariantCulture, out var number) ? number : 0;
}
