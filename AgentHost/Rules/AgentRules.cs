using System.Collections.Immutable;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Executors;

/// <summary>What the machine must know of the agent.</summary>
internal sealed record AgentRules
{
    /// <summary>Full path.</summary>
    public required string WorkDirectory { get; init; }

    /// <summary>Where tasks are reached whose executors do not say otherwise: the agent's own address.</summary>
    public ImmutableArray<NetworkInfo> Networks { get; init; } = [];

    /// <summary><c>--checkpoint</c>: state of checkpointing frameworks is kept for the next process.</summary>
    public bool Checkpoint { get; init; } = true;

    public Tasks.TaskLimitPolicy Limits { get; init; } = new(default, []);

    /// <summary>Starts the agent's own executor for task groups.</summary>
    public CommandInfo DefaultExecutor { get; init; } = CommandInfo.None;

    /// <summary><c>--executor_registration_timeout</c>.</summary>
    public TimeSpan RegistrationTimeout { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary><c>--executor_reregistration_timeout</c>.</summary>
    public TimeSpan ReregistrationTimeout { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary><c>--executor_shutdown_grace_period</c>.</summary>
    public TimeSpan ShutdownGracePeriod { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Null on an agent that only counts <c>gpus</c>.</summary>
    public GpuAdmission? Gpus { get; init; }

    /// <summary><c>--max_completed_executors_per_framework</c>.</summary>
    public int CompletedExecutorsMax { get; init; } = AgentFramework.CompletedExecutorsMax;

    /// <summary>Whether a containerizer program may start an executor for a command task, which then subscribes.</summary>
    public bool HasExternal { get; init; }

    /// <summary>The grace period of an external container without a kill policy, which a drain may have to shorten.</summary>
    public TimeSpan ExternalGrace { get; init; }

    public bool Checkpoints(AgentFramework framework) => Checkpoint && framework.Info.Checkpoint;

    public ResourceLimits LimitsOf(AgentExecutor executor) => executor.HasLimits
        ? Limits.Sum(executor.Resources, executor.Queued.Values.Concat(executor.Launched.Values).Select(task => task.Info))
        : default;
}
