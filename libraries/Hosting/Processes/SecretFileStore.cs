using Microsoft.Extensions.Logging;

namespace MesosOrleans.Hosting;

/// <summary>Files that hold secrets.</summary>
public static partial class SecretFileStore
{
    private const UnixFileMode Others = UnixFileMode.GroupRead | UnixFileMode.OtherRead;

    /// <summary>Warns if anybody but its owner can read the file.</summary>
    public static void Check(string path, ILogger log)
    {
        if (IsOpen(path))
        {
            LogOpen(log, path);
        }
    }

    /// <summary>Whether anybody but its owner can read the file.</summary>
    public static bool IsOpen(string path) => !OperatingSystem.IsWindows() && (File.GetUnixFileMode(path) & Others) != 0;

    [LoggerMessage(55, LogLevel.Warning, "{Path}, which holds a secret, can be read by others: its mode should be 0600")]
    private static partial void LogOpen(ILogger log, string path);
}
