using System.Collections.Immutable;
using MesosOrleans.Exec;
using MesosOrleans.ExternalVolumes;
using MesosOrleans.Machines;
using MesosOrleans.Protocol;
using MesosOrleans.Quota;
using MesosOrleans.Registrar;
using MesosOrleans.Routing;
using MesosOrleans.Sessions;

namespace MesosOrleans.Slaves;

/// <summary>Everything that an agent asks of the masters. The grain methods of the same names describe the calls.</summary>
internal interface IMasterCalls
{
    Task<AdmitAnswer> Admit(Guid registrationId, SlaveInfo info);

    Task<RegisterAnswer> Register(AgentRegistration registration);

    Task<Receipt> Report(SlaveId slave, Epoch epoch, Batch<AgentFact> facts);

    Task<Receipt> Confirm(SlaveId slave, Epoch epoch);

    Task<Receipt> Unregister(SlaveId slave, Epoch epoch);

    Task<MachineWatch?> ReportMachine(SlaveId slave, Epoch epoch, MachineReport report);

    Task<ImmutableArray<TeamShare>> ShareMemory(SlaveId slave, Epoch epoch, ImmutableArray<TeamUse> uses);

    Task<RouteUpdate?> PullRoutes(SlaveId slave, Epoch epoch, RoutePull pull, IRouteObserver observer);

    Task<ExecRights> AuthorizeExec(SlaveId slave, ExecQuestion question);

    Task<ClaimAnswer> ChangeClaim(SlaveId slave, Epoch epoch, ClaimChange change, CsiClaim claim);

    Task<bool> IsDriver(SlaveId slave, FrameworkId framework, string pid, string source, string? key);
}
