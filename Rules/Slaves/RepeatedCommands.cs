using MesosOrleans.Protocol;
using MesosOrleans.Sessions;

namespace MesosOrleans.Slaves;

/// <summary>Which commands need to wait only once for an agent.</summary>
internal sealed class RepeatedCommands : Repeats<AgentCommand>
{
    protected override bool HasSubject(AgentCommand item, out AgentCommand subject)
    {
        subject = item is AgentCommand.Kill kill ? new AgentCommand.Kill(kill.FrameworkId, kill.TaskId) : item;
        return item is AgentCommand.Kill or AgentCommand.Acknowledge or AgentCommand.ShutdownExecutor;
    }

    protected override IEnumerable<AgentCommand> RenewedBy(AgentCommand item)
    {
        if (item is not AgentCommand.Launch { Framework.Id: { } framework } launch)
        {
            yield break;
        }

        yield return new AgentCommand.ShutdownExecutor(framework, launch.Task.Executor?.ExecutorId ?? new ExecutorId(launch.Task.TaskId.Value));
        yield return new AgentCommand.Kill(framework, launch.Task.TaskId);
        foreach (var other in launch.Others)
        {
            yield return new AgentCommand.Kill(framework, other.TaskId);
        }
    }
}
