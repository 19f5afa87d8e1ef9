using Microsoft.Extensions.Logging;

namespace MesosOrleans.Hosting;

/// <summary>Warns about a work directory in a place that the system cleans.</summary>
internal static partial class TemporaryWorkDirectory
{
    private static readonly string[] Roots = ["/tmp", "/var/tmp", "/dev/shm", "/run"];

    /// <param name="path">A full path.</param>
    public static string? RootOf(string path) => Array.Find(Roots, root => $"{path}/".StartsWith($"{root}/", StringComparison.Ordinal));

    public static void Warn(string path, ILogger log)
    {
        if (RootOf(path) is { } root) LogTemporary(log, path, root);
    }

    [LoggerMessage(7330, LogLevel.Warning, "The work directory {Path} is in {Root}, where the system deletes files after some days or "
        + "at a reboot, and with them identities, checkpoints and volumes. Give a --work_dir in /var/lib")]
    private static partial void LogTemporary(ILogger log, string path, string root);
}
