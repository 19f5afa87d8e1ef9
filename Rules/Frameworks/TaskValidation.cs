using MesosOrleans.Protocol;

namespace MesosOrleans.Frameworks;

/// <summary>The checks of a task that need the framework's tasks, in Mesos's order (rule 8.5, checks 1 to 3), and of its variables; the slave makes the others (<see cref="Slaves.LaunchValidation"/>).</summary>
public static class TaskValidation
{
    /// <summary>Null: it may go to its slave. Otherwise why not.</summary>
    public static string? Judge(TaskInfo task, FrameworkId framework, SlaveId offered, bool idInUse)
    {
        if (!IsFileName(task.TaskId.Value))
        {
            return $"TaskID '{task.TaskId}' contains invalid characters: no control character, / or \\ may be in it";
        }

        if (task.SlaveId != offered)
        {
            return $"Task uses invalid slave {task.SlaveId} while slave {offered} is expected";
        }

        if (idInUse)
        {
            return $"Task has duplicate ID: {task.TaskId}";
        }

        return task.Executor?.FrameworkId is { } other && other != framework
            ? $"ExecutorInfo has invalid framework {other} while framework {framework} is expected"
            : Objection(task.Command) ?? Objection(task.Executor?.Command) ?? Objection(task.HealthCheck?.Command)
                ?? Objection(task.Check?.Command?.Command)
                ?? ContainerSupport.ValidateSecrets(task.Container) ?? ContainerSupport.ValidateSecrets(task.Executor?.Container);
    }

    /// <summary>Returns why the <c>allocation_info</c> of a task or its executor contradicts the offers, or null.</summary>
    public static string? ValidateAllocation(TaskInfo task, string offeredRole)
    {
        return Validate("Task", task.AllocatedRole) ?? Validate("Executor", task.Executor?.AllocatedRole);

        string? Validate(string owner, string? role) => role is null || role == offeredRole
            ? null
            : $"{owner} resources name {role} in allocation_info, but the offer is allocated to {offeredRole}: name that role, or none";
    }

    private static bool IsFileName(string id)
    {
        foreach (var c in id)
        {
            if (char.IsControl(c) || c is '/' or '\\')
            {
                return false;
            }
        }

        return true;
    }

    private static string? Objection(CommandInfo? command)
    {
        foreach (var variable in command?.Environment ?? [])
        {
            if (Objection(variable) is { } objection)
            {
                return objection;
            }
        }

        return null;
    }

    private static string? Objection(EnvironmentVariable variable) => variable switch
    {
        { Type: EnvironmentVariableType.Value } or { Type: EnvironmentVariableType.Secret, Secret: { Type: not SecretType.Reference, Value: not null } } => null,
        { Type: EnvironmentVariableType.Secret, Value: "" } when TaskSecrets.IsReference(variable.Secret) => null,
        { Type: EnvironmentVariableType.Secret } =>
            $"Environment variable '{variable.Name}' needs only secret.value and the type VALUE, or secret.reference and REFERENCE",
        _ => $"Environment variable '{variable.Name}' is of an unknown type",
    };

    /// <summary>Who a task runs as: the user of its command, else the framework's (Mesos 0.20 master.cpp, authorizeTask).</summary>
    public static string UserOf(TaskInfo task, FrameworkInfo framework)
    {
        var user = task.Command?.User ?? task.Executor?.Command?.User;
        return !string.IsNullOrEmpty(user) ? user : framework.User.Length > 0 ? framework.User : FrameworkValidation.Root;
    }

    /// <summary>Who the task's executor runs as. Only a CUSTOM executor of a group can differ from its task.</summary>
    internal static string ExecutorUserOf(TaskInfo task, FrameworkInfo framework) => task.Executor is { Type: not ExecutorType.Default }
        ? UserOf(task with { Command = null }, framework)
        : UserOf(task, framework);
}
