using System.Collections.Immutable;
using MesosOrleans.Links;
using MesosOrleans.Protocol;
using MesosOrleans.Routing;
using MesosOrleans.Sessions;
using MesosOrleans.Slaves;
using MesosOrleans.Tasks;

namespace MesosOrleans.AgentHost.Gateways;

/// <summary>Takes the masters' calls in the bridge, and passes them to the agent.</summary>
internal sealed class BridgedAgent(LinkChannel channel) : IAgentObserver, ITimelineObserver, IRouteObserver
{
    public Task<Receipt> Deliver(Epoch epoch, Batch<AgentCommand> commands) => channel.Call(LinkProtocol.Deliver, new(epoch, commands));

    public Task<Receipt> Ping(Epoch epoch) => channel.Call(LinkProtocol.Ping, epoch);

    public Task<ImmutableArray<TaskEvent>> ReadTimeline(FrameworkId framework, TaskId task) =>
        channel.Call(LinkProtocol.ReadTimeline, new(framework, task));

    public Task Notify() => channel.Notify(LinkProtocol.RoutesChanged, true);

    public Task<string[]> ReadAccessLog(string service, DateTimeOffset since) =>
        channel.Call(LinkProtocol.ReadAccessLog, new(service, since));
}
