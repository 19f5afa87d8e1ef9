using System.Collections.Immutable;
using MesosOrleans.Authentication;
using MesosOrleans.Exec;
using MesosOrleans.ExternalVolumes;
using MesosOrleans.Failover;
using MesosOrleans.Links;
using MesosOrleans.Machines;
using MesosOrleans.Protocol;
using MesosOrleans.Quota;
using MesosOrleans.Reservations;
using MesosOrleans.Routing;
using MesosOrleans.Sessions;
using MesosOrleans.Tasks;
using Orleans.Concurrency;

namespace MesosOrleans.Slaves;

/// <summary>A slave's calls that only silos make. They make those with <see cref="Callers.Slaves"/> for the agent on a link.</summary>
[Alias("mesos.IInternalSlaveGrain")]
internal interface IInternalSlaveGrain : IGrainWithStringKey
{
    /// <summary>See <see cref="ISlaveGrain.Register"/>.</summary>
    [Alias("Register"), CallableBy(Callers.Slaves), ResponseTimeout(LateAnswer.Limit)]
    Task<RegisterAnswer> Register(AgentRegistration registration, LinkAddress link, LinkClaim claim);

    /// <summary>Confirms a session, and moves it to this link as <see cref="AttachRule"/> says.</summary>
    [Alias("Attach"), CallableBy(Callers.Slaves), ResponseTimeout(LateAnswer.Limit)]
    Task<Receipt> Attach(Epoch epoch, LinkAddress link, LinkClaim claim);

    /// <summary>Passes the agent's pull to the endpoints grain, with what the agent has registered.</summary>
    [Alias("PullRoutes"), CallableBy(Callers.Slaves), AlwaysInterleave]
    Task<RouteUpdate?> PullRoutes(Epoch epoch, RoutePull pull, LinkAddress link);

    /// <summary>Passes the memory of the agent's teams to the allocator. An unknown session gets no shares.</summary>
    [Alias("ShareMemory"), CallableBy(Callers.Slaves), AlwaysInterleave]
    Task<ImmutableArray<TeamShare>> ShareMemory(Epoch epoch, ImmutableArray<TeamUse> uses);

    /// <summary>The agent reports on its machine and fetches its orders. An unknown session gets none.</summary>
    [Alias("ReportMachine"), CallableBy(Callers.Slaves)]
    Task<MachineWatch?> ReportMachine(Epoch epoch, MachineReport report);

    /// <summary>Returns null until the agent has registered with this activation.</summary>
    /// <param name="watch">Passed on to the agent. With it, the answer lists all tasks and not only those with a budget.</param>
    [Alias("Inspect")]
    Task<InspectedAgent?> Inspect(MachineWatch? watch);

    /// <summary>Asks the agent. The answer is empty if the agent is away or keeps no timelines.</summary>
    [Alias("ReadTimeline"), AlwaysInterleave]
    Task<ImmutableArray<TaskEvent>> ReadTimeline(FrameworkId framework, TaskId task);

    [Alias("Evict")]
    Task Evict(Eviction eviction);

    /// <summary>Returns a ticket that stands for the principal at this agent, or null if the agent has not registered.</summary>
    [Alias("IssueTicket")]
    Task<string?> IssueTicket(string principal);

    /// <summary>Decides who may exec, because only the masters have the ACLs.</summary>
    [Alias("AuthorizeExec"), CallableBy(Callers.Slaves)]
    Task<ExecRights> AuthorizeExec(ExecQuestion question);

    /// <summary>Tells the agent who may send framework messages to it directly.</summary>
    [Alias("IsDriver"), AlwaysInterleave, CallableBy(Callers.Slaves)]
    Task<bool> IsDriver(FrameworkId framework, string pid, string source, string? key);

    /// <summary>It is harmless to repeat. It waits for the registry, so the grain's other calls must go on meanwhile.</summary>
    [Alias("ChangeClaim"), AlwaysInterleave, CallableBy(Callers.Slaves)]
    Task<ClaimAnswer> ChangeClaim(Epoch epoch, ClaimChange change, CsiClaim claim);

    /// <summary>Applies a valid, authorized operation. Returns null once the agent has stored it.</summary>
    [Alias("Apply"), AlwaysInterleave, ResponseTimeout(LateAnswer.Limit)]
    Task<OperationRefusal?> Apply(OfferOperation operation);

    /// <summary>The registrar leaves this decision to the grain, which alone knows whether the agent is back.</summary>
    /// <returns>False if the agent has answered while it waited for the rate limit.</returns>
    [Alias("TimeOut")]
    Task<bool> TimeOut();

    [Alias("Prune")]
    Task Prune(SlaveInfo info);

    /// <summary>Waits briefly for the agent to confirm its session, and for the <see cref="MembershipFence"/>.</summary>
    [Alias("ListFrameworks"), AlwaysInterleave]
    Task<CensusAnswer> ListFrameworks(Epoch round, long membershipVersion);
}
