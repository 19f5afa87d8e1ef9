using System.Collections.Immutable;

namespace MesosOrleans.Flags;

/// <summary>The agent's flags for the output of tasks and exec sessions.</summary>
internal static class ContainerLogFlags
{
    public const string Logrotate = "org_apache_mesos_LogrotateContainerLogger";
    public const int BytesMin = 4096, FilesMax = 1000;

    public static readonly Flag<long?> Size = Flag.OptionalValue("container_log_size", FlagKinds.Bytes(BytesMin, 1L << 40, 10 << 20),
        "Rotates a task's stdout and stderr at this size. The default is 10MB.");

    public static readonly Flag<bool> Rotation = Flag.Bool("container_log_rotation", true,
        "Rotates the stdout and stderr of tasks. Without rotation they are plain files, as in Mesos, and grow without limit.");

    public static readonly Flag<int> Files = Flag.Integer("container_log_files", 4,
        "Number of rotated files to keep of stdout, and of stderr.", max: FilesMax);

    public static readonly Flag<string?> Logger = Flag.Optional(
        "container_logger", FlagKinds.Choice(Logrotate) with { Placeholder = "NAME" },
        $"Only {Logrotate} is accepted. The agent rotates logs by itself.");

    public static readonly Flag<string?> Modules = Flag.Optional("modules", FlagKinds.Word with { Placeholder = "JSON|PATH" },
        "Parameters of --container_logger, in Mesos's format. Any other module is refused.").AsPath().AsSecret();

    public static readonly Flag<TimeSpan> Heartbeat = Flag.Duration("http_heartbeat_interval", "30secs",
        "Time between heartbeats in the output of an exec session.", min: TimeSpan.FromMilliseconds(10), max: TimeSpan.FromDays(1));

    public static ImmutableArray<Flag> All { get; } = [Size, Rotation, Files, Logger, Modules, Heartbeat];
}
