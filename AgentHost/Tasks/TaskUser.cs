using MesosOrleans.Authentication;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Tasks;

/// <summary>
/// Who a task runs as: the command's user, else the framework's, if the agent switches users at all (<c>--switch_user</c>).
/// </summary>
internal static class TaskUser
{
    /// <returns>A name that is not the agent's own; null if the task runs as the agent does.</returns>
    public static string? Of(FrameworkInfo framework, CommandInfo command, bool switchUser, string agentUser)
    {
        var wanted = string.IsNullOrEmpty(command.User) ? framework.User : command.User;
        return !switchUser || wanted.Length == 0 || wanted == agentUser ? null : wanted;
    }

    /// <summary>Writes the framework's user into the commands that name none.</summary>
    public static TaskInfo NameIn(TaskInfo task, FrameworkInfo framework)
    {
        if (task.Command is { } command) task = task with { Command = NameIn(command, framework) };

        // The default executor has no command, and gets its first task's user.
        if (task.Executor is not { Type: not ExecutorType.Default } executor) return task;

        return task with { Executor = executor with { Command = NameIn(executor.Command, framework) } };
    }

    private static CommandInfo NameIn(CommandInfo command, FrameworkInfo framework) =>
        command with { User = WorkOwner.Of(framework, command.User, null).User };
}
