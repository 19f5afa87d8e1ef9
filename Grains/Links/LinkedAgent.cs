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

    public LinkedAgent Reach(LinkAddress link, LinkClaim? claim = null) => new(RelayOf(link.Silo), link.Id) { Claim = claim };
}

/// <summary>An agent as grains reach it over its link.</summary>
internal sealed class LinkedAgent(ILinkRelayService relay, long link) : IAgentObserver, ITimelineObserver, IRouteObserver
{
    /// <summary>Set for the link of a slave grain's session.</summary>
    public LinkClaim? Claim { get; init; }

    public Task<Receipt> Deliver(Epoch epoch, Batch<AgentCommand> commands) => relay.Deliver(link, epoch, commands);

    public Task<Receipt> Ping(Epoch epoch) => relay.Ping(link, epoch);

    public Task<ImmutableArray<TaskEvent>> ReadTimeline(FrameworkId framework, TaskId task) => relay.ReadTimeline(link, framework, task);

    public Task Notify() => relay.NotifyRoutes(link);

    public Task<string[]> ReadAccessLog(string service, DateTimeOffset since) => relay.ReadAccessLog(link, service, since);
}
