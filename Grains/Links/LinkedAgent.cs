using System.Collections.Immutable;
using MesosOrleans.Protocol;
using MesosOrleans.Routing;
using MesosOrleans.Sessions;
using MesosOrleans.Slaves;
using MesosOrleans.Tasks;
using Orleans.Runtime.Services;

namespace MesosOrleans.Links;

/// <summary>Finds the relay of each silo.</summary>
internal sealed class LinkRelayClient(IServiceProvider services) : GrainServiceClient<ILinkRelayService>(services)
{
    public ILinkRelayService RelayOf(SiloAddress silo) => GetGrainService(silo);

    public LinkedAgent Reach(LinkAddress link, long number = 0) => new(RelayOf(link.Silo), link.Id, number);
}

/// <summary>An agent as grains reach it over its link.</summary>
internal sealed class LinkedAgent(ILinkRelayService relay, long link, long number) : IAgentObserver, ITimelineObserver, IRouteObserver
{
    /// <summary>The number that the agent has given to the link.</summary>
    public long Number => number;

    public Task<Receipt> Deliver(Epoch epoch, Batch<AgentCommand> commands) => relay.Deliver(link, epoch, commands);

    public Task<Receipt> Ping(Epoch epoch) => relay.Ping(link, epoch);

    public Task<ImmutableArray<TaskEvent>> ReadTimeline(FrameworkId framework, TaskId task) => relay.ReadTimeline(link, framework, task);

    public Task Notify() => relay.NotifyRoutes(link);

    public Task<string[]> ReadAccessLog(string service, DateTimeOffset since) => relay.ReadAccessLog(link, service, since);
}
