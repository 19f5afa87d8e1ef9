using MesosOrleans.Protocol;
using MesosOrleans.Values;

namespace MesosOrleans.Slaves;

/// <summary>
/// The checks of a task group, which is launched as a whole or not at all (Mesos 1.1 <c>src/master/validation.cpp</c>, task::group). Tasks under the agent's own executor are commands without a container of their own: they share that of
/// the executor, its user too.
/// </summary>
public static class GroupValidation
{
    /// <summary>Null: it may be launched. Otherwise why not.</summary>
    /// <param name="framework">Whose.</param>
    /// <param name="tasks">At least one; all name the same executor, or the group is refused.</param>
    /// <param name="left">Of the offers of the call.</param>
    /// <param name="slave">Where.</param>
    /// <param name="running">The executor, if it is on the slave already.</param>
    public static string? Judge(FrameworkInfo framework, ReadOnlySpan<TaskInfo> tasks, Resources left, SlaveInfo slave, ExecutorInfo? running)
    {
        var executor = tasks[0].Executor!;
        foreach (var task in tasks)
        {
            if ((Objection(framework, task, executor) ?? LaunchValidation.Judge(new LaunchRequest(framework, task, left, slave, running))) is { } refusal)
            {
                return $"Task '{task.TaskId}' is invalid: {refusal}";
            }

            left -= (running is null ? task.Resources + executor.Resources : task.Resources).NonShared;
            running ??= executor;
        }

        return Objection(executor);
    }

    private static string? Objection(ExecutorInfo executor) => executor switch
    {
        { Type: null } => "'ExecutorInfo.type' must be set",
        { Type: ExecutorType.Unknown } => "Unknown executor type",
        { Type: ExecutorType.Default } when executor.Command != CommandInfo.None => "'ExecutorInfo.command' must not be set for 'DEFAULT' executor",
        { Type: ExecutorType.Custom } when executor.Command == CommandInfo.None => "'ExecutorInfo.command' must be set for 'CUSTOM' executor",
        { Container.Type: ContainerType.Docker } => "Docker ContainerInfo is not supported on the executor",
        _ => null,
    };

    private static string? Objection(FrameworkInfo framework, TaskInfo task, ExecutorInfo executor) => task switch
    {
        { Container.Type: ContainerType.Docker } => "Docker ContainerInfo is not supported on the task",
        { Container.NetworkInfos.IsEmpty: false } => "NetworkInfos must not be set on the task",
        _ when ExecutorCompatibility.Difference(executor, task.Executor!) is not null => $"The `ExecutorInfo` of task '{task.TaskId}' is different from executor '{executor.ExecutorId}'",
        _ when executor.Type is not ExecutorType.Default => null,
        { Command: null } => "Task has no command, which a 'DEFAULT' executor could run",
        { Command.User: { Length: > 0 } user } when user != framework.User => $"Tasks of a 'DEFAULT' executor run as the framework's user '{framework.User}', and this one asks for '{user}'",
        { Container: { Volumes.IsEmpty: false } or { Mesos.Image: not null } or { RlimitInfo.IsEmpty: false } } => "Tasks of a 'DEFAULT' executor share its container: no image, volumes or limits of their own",
        _ => ContainerSupport.Validate(task.Container),
    };
}
