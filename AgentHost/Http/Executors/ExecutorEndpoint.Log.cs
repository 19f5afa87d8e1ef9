using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Http.Executors;

internal sealed partial class ExecutorEndpoint
{
    [LoggerMessage(720, LogLevel.Information, "Executor {Executor} of framework {Framework} has subscribed")]
    private partial void LogSubscribed(ExecutorId executor, FrameworkId framework);

    [LoggerMessage(721, LogLevel.Information, "Executor {Executor} of framework {Framework} has ended its subscription")]
    private partial void LogGone(ExecutorId executor, FrameworkId framework);

    [LoggerMessage(722, LogLevel.Warning, "Executor {Executor} of framework {Framework} does not read its events. Its subscription was cut off; it may subscribe again")]
    private partial void LogOverrun(ExecutorId executor, FrameworkId framework);

    [LoggerMessage(4, LogLevel.Error, "Update {Uuid} of task {Task} of framework {Framework} from executor {Executor} cannot be kept")]
    private partial void LogUpdateNotHeld(Exception failure, Guid uuid, TaskId task, FrameworkId framework, ExecutorId executor);

    [LoggerMessage(5, LogLevel.Warning, "Refused: a call for executor {Executor} of framework {Framework} has the wrong secret")]
    private partial void LogForeign(ExecutorId executor, FrameworkId framework);

    [LoggerMessage(6, LogLevel.Warning,
        "Refused: a call without a token for executor {Executor} of framework {Framework} came from neither its container nor its user")]
    private partial void LogStranger(ExecutorId executor, FrameworkId framework);
}
