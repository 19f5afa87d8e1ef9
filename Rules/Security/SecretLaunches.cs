using MesosOrleans.Authentication;
using MesosOrleans.Protocol;

namespace MesosOrleans.Security;

/// <summary>Puts secrets into a launch. They leave the masters in no other way, so nothing that an agent reports can unlock one.</summary>
internal static class SecretLaunches
{
    /// <summary>Replaces the tasks by ones with their secrets, or returns why none of them may start.</summary>
    public static string? Attach(
        ref ReadOnlySpan<TaskInfo> tasks, FrameworkInfo framework, SecretCatalog? catalog, bool agentTakesThem, Func<Guid> newId)
    {
        TaskInfo[]? changed = null;
        for (var i = 0; i < tasks.Length; i++)
        {
            var task = tasks[i];
            if (task.Secrets is null && !TaskSecrets.AreUsedBy(task)) continue;
            if (!agentTakesThem || catalog is null) return "The task needs a stored secret, which this agent cannot take; upgrade it";
            if (task.Executor is { Type: not ExecutorType.Default } && TaskSecrets.Any(task.Container))
            {
                return "The task shares its executor's container, so put the secret volume or registry login into that container";
            }

            var (items, problem) = catalog.Resolve(
                task.Role ?? "*", WorkOwner.IsShared(framework), TaskSecrets.InVariables(task),
                TaskSecrets.In(task.Executor?.Container).Concat(TaskSecrets.In(task.Container)));
            if (problem is not null) return problem;
            (changed ??= tasks.ToArray())[i] = task with { Secrets = new(newId(), items) };
        }

        if (changed is not null) tasks = changed;
        return null;
    }
}
