namespace MesosOrleans.AgentHost.Sandboxes;

internal sealed partial class SandboxCollectorService
{
    [LoggerMessage(300, LogLevel.Information, "Collected {Count} unused directories, {Used:P0} of the disk was used")]
    private static partial void LogCollected(ILogger log, int count, decimal used);

    [LoggerMessage(330, LogLevel.Warning, "{Path} cannot be deleted: {Reason}")]
    private static partial void LogCannotDelete(ILogger log, string path, string reason);

    [LoggerMessage(331, LogLevel.Warning, "Disk usage is unknown, so sandboxes are collected by age alone: {Reason}")]
    private static partial void LogNoUsage(ILogger log, string reason);

    [LoggerMessage(332, LogLevel.Warning, "The time of {Path} cannot be set: {Reason}")]
    private static partial void LogCannotTouch(ILogger log, string path, string reason);

    [LoggerMessage(333, LogLevel.Warning, "{Path} cannot be read, so the sandboxes in it are not collected: {Reason}")]
    private static partial void LogCannotSurvey(ILogger log, string path, string reason);
}
