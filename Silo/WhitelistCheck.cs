namespace MesosOrleans.Silo;

/// <summary>Warns at startup about an unreadable whitelist. Otherwise a standby silo would find out only after a failover.</summary>
internal static partial class WhitelistCheck
{
    public static void Run(string? path, ILogger log)
    {
        if (path is null)
        {
            return;
        }

        try
        {
            File.OpenRead(path).Dispose();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            LogUnreadable(log, path, e.Message);
        }
    }

    [LoggerMessage(614, LogLevel.Warning, "This silo offers no agent until it can read --whitelist={Path}: {Reason}")]
    private static partial void LogUnreadable(ILogger log, string path, string reason);
}
