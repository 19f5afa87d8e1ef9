using System.Collections.Immutable;
using System.Net;

namespace MesosOrleans.Flags;

/// <summary>The flags of the agent host, as Mesos 0.19.0 names them for its slave (src/slave/flags.hpp).</summary>
internal static class AgentFlags
{
    /// <summary>The silos' HTTP addresses, at least one; everything else about the cluster is asked there.</summary>
    public static readonly Flag<ImmutableArray<HostPort>> Master = Flag.Required("master", AgentMasterKind.Kind,
        "Comma-separated HTTP addresses of silos, or a zk:// URL. One must answer; the agent fails over automatically.");

    /// <inheritdoc cref="ProcessFlags.Ip"/>
    public static readonly Flag<IPAddress> Ip = ProcessFlags.Ip;

    /// <inheritdoc cref="ProcessFlags.Hostname"/>
    public static readonly Flag<string?> Hostname = ProcessFlags.Hostname;

    /// <summary>The HTTP port; 0 takes a free one.</summary>
    public static readonly Flag<int> Port = Flag.Port("port", "5051", "HTTP port; 0 picks a free one.");

    /// <summary>The text of the resources, a good one; null if absent. <see cref="ReadResources"/> gives its value.</summary>
    public static readonly Flag<string?> Resources = Flag.Optional("resources",
        new FlagKind<string>("RESOURCES", "resources, for example cpus:4;mem:1024", CheckedResources),
        "Resources to offer, such as 'cpus:4;mem:1024;ports:[31000-32000];disks:{sda1}', or 'cpus(ads):2' for a role. The agent "
        + "detects cpus, mem, disk and ports if they are omitted. Also takes a JSON array of Resource.");

    /// <summary>The attributes of the machine; null if absent.</summary>
    public static readonly Flag<Values.Attributes?> Attributes = Flag.Optional("attributes",
        new FlagKind<Values.Attributes>("ATTRIBUTES", "attributes, for example rack:r1;level:3",
            text => Values.Attributes.Parse(CommentedText.WithoutComments(text))),
        "Attributes of this machine, for example 'rack:r1;level:3'.");

    /// <summary>The role of resources for which none is given.</summary>
    public static readonly Flag<string> DefaultRole = Flag.Of("default_role", RolesText.OneKind, "*",
        "Role for detected resources and for --resources entries without one.");

    /// <summary>Where sandboxes and <c>meta/</c> lie; created if missing.</summary>
    public static readonly Flag<string> WorkDir = Flag.Of("work_dir", FlagKinds.Path, "/var/lib/mesos/agent",
        "Directory for sandboxes and checkpoints. Created if missing. Each agent needs its own. For users other than root, the default "
        + "is ~/.local/state/mesos/agent. An agent that has data in /tmp/mesos stays there.");

    internal static readonly Flag<string> SecretsDir = Flag.Of("secrets_dir", FlagKinds.Path, "/run",
        "Directory on a file system in memory, below which the secrets of running tasks are kept. The default is /dev/shm if the agent "
        + "is not root, or /run is on a disk.");

    internal static readonly Flag<ImmutableArray<string>?> SharedPaths = Flag.OptionalValue(
        "shared_paths", new FlagKind<ImmutableArray<string>>(
            "DIRS", "full paths with commas, for example /tmp/sockets", text => [.. text.Split(',').Select(FullPath)]),
        "Directories in /tmp, /var/tmp, /dev/shm or /run/lock that teams' tasks share with the machine. They have their own otherwise.");

    internal static readonly Flag<string?> Adopt = Flag.Optional("adopt", FlagKinds.Path,
        "Work directory of a stopped Mesos agent. This agent takes over its reservations and volumes once, and leaves the data there.");

    internal static readonly Flag<bool> DryRun = Flag.Bool("dry_run", false,
        "Shows what --adopt would take over, and exits without changing anything.").FromCommandLineOnly();

    /// <summary>Whether state is kept for a restarted agent; the masters know it too.</summary>
    public static readonly Flag<bool> Checkpoint = Flag.Bool("checkpoint", true,
        "Saves state so that a restarted agent can recover the tasks of checkpointing frameworks. Those frameworks get offers only "
        + "from agents with this flag.");

    /// <summary><c>reconnect</c> or <c>cleanup</c>.</summary>
    public static readonly Flag<string> Recover = Flag.Of("recover", FlagKinds.Choice("reconnect", "cleanup"), "reconnect",
        "What to do with tasks from the previous run: 'reconnect' recovers them; 'cleanup' kills them and exits. Use cleanup before "
        + "changing resources or attributes.");

    internal static readonly Flag<string> ReconfigurationPolicy = Flag.Of(
        "reconfiguration_policy", FlagKinds.Choice("equal", "additive"), "equal",
        "Which changes a restarted agent accepts: 'equal' none; 'additive' more resources, new attributes and wider ranges.");

    /// <summary>How long executors and tasks go on without their agent.</summary>
    public static readonly Flag<TimeSpan> RecoveryTimeout = Flag.Duration("recovery_timeout", "15mins",
        "Time that executors and tasks of checkpointing frameworks keep running without their agent.");

    /// <summary>Whether checkpointing tasks end with the agent.</summary>
    public static readonly Flag<bool> KillTasksOnExit = Flag.Bool("kill_tasks_on_exit", false,
        "Also ends checkpointing tasks when the agent is stopped. 'mesos local' turns it on for its agents.");

    /// <summary>Whether a checkpoint that cannot be read stops the start.</summary>
    public static readonly Flag<bool> Strict = Flag.Bool("strict", true,
        "Refuses to start if a checkpoint is unreadable. If false, skips it and ends the affected tasks.");

    /// <summary>How long an executor may take to subscribe for the first time.</summary>
    public static readonly Flag<TimeSpan> ExecutorRegistrationTimeout = Flag.Duration("executor_registration_timeout", "1mins",
        "Time for an executor to subscribe or a command to start, including fetching, before it is killed.");

    /// <summary>How long an executor may take to subscribe at a restarted agent.</summary>
    public static readonly Flag<TimeSpan> ExecutorReregistrationTimeout = Flag.Duration("executor_reregistration_timeout", "2secs",
        "Time for an executor to resubscribe once a restarted agent is serving, before it is killed.");

    /// <summary>How long an executor may take to end.</summary>
    public static readonly Flag<TimeSpan> ExecutorShutdownGracePeriod = Flag.Duration("executor_shutdown_grace_period", "5secs",
        "Time for an executor to shut down before it is killed. ExecutorInfo can override it.");

    /// <summary>How long tasks may hold up the end of their agent or its machine.</summary>
    internal static readonly Flag<TimeSpan> MaxShutdownGracePeriod = Flag.Duration("max_shutdown_grace_period", "5mins",
        "Limits the tasks' grace periods when the machine shuts down, on SIGUSR1 and with --recover=cleanup.");

    /// <summary>Whether tasks run as the user of their framework or command.</summary>
    public static readonly Flag<bool> SwitchUser =
        Flag.Bool("switch_user", true, "Runs each task as its command's user, or else its framework's. Switching users needs root.");

    /// <summary>The first registration comes after a random part of this.</summary>
    public static readonly Flag<TimeSpan> RegistrationBackoffFactor = Flag.Duration("registration_backoff_factor", "1secs",
        "Maximum random delay between finding the masters and first registering. At most 1mins.", max: TimeSpan.FromMinutes(1));

    internal static readonly Flag<bool> SystemdEnableSupport = Flag.Bool("systemd_enable_support", true,
        "If the agent is a systemd service of root, starts checkpointing tasks in mesos_executors.slice, where they outlive the unit.");

    internal static readonly Flag<string> SystemdRuntimeDirectory = Flag.Text("systemd_runtime_directory", "/run/systemd/system",
        "Directory that exists if systemd runs this machine.");

    internal static readonly Flag<int> MaxCompletedExecutors = Flag.Integer("max_completed_executors_per_framework", 150,
        "Number of ended executors that the agent keeps for a framework.", min: 0);

    /// <summary>All of them.</summary>
    public static readonly FlagSet Set = new FlagSet("mesos agent", "Runs an agent: it offers this machine to a cluster and runs its tasks.",
    [
        Master, Ip, Port, Hostname, Resources, Attributes, DefaultRole, WorkDir, SwitchUser, RegistrationBackoffFactor,
        Checkpoint, Recover, RecoveryTimeout, Strict, ExecutorRegistrationTimeout, ExecutorReregistrationTimeout, ExecutorShutdownGracePeriod,
        MaxShutdownGracePeriod,
        KillTasksOnExit, ReconfigurationPolicy, SystemdEnableSupport, SystemdRuntimeDirectory, MaxCompletedExecutors, Adopt, DryRun,
        DomainFlags.Domain, .. GpuFlags.All,
        .. MachineFlags.OfAgent, .. ContainerLogFlags.All, .. RouterFlags.All, .. NetworkFlags.All, CsiFlags.ConfigDir,
        ImageFlags.Providers, .. ImageFlags.Store, .. TaskLimitFlags.All,
        .. ContainerizerFlags.All, .. IsolationFlags.All, .. SandboxFlags.All, .. DockerFlags.All, .. ProcessFlags.Deployment,
        SecurityFlags.Credential, SecurityFlags.AuthenticateHttp, SecurityFlags.AuthenticateHttpExecutors, SecurityFlags.HttpCredentials,
        SecurityFlags.MetricsCredentials, SecurityFlags.Insecure, OwnerFlags.LocalUsers, JoinFlags.Join, SecretsDir, SharedPaths,
        SecurityFlags.AuthenticateHttpReadOnly, SecurityFlags.AuthenticateHttpReadWrite, .. TlsFlags.All, LibprocessFlags.Enabled,
        ProcessFlags.MaxOpenPerClient, ProcessFlags.LoggingLevel, ProcessFlags.Quiet, ProcessFlags.LogDir,
    ]).WithRule(SecurityFlags.ReadersAreKnown).WithRule(SecurityFlags.AgentKnowsStrangers).WithRule(TlsFlags.AllOrNone)
        .WithRule(GpuFlags.Validate)
        .WithRule(values => values.Get(DryRun) && values.Get(Adopt) is null ? "--dry_run needs --adopt=MESOS_WORK_DIR" : null)
        .WithRule(RouterFlags.Validate).WithRule(NetworkFlags.Validate)
        .Replacing(MesosPrograms.Agent);

    /// <summary>The value of <see cref="Resources"/>, with <see cref="DefaultRole"/> for entries without a role; null if absent.</summary>
    /// <param name="values">Values of a set that holds both flags.</param>
    /// <returns>What was given; of cpus, mem, disk and ports, what is missing is for the agent to detect.</returns>
    public static Values.Resources? ReadResources(FlagValues values)
    {
        ArgumentNullException.ThrowIfNull(values);
        return values.Get(Resources) is { } text ? Values.Resources.Parse(MegabytesText.Expand(text), values.Get(DefaultRole)) : null;
    }

    // The value waits for --default_role, which may come later; whether the text is good does not depend on it.
    private static string CheckedResources(string text)
    {
        text = CommentedText.WithoutComments(text);
        _ = Values.Resources.Parse(MegabytesText.Expand(text));
        return text;
    }

    private static string FullPath(string text) =>
        text.StartsWith('/') ? Path.TrimEndingDirectorySeparator(text) : throw new FormatException($"'{text}' is not a full path");
}
