using MesosOrleans.AgentHost.Executors;
using MesosOrleans.Libprocess;
using MesosOrleans.Protocol.Libprocess;
using MesosOrleans.Slaves;
using MesosOrleans.Wire;

namespace MesosOrleans.AgentHost.Libprocess;

/// <summary>Takes the framework messages that a scheduler driver sends to the agent, once the masters confirm the sender.</summary>
internal sealed class SchedulerDriverEndpoint(LibprocessTransport transport, AgentService agent, ExecutorService executors)
{
    public void Map() => transport.Handle(ExecutorDriverEndpoint.Actor, TaskMessages.FrameworkToExecutor, async (sender, message) =>
    {
        if (agent.Session?.MachineLine is not var (masters, slave, _)
            || !await masters.IsDriver(slave, message.FrameworkId, $"{sender.Pid}", $"{sender.Source}", sender.Key))
            throw new MessageException($"the masters do not confirm the sender as the driver of framework {message.FrameworkId}");

        ((IAgentWork)executors).Message(message.FrameworkId, message.ExecutorId, message.Data);
    });
}
