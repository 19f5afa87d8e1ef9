using System.Collections.Immutable;

namespace MesosOrleans.Flags;

/// <summary>The agent's flags for <c>--containerizers=docker</c>, as Mesos 1.11 names them.</summary>
internal static class DockerFlags
{
    public static readonly Flag<string?> Socket = Flag.Optional("docker_socket", FlagKinds.Path,
        "Socket of the Docker engine. Defaults to DOCKER_HOST, or else /var/run/docker.sock.").AsPath();

    public static readonly Flag<string?> Config = Flag.Optional("docker_config", FlagKinds.Word with { Placeholder = "JSON|PATH" },
        "Registry logins in the format of Docker's config.json, read at startup. A login in the sandbox comes first.").AsPath().AsSecret();

    public static readonly Flag<TimeSpan> StopTimeout = Flag.Duration("docker_stop_timeout", "3secs",
        "Time between SIGTERM and SIGKILL for a container whose task has no kill policy.", max: TimeSpan.FromDays(1));

    public static readonly Flag<TimeSpan> RemoveDelay = Flag.Duration("docker_remove_delay", "0secs",
        "Minimum time to keep an ended container for inspection. Expired ones are removed when a container ends or the agent starts.",
        max: TimeSpan.FromDays(3650));

    public static readonly Flag<string?> AllowedParameters = Flag.Optional("docker_allowed_parameters",
        FlagKinds.Word with { Placeholder = "NAMES" },
        "Restricted container options that non-root tasks may use, for example named-volume,log-driver.");

    public static ImmutableArray<Flag> All { get; } = [Socket, Config, StopTimeout, RemoveDelay, AllowedParameters];
}
