using MesosOrleans.AgentHost.Executors;
using MesosOrleans.Executors;
using MesosOrleans.Libprocess;
using MesosOrleans.Protocol;
using MesosOrleans.Protocol.Libprocess;

namespace MesosOrleans.AgentHost.Libprocess;

/// <summary>One subscription of a libmesos executor: translates the agent's events into its messages.</summary>
internal sealed class ExecutorLink(Link link, Pid agent, Pid peer, SlaveId slave, AgentExecutor executor) : IExecutorConnection
{
    /// <summary>The executor was registered before.</summary>
    public required bool IsReturning { get; init; }

    /// <summary>Fails a task that cannot be handed to the executor.</summary>
    public required Action<TaskId, string> Fail { get; init; }

    public void Send(ExecutorEvent sent)
    {
        var framework = executor.Framework.Id;
        switch (sent)
        {
            case ExecutorEvent.Subscribed it when IsReturning:
                Send(ExecutorMessages.ExecutorReregistered, new(slave, it.Slave));
                break;
            case ExecutorEvent.Subscribed it:
                Send(ExecutorMessages.ExecutorRegistered, new(it.Executor, framework, it.Framework, slave, it.Slave));
                break;
            // The agent repeats a command's launch with each subscription, and a driver crashes on a second one.
            case ExecutorEvent.Launch it when !(IsReturning && executor.IsCommand):
                Send(TaskMessages.RunTask, new(framework, executor.Framework.Info, "", it.Task));
                break;
            case ExecutorEvent.LaunchGroup it:
                foreach (var task in it.Tasks)
                {
                    Fail(task.TaskId, "An executor built on libmesos cannot run a task group; launch the tasks singly");
                }

                break;
            case ExecutorEvent.Kill it:
                Send(TaskMessages.KillTask, new(framework, it.TaskId) { KillPolicy = it.Policy });
                break;
            case ExecutorEvent.Acknowledged it:
                Send(TaskMessages.StatusUpdateAcknowledgement, new(slave, framework, it.TaskId, it.Uuid));
                break;
            case ExecutorEvent.Message it:
                Send(TaskMessages.FrameworkToExecutor, new(slave, framework, executor.Id, it.Data));
                break;
            case ExecutorEvent.Shutdown or ExecutorEvent.Error:
                Send(ExecutorMessages.ShutdownExecutor, new());
                break;
        }
    }

    public void Close() => link.Dispose();

    private void Send<T>(MessageType<T> type, T message) => link.Send(agent, peer, type, message);
}
