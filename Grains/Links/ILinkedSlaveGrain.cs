using MesosOrleans.Authentication;
using MesosOrleans.Routing;
using MesosOrleans.Sessions;
using MesosOrleans.Slaves;
using Orleans.Concurrency;

namespace MesosOrleans.Links;

/// <summary>Which silo holds a link, and the link's ID there.</summary>
[GenerateSerializer, Immutable, Alias("mesos.LinkAddress")]
internal sealed record LinkAddress([property: Id(0)] SiloAddress Silo, [property: Id(1)] long Id);

/// <summary>The calls of a slave grain that name a link. A silo of an earlier release lacks the interface, and refuses them.</summary>
[Alias("mesos.ILinkedSlaveGrain")]
internal interface ILinkedSlaveGrain : IGrainWithStringKey
{
    /// <summary>See <see cref="ISlaveGrain.Register"/>.</summary>
    [Alias("Register"), CallableBy(Callers.Slaves), ResponseTimeout(LateAnswer.Limit)]
    Task<RegisterAnswer> Register(AgentRegistration registration, LinkAddress link, LinkClaim claim);

    /// <summary>Confirms a session, and moves it to this link as <see cref="AttachRule"/> says.</summary>
    [Alias("Attach"), CallableBy(Callers.Slaves), ResponseTimeout(LateAnswer.Limit)]
    Task<Receipt> Attach(Epoch epoch, LinkAddress link, LinkClaim claim);

    [Alias("PullRoutes"), CallableBy(Callers.Slaves), AlwaysInterleave]
    Task<RouteUpdate?> PullRoutes(Epoch epoch, RoutePull pull, LinkAddress link);
}

/// <summary>See <see cref="IEndpointsGrain.Pull"/>.</summary>
[Alias("mesos.ILinkedEndpointsGrain")]
internal interface ILinkedEndpointsGrain : IGrainWithIntegerKey
{
    [Alias("Pull")]
    Task<RouteUpdate?> Pull(Protocol.SlaveInfo info, RoutePull pull, LinkAddress link);
}
