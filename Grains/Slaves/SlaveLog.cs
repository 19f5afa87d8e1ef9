using Microsoft.Extensions.Logging;

namespace MesosOrleans.Slaves;

internal static partial class SlaveLog
{
    [LoggerMessage(201, LogLevel.Information, "Slave {SlaveId} on {Hostname} registered, epoch {Epoch}, with {Tasks} tasks")]
    public static partial void LogRegistered(ILogger log, string slaveId, string hostname, string epoch, int tasks);

    [LoggerMessage(202, LogLevel.Warning, "Slave {SlaveId} was told to shut down: {Reason}")]
    public static partial void LogRefused(ILogger log, string slaveId, string reason);

    [LoggerMessage(203, LogLevel.Warning, "Slave {SlaveId} did not answer a ping: it is disconnected")]
    public static partial void LogSilent(ILogger log, string slaveId);

    [LoggerMessage(204, LogLevel.Warning, "Removing slave {SlaveId}: {Reason}")]
    public static partial void LogRemoving(ILogger log, string slaveId, string reason);

    [LoggerMessage(230, LogLevel.Warning, "Slave {SlaveId} is not removed but unreachable: its agent may come back")]
    public static partial void LogUnreachable(ILogger log, string slaveId);

    [LoggerMessage(239, LogLevel.Warning, "Agent {SlaveId} has tasks of framework {FrameworkId}, whose ID another principal has claimed. "
        + "They belong to {Owner}, and run on without a scheduler; drain the agent to end them: {Tasks}")]
    public static partial void LogIsolated(ILogger log, string slaveId, string frameworkId, string? owner, string tasks);

    [LoggerMessage(205, LogLevel.Information, "Slave {SlaveId} is removed")]
    public static partial void LogRemoved(ILogger log, string slaveId);

    [LoggerMessage(206, LogLevel.Information, "The agent of slave {SlaveId} does not know epoch {Epoch} any more")]
    public static partial void LogSessionEnded(ILogger log, string slaveId, string epoch);

    [LoggerMessage(207, LogLevel.Warning, "Slave {SlaveId}: {What} failed, trying again")]
    public static partial void LogFailed(ILogger log, string slaveId, string what, Exception reason);

    [LoggerMessage(208, LogLevel.Warning, "Slave {SlaveId} is served by another activation: it is not removed, and this activation ends")]
    public static partial void LogSuperseded(ILogger log, string slaveId);
}
