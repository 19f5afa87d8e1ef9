using Microsoft.Extensions.Logging;

namespace MesosOrleans.Frameworks;

internal static partial class FrameworkLog
{
    [LoggerMessage(301, LogLevel.Information, "Framework {FrameworkId} ({Name}) subscribed, epoch {Epoch}, with {Tasks} unfinished tasks")]
    public static partial void LogSubscribed(ILogger log, string frameworkId, string name, string epoch, int tasks);

    [LoggerMessage(302, LogLevel.Warning, "Framework {FrameworkId} of principal {Principal} was refused: {Reason}")]
    public static partial void LogRefused(ILogger log, string frameworkId, string principal, string reason);

    [LoggerMessage(309, LogLevel.Warning, "Refused by --root_submissions: principal {Principal}, action {Action}, object {Object}")]
    public static partial void LogRootRefused(ILogger log, string principal, string action, string @object);

    [LoggerMessage(303, LogLevel.Warning, "The scheduler of framework {FrameworkId} does not answer")]
    public static partial void LogDisconnected(ILogger log, string frameworkId);

    [LoggerMessage(304, LogLevel.Information, "Framework {FrameworkId} ends: {Reason}")]
    public static partial void LogEnding(ILogger log, string frameworkId, string reason);

    [LoggerMessage(305, LogLevel.Information, "The scheduler of framework {FrameworkId} does not know epoch {Epoch} any more")]
    public static partial void LogSessionEnded(ILogger log, string frameworkId, string epoch);

    [LoggerMessage(306, LogLevel.Warning,
        "Framework {FrameworkId}: a report of slave {SlaveId} shows a newer activation, so this one ends")]
    public static partial void LogFenced(ILogger log, string frameworkId, string slaveId);

    [LoggerMessage(308, LogLevel.Warning,
        "Framework {FrameworkId}: its record shows that another activation has taken over; this one ends")]
    public static partial void LogSuperseded(ILogger log, string frameworkId);

    [LoggerMessage(310, LogLevel.Warning,
        "Framework {FrameworkId} is offered nothing until its scheduler catches up: "
        + "{Events} events wait for it, {Updates} updates for its acknowledgement")]
    public static partial void LogBehind(ILogger log, string frameworkId, int events, int updates);

    [LoggerMessage(311, LogLevel.Information, "Framework {FrameworkId} is no longer behind")]
    public static partial void LogCaughtUp(ILogger log, string frameworkId);

    [LoggerMessage(307, LogLevel.Warning, "Framework {FrameworkId}: {What} failed, trying again")]
    public static partial void LogFailed(ILogger log, string frameworkId, string what, Exception reason);
}
