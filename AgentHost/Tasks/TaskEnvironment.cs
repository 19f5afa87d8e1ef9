using MesosOrleans.AgentHost.Executors;
using MesosOrleans.AgentHost.Secrets;
using MesosOrleans.Flags;
using MesosOrleans.Hosting;
using MesosOrleans.Libprocess;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Tasks;

/// <summary>
/// The variables that a task starts with (rule 15.1; Mesos 0.19 <c>src/slave/containerizer/containerizer.cpp:170</c>): those of the agent
/// that <see cref="ChildEnvironment.Task"/> lists, over them what the agent tells the task, and over that the command's.
/// Deviation: Mesos 0.19 passes on the agent's whole environment.
/// </summary>
internal static class TaskEnvironment
{
    private const string DefaultPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

    // Short enough that an executor is back within --executor_reregistration_timeout.
    private static readonly TimeSpan SubscriptionBackoffMax = TimeSpan.FromSeconds(1);

    /// <summary>All variables of one executor, or of the command of a task.</summary>
    /// <param name="settings">What all have in common.</param>
    /// <param name="executor">Whose.</param>
    /// <param name="task">The first task that it is started for.</param>
    public static Dictionary<string, string> Of(ContainerSettings settings, AgentExecutor executor, TaskInfo task)
    {
        var variables = OfAgent(settings, executor, task, isExecutor: !executor.IsCommand);
        if (settings.ExecutorEnvironment is null
            && TaskUser.Of(executor.Framework.Info, executor.Info.Command, settings.SwitchUser, settings.AgentUser) is not null)
        {
            LoginVariables.Remove(variables);
        }

        foreach (var variable in settings.Vault.Resolve(task, executor.Info.Command).Environment)
        {
            variables[variable.Name] = variable.Reveal();
        }

        return variables;
    }

    /// <summary>All variables of a nested container. It gets none of those with which an executor speaks to the agent.</summary>
    public static Dictionary<string, string> OfNested(ContainerSettings settings, AgentExecutor executor, TaskInfo task, string sandbox)
    {
        var variables = OfNestedAgent(settings, executor, task, sandbox);
        if (settings.ExecutorEnvironment is null
            && TaskUser.Of(executor.Framework.Info, task.Command!, settings.SwitchUser, settings.AgentUser) is not null)
        {
            LoginVariables.Remove(variables);
        }

        foreach (var variable in settings.Vault.Resolve(task, task.Command!).Environment) variables[variable.Name] = variable.Reveal();
        return variables;
    }

    /// <summary>The same without the command's own variables.</summary>
    public static Dictionary<string, string> OfNestedAgent(
        ContainerSettings settings, AgentExecutor executor, TaskInfo task, string sandbox)
    {
        var variables = OfAgent(settings, executor, task, isExecutor: false);
        foreach (var (name, value) in OfNesting(executor, task)) variables[name] = value;
        variables["MESOS_DIRECTORY"] = variables["MESOS_SANDBOX"] = sandbox;
        return variables;
    }

    /// <summary>What a nested container learns of its task and its parent.</summary>
    public static Dictionary<string, string> OfNesting(AgentExecutor executor, TaskInfo task)
    {
        var variables = new Dictionary<string, string>
        {
            ["MESOS_EXECUTOR_ID"] = executor.Id.Value,
            ["MESOS_TASK_ID"] = task.TaskId.Value,
            ["MESOS_ALLOCATION_ROLE"] = task.Role ?? executor.Framework.Info.Role,
        };
        if (executor.ContainerStatus.NetworkInfos.SelectMany(one => one.IpAddresses).FirstOrDefault()?.IpAddress is { } ip)
            variables["MESOS_CONTAINER_IP"] = ip;
        return variables;
    }

    /// <summary>What a command finds that checks a task: the same as the task.</summary>
    public static Dictionary<string, string> OfCheck(ContainerSettings settings, AgentExecutor executor, TaskInfo task)
    {
        var variables = Of(settings, executor, task);
        foreach (var name in ExecutorVariables.MeansOfControl) variables.Remove(name);
        foreach (var (name, value) in settings.Leases?.Find(executor.Container.Value)?.Variables ?? []) variables.TryAdd(name, value);
        if (task.Setup is { Templates.IsEmpty: false } setup)
        {
            var hasImage = settings.HasImage(task.Command, task.Container);
            new TaskTemplates(setup, variables, hasImage, task, settings.Vault).AddVariablesTo(variables);
        }

        if (executor.Info.Type is ExecutorType.Default)
        {
            foreach (var variable in settings.Vault.Resolve(task).Command?.Environment ?? [])
            {
                variables[variable.Name] = variable.Reveal();
            }

            variables["MESOS_TASK_ID"] = task.TaskId.Value;
            variables["MESOS_SANDBOX"] = Path.Combine(executor.Sandbox.Directory, GroupPlace.Of(task.TaskId));
        }

        return variables;
    }

    /// <summary>What an external containerizer program gets (rule 18.7): nothing of the command's own.</summary>
    public static Dictionary<string, string> OfProgram(ContainerSettings settings, AgentExecutor executor, TaskInfo task)
    {
        var variables = OfAgent(settings, executor, task, isExecutor: true);
        if (settings.IsProcess(executor, task)) return variables;

        foreach (var name in ExecutorVariables.MeansOfControl) variables.Remove(name);
        return variables;
    }

    private static Dictionary<string, string> OfAgent(ContainerSettings settings, AgentExecutor executor, TaskInfo task, bool isExecutor)
    {
        var framework = executor.Framework.Info;
        var checkpoint = settings.Checkpoint && framework.Checkpoint;
        var variables = new Dictionary<string, string>(settings.ExecutorEnvironment ?? settings.Environment, StringComparer.Ordinal)
        {
            ["LIBPROCESS_PORT"] = "0",
            ["MESOS_FRAMEWORK_ID"] = framework.Id!.Value.Value,
            ["MESOS_EXECUTOR_ID"] = executor.Id.Value,
            ["MESOS_DIRECTORY"] = executor.Sandbox.Directory,
            ["MESOS_SANDBOX"] = executor.Sandbox.Directory,
            ["MESOS_SLAVE_ID"] = task.SlaveId.Value,
            ["MESOS_SLAVE_PID"] = settings.AgentPid,
            ["MESOS_CHECKPOINT"] = checkpoint ? "1" : "0",
        };
        if (settings.ExecutorEnvironment is not null) variables.TryAdd("PATH", DefaultPath);
        if (executor.IsCommand)
        {
            variables["MESOS_ALLOCATION_ROLE"] = task.Role ?? framework.Role;
            variables["MESOS_TASK_ID"] = task.TaskId.Value;
        }

        variables["MESOS_AGENT_ENDPOINT"] = settings.AgentPid[(settings.AgentPid.IndexOf('@', StringComparison.Ordinal) + 1)..];
        // Without this, libmesos listens on the address of the host name, and ends if that does not resolve.
        if (Pid.ParseOrNull(settings.AgentPid) is { } agent)
        {
            variables.TryAdd("LIBPROCESS_IP", agent.Endpoint.Address.ToString());
        }

        if (isExecutor)
        {
            Add(variables, settings, executor, checkpoint);
        }

        return variables;
    }

    /// <summary>What an executor needs to find its agent, now and after a restart of it (facts of Mesos 1.x: the executor HTTP API).</summary>
    private static void Add(Dictionary<string, string> variables, ContainerSettings settings, AgentExecutor executor, bool checkpoint)
    {
        if (settings.ExecutorSocket is { } socket)
        {
            variables[ExecutorSocketStore.Variable] = socket;
        }

        if (executor.Info.Type is ExecutorType.Default)
        {
            foreach (var (name, value) in settings.FetcherProxies) variables[name] = value;
        }

        if (settings.Secrets is { } secrets)
        {
            variables[ExecutorSecrets.Variable] = secrets.Of(executor.Framework.Id, executor.Id);
        }

        variables["MESOS_EXECUTOR_SHUTDOWN_GRACE_PERIOD"] = DurationText.Format(executor.Info.ShutdownGracePeriod ?? settings.ShutdownGracePeriod);
        if (checkpoint)
        {
            variables["MESOS_RECOVERY_TIMEOUT"] = DurationText.Format(settings.RecoveryTimeout);
            variables["MESOS_SUBSCRIPTION_BACKOFF_MAX"] = DurationText.Format(SubscriptionBackoffMax);
        }
    }
}
