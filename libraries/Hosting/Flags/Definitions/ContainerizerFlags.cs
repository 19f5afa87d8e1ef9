using System.Collections.Immutable;

namespace MesosOrleans.Flags;

/// <summary>
/// The agent's flags about who runs containers, as Mesos 0.19.0 names them for its slave (src/slave/flags.hpp), <c>containerizers</c> of later versions, and a time limit of our own.
/// </summary>
public static class ContainerizerFlags
{
    /// <summary>Who may run containers, the preferred first; null if absent: what <c>--isolation</c> says.</summary>
    public static readonly Flag<ImmutableArray<string>?> Containerizers = Flag.OptionalValue("containerizers",
        FlagKinds.Choices("mesos", "docker", "external"),
        "Comma-separated containerizers in order of preference: 'mesos' (built in), 'docker' and 'external' (--containerizer_path). "
        + "By default a root agent has mesos, and runs images with runc or Docker, if it finds one. "
        + "--isolation=external selects only external.");

    /// <summary>What is called, a shell command; null if absent.</summary>
    public static readonly Flag<string?> ContainerizerPath = Flag.Text("containerizer_path",
        "Shell command of the external containerizer. The agent appends launch, wait, update, usage, destroy, containers or recover.");

    /// <summary>Told to the program; null if absent.</summary>
    public static readonly Flag<string?> DefaultContainerImage = Flag.Text("default_container_image",
        "Image that the external containerizer uses for tasks without one, such as docker:///busybox.");

    /// <summary>How long one call of the program may take.</summary>
    public static readonly Flag<TimeSpan> ContainerizerTimeout = Flag.Duration("containerizer_timeout", "1mins",
        "Timeout for external containerizer calls. 'launch' uses --executor_registration_timeout instead, and 'wait' has none.",
        min: TimeSpan.FromMilliseconds(100), max: TimeSpan.FromDays(1));

    internal static readonly Flag<ImmutableSortedDictionary<string, string>?> ExecutorEnvironmentVariables = Flag.Optional(
        "executor_environment_variables", VariablesText.Kind,
        "JSON object of variables that executors and tasks get in place of the agent's own.")
        .AsSecret();

    internal static readonly Flag<bool> StartsExecutor = Flag.Bool("containerizer_starts_executor", false,
        "Declares that --containerizer_path starts mesos-executor for command tasks. A task then finishes only if that executor says so.");

    /// <summary>All of them.</summary>
    public static ImmutableArray<Flag> All { get; } =
        [Containerizers, ContainerizerPath, DefaultContainerImage, ContainerizerTimeout, ExecutorEnvironmentVariables, StartsExecutor];
}
