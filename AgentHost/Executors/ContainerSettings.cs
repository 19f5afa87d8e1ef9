using System.Collections.Immutable;
using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.AgentHost.Containerizers.External;
using MesosOrleans.AgentHost.HealthChecks;
using MesosOrleans.AgentHost.Nested;
using MesosOrleans.AgentHost.Sandboxes;
using MesosOrleans.AgentHost.Secrets;
using MesosOrleans.AgentHost.Tasks;
using MesosOrleans.Authentication;
using MesosOrleans.Protocol;
using MesosOrleans.Values;

namespace MesosOrleans.AgentHost.Executors;

/// <summary>What all containers of this agent have in common.</summary>
internal sealed record ContainerSettings
{
    /// <summary>Full path.</summary>
    public required string WorkDirectory { get; init; }

    /// <summary>See <see cref="Hosting.ChildEnvironment.Task"/>.</summary>
    public required ImmutableSortedDictionary<string, string> Environment { get; init; }

    /// <summary>See <see cref="Hosting.ChildEnvironment.ProxiesForFetcher"/>.</summary>
    public ImmutableArray<KeyValuePair<string, string>> FetcherProxies { get; init; } = [];

    /// <summary><c>--executor_environment_variables</c>, which executors get in place of <see cref="Environment"/>.</summary>
    public ImmutableSortedDictionary<string, string>? ExecutorEnvironment { get; init; }

    /// <summary><c>slave(1)@ip:port</c>.</summary>
    public required string AgentPid { get; init; }

    /// <summary>The agent's advertised name and address.</summary>
    public IReadOnlyList<string> AgentHosts { get; init; } = [];

    /// <summary>The Unix socket of the executor API, relative to the sandbox; null if there is none.</summary>
    public string? ExecutorSocket { get; init; }

    /// <summary>What executors show with their calls; null: they are told of none.</summary>
    public ExecutorSecrets? Secrets { get; init; }

    public SecretVault? Vault { get; init; }

    public Routes.LinkLeases? Leases { get; init; }

    public Teams.TeamDirectory? Teams { get; init; }

    /// <summary>Whether tasks run as their own user (<c>--switch_user</c>).</summary>
    public bool SwitchUser { get; init; } = true;

    /// <summary>The agent's own user.</summary>
    public required string AgentUser { get; init; }

    /// <summary><c>--checkpoint</c>.</summary>
    public bool Checkpoint { get; init; } = true;

    /// <summary><c>--recovery_timeout</c>.</summary>
    public TimeSpan RecoveryTimeout { get; init; } = TimeSpan.FromMinutes(15);

    /// <summary><c>--executor_shutdown_grace_period</c>.</summary>
    public TimeSpan ShutdownGracePeriod { get; init; } = TimeSpan.FromSeconds(5);

    public ContainerizerPlan Containerizers { get; init; } = new([ContainerizerPlan.Mesos], HasDefaultImage: false);

    /// <summary>Whether an external containerizer may run what comes: it is told more.</summary>
    public bool HasExternal => Containerizers.HasExternal;

    /// <summary>Null if logs do not rotate.</summary>
    public LogPolicy? Logs { get; init; }

    /// <summary><c>--http_heartbeat_interval</c>.</summary>
    public TimeSpan HeartbeatInterval { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>How an executor's container is to be started.</summary>
    /// <param name="start">As the machine decided.</param>
    /// <param name="runDirectory">Where a run that outlives the agent is kept.</param>
    public ContainerSpec SpecOf(AgentAction.Start start, Func<string> runDirectory)
    {
        var executor = start.Executor;
        var command = executor.Info.Command;
        var outlives = Checkpoint && executor.Framework.Info.Checkpoint;
        var container = executor.IsCommand ? start.Task.Container : executor.Info.Container;
        Teams?.Learn(start.Task.Grant);
        return new ContainerSpec
        {
            Id = executor.Container,
            FrameworkId = executor.Framework.Id,
            ExecutorId = executor.Id,
            ExecutorName = executor.Info.Name,
            Source = executor.Info.Source,
            Request = RequestOf(executor, start.Task, start.Resources),
            Granted = GrantedTo(start.Task),
            Command = command.Value,
            Arguments = command.Shell ? null : command.Arguments,
            Uris = command.Uris,
            Directory = executor.Sandbox.Directory,
            Environment = TaskEnvironment.Of(this, executor, start.Task),
            User = UserOf(executor),
            Team = TeamOf(executor),
            Terms = start.Task.Grant?.Terms,
            KeepsOwners = start.Task.Setup?.Helper?.KeepsOwners ?? KeepsOwners(executor, start.Task),
            Resources = start.Resources,
            Limits = start.Limits,
            Container = container,
            CommandContainer = command.Container,
            External = HasImage(command, container) ? ExternalOf(executor, start.Task) : null,
            Logs = Logs,
            Uses = Routing.RouteLabels.UsesOf(executor.Framework.Info, start.Task),
            SecretsOf = start.Task.Secrets is null ? null : start.Task,
            Setup = start.Task.Setup,
            HasExecutor = IsProcess(executor, start.Task),
            RunsGroups = executor.Info.Type is ExecutorType.Default,
            Grace = executor.IsOwn ? start.Task.KillPolicy?.GracePeriod : executor.Info.ShutdownGracePeriod,
            Checkpoint = outlives,
            RunDirectory = outlives ? runDirectory() : null,
            RecoveryTimeout = RecoveryTimeout,
        };
    }

    /// <summary>A nested container starts like a command task. The caller sizes it, and gives it a run directory.</summary>
    public ContainerSpec NestedSpecOf(AgentExecutor executor, TaskInfo task, ContainerId id)
    {
        var (framework, command) = (executor.Framework.Info, task.Command!);
        var sandbox = (executor.Sandbox with { Container = id }).Directory;
        var user = TaskUser.Of(framework, command, SwitchUser, AgentUser);
        Teams?.Learn(task.Grant);
        return new ContainerSpec
        {
            Id = id,
            Parent = executor.Container,
            Request = RequestOf(ProcessKind.Task, framework, task.Role, command, task.Container, task.Resources),
            Granted = GrantedTo(task),
            SharedMemoryMegabytes = HasImage(command, task.Container) ? PodSharedMemory.SizeFor(executor, task) : null,
            FrameworkId = executor.Framework.Id,
            ExecutorId = executor.Id,
            Command = command.Value,
            Arguments = command.Shell ? null : command.Arguments,
            Uris = command.Uris,
            Directory = sandbox,
            Environment = TaskEnvironment.OfNested(this, executor, task, sandbox),
            User = user,
            Team = Teams?.Find(user),
            Terms = task.Grant?.Terms,
            KeepsOwners = Containerizers.HasUserNamespaces && HasImage(command, task.Container),
            Resources = task.Resources,
            Container = task.Container,
            CommandContainer = command.Container,
            External = HasExternal ? NestedExternalOf(executor, task, id, sandbox) : null,
            Logs = Logs,
            Uses = Routing.RouteLabels.UsesOf(framework, task),
            SecretsOf = task.Secrets is null ? null : task,
            Setup = task.Setup,
            Grace = task.KillPolicy?.GracePeriod,
            Checkpoint = Checkpoint && framework.Checkpoint,
            RecoveryTimeout = RecoveryTimeout,
        };
    }

    /// <summary>Where a check or an exec session runs, if it is to find what the task finds.</summary>
    public TaskPlace PlaceOf(AgentExecutor executor, TaskInfo task, ContainerId? nested = null)
    {
        var container = nested ?? executor.ContainerOf(task);
        if (task.Isolation == GroupIsolation.Container)
        {
            var sandbox = (executor.Sandbox with { Container = container }).Directory;
            var variables = TaskEnvironment.OfNested(this, executor, task, sandbox);
            foreach (var (name, value) in Leases?.Find(container.Value)?.Variables ?? []) variables.TryAdd(name, value);
            var user = TaskUser.Of(executor.Framework.Info, task.Command!, SwitchUser, AgentUser);
            return new(container, sandbox, ".", variables, user, task.Container);
        }

        return new(
            container, executor.Sandbox.Directory, executor.Info.Type is ExecutorType.Default ? GroupPlace.Of(task.TaskId) : ".",
            TaskEnvironment.OfCheck(this, executor, task), UserOf(executor), executor.IsCommand ? task.Container : executor.Info.Container);
    }

    /// <summary>The agent itself acts as the executor of a command task, unless a foreign containerizer runs that task.</summary>
    public bool IsProcess(AgentExecutor executor, TaskInfo task) =>
        !executor.IsCommand || (Containerizers.HasForeignProgram && HasImage(task.Command, task.Container));

    /// <summary>Whether the external containerizer runs this command.</summary>
    public bool HasImage(CommandInfo? command, ContainerInfo? container) =>
        Containerizers.Choose(command?.Container, container, out _) == ContainerizerPlan.External;

    /// <summary>Describes an executor that runs, as the parent of what it asks for.</summary>
    public ProcessRequest RequestOf(AgentExecutor executor) =>
        RequestOf(executor, executor.Launched.Values.FirstOrDefault()?.Info, executor.Resources);

    private ProcessRequest RequestOf(AgentExecutor executor, TaskInfo? task, Resources resources)
    {
        var kind = executor.IsCommand ? ProcessKind.Task : ProcessKind.Executor;
        var container = executor.IsCommand ? task?.Container : executor.Info.Container;
        return RequestOf(kind, executor.Framework.Info, task?.Role ?? executor.Info.Role, executor.Info.Command, container, resources);
    }

    private ProcessRequest RequestOf(
        ProcessKind kind, FrameworkInfo framework, string? role, CommandInfo command, ContainerInfo? container, Resources resources)
    {
        var owner = ProcessRequests.Owned(kind, WorkOwner.Of(framework, command.User, role).User, role);
        owner = owner with
        {
            IsPrivileged = owner.IsPrivileged || TaskUser.Of(framework, command, SwitchUser, AgentUser) is null,
            IsOfTeam = Teams?.Find(owner.User) is not null,
            HasImage = HasImage(command, container),
        };
        return owner.With(command, container, resources);
    }

    private ImmutableArray<string> GrantedTo(TaskInfo task) => Containerizers.AllowedPrivileges.AddRange(task.Grant?.Privileges ?? []);

    /// <summary>Null for the agent's own user.</summary>
    public string? UserOf(AgentExecutor executor) => TaskUser.Of(executor.Framework.Info, executor.Info.Command, SwitchUser, AgentUser);

    public TeamIdentity? TeamOf(AgentExecutor executor) => Teams?.Find(UserOf(executor));

    /// <summary>The default executor holds a pod's volumes for the pod's images.</summary>
    private bool KeepsOwners(AgentExecutor executor, TaskInfo first)
    {
        var hasImage = executor.Info.Type is ExecutorType.Default
            ? executor.Queued.Values.Select(one => one.Info).Append(first)
                .Any(task => HasImage(task.Command, task.Container))
            : HasImage(executor.Info.Command, executor.IsCommand ? first.Container : executor.Info.Container);
        return hasImage && Containerizers.HasUserNamespaces;
    }

    private ExternalRequest ExternalOf(AgentExecutor executor, TaskInfo task) => new()
    {
        Task = executor.IsCommand ? Vault.Resolve(task) : null,
        Executor = WithExecutorEnvironment(executor.Info with { Command = Vault.Resolve(task, executor.Info.Command) }),
        SlaveId = task.SlaveId,
        SlavePid = AgentPid,
        Privileges = task.Grant?.Privileges ?? [],
        Environment = TaskEnvironment.OfProgram(this with { ExecutorEnvironment = null }, executor, task)
            .ToImmutableSortedDictionary(StringComparer.Ordinal),
    };

    // The program gets neither the parent's token nor its ID, or an executor that it starts would subscribe in the parent's place.
    private ExternalRequest NestedExternalOf(AgentExecutor executor, TaskInfo task, ContainerId id, string sandbox)
    {
        var command = Vault.Resolve(task, task.Command!);
        var own = TaskEnvironment.OfNesting(executor, task).Select(one => new EnvironmentVariable(one.Key, one.Value));
        command = command with { Environment = [.. own, .. command.Environment] };
        task = task with { Executor = null, Command = command };
        return new()
        {
            Task = task,
            Executor = WithExecutorEnvironment(CommandExecutor.Of(executor.Framework.Id, task) with { ExecutorId = new(id.Value) }),
            SlaveId = task.SlaveId,
            SlavePid = AgentPid,
            Privileges = task.Grant?.Privileges ?? [],
            Environment = TaskEnvironment.OfNestedAgent(this with { ExecutorEnvironment = null }, executor, task, sandbox)
                .ToImmutableSortedDictionary(StringComparer.Ordinal).SetItem("MESOS_EXECUTOR_ID", id.Value),
        };
    }

    // A containerizer program needs the agent's own variables, such as DOCKER_HOST, so those for the executor travel in its command.
    private ExecutorInfo WithExecutorEnvironment(ExecutorInfo info)
    {
        if (ExecutorEnvironment is null) return info;
        var own = info.Command.Environment;
        var added = ExecutorEnvironment.RemoveRange(own.Select(one => one.Name)).Select(one => new EnvironmentVariable(one.Key, one.Value));
        return info with { Command = info.Command with { Environment = [.. added, .. own] } };
    }

    /// <summary>What is checked of a task that runs, as if the task itself did it: where it is, who it is, with its variables.</summary>
    /// <param name="executor">The task's.</param>
    /// <param name="task">Which.</param>
    /// <param name="isJudged">It is its health check.</param>
    public HealthTarget TargetOf(AgentExecutor executor, AgentTask task, bool isJudged)
    {
        var times = isJudged ? task.Health! : task.CheckTimes!;
        var place = PlaceOf(executor, task.Info);
        return new HealthTarget
        {
            Check = Vault.Resolve(task.Info, isJudged ? HealthCheckKind.Of(task.Info)! : task.Info.Check!.AsHealthCheck()),
            Container = place.Container,
            ContainerInfo = place.Info,
            Hosts = task.Info.HealthCheck?.HostPort is null
                ? [.. executor.ContainerStatus.NetworkInfos.SelectMany(one => one.IpAddresses).Select(one => one.IpAddress!)]
                : AgentHosts,
            FirstAt = times.FirstAt,
            Interval = times.Interval,
            Limit = times.Limit,
            Directory = place.Sandbox,
            Place = place.Directory,
            Environment = place.Environment,
            User = place.User,
        };
    }

    /// <summary>What a restarted agent must know of a container to find it.</summary>
    public ContainerSpec SpecOf(FrameworkId framework, ExecutorInfo executor, ContainerId container, string runDirectory, string directory, Resources resources) =>
        new()
        {
            Id = container,
            FrameworkId = framework,
            ExecutorId = executor.ExecutorId,
            ExecutorName = executor.Name,
            Source = executor.Source,
            Command = "",
            Directory = directory,
            Environment = ImmutableSortedDictionary<string, string>.Empty,
            Resources = resources,
            Checkpoint = true,
            RunDirectory = runDirectory,
            RecoveryTimeout = RecoveryTimeout,
        };
}
