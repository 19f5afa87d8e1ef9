using MesosOrleans.Connection;
using MesosOrleans.Exec;
using MesosOrleans.ExternalVolumes;
using MesosOrleans.Machines;
using MesosOrleans.Protocol;
using MesosOrleans.Registrar;
using MesosOrleans.Routing;
using MesosOrleans.Sessions;

namespace MesosOrleans.Slaves;

/// <summary>Carries one agent's calls through an Orleans client, which stays the caller's.</summary>
internal sealed class GatewayTransport(MasterConnection connection) : IMasterTransport, IMasterCalls
{
    private IAgentObserver? _agent;
    private IRouteObserver? _routes;
    private KnownSlave? _slave;

    public event Action? Changed
    {
        add => connection.Changed += value;
        remove => connection.Changed -= value;
    }

    public IMasterCalls Calls => this;

    public TimeSpan ResponseTimeout => connection.ResponseTimeout;

    public TimeSpan SinceFound => connection.SinceFound;

    public string? Refusal => connection.Refusal;

    public void Listen(IAgentObserver agent) => _agent = connection.Client.CreateObjectReference<IAgentObserver>(agent);

    public void Doubt() => connection.Doubt();

    public Task<AdmitAnswer> Admit(Guid registrationId, SlaveInfo info) => connection.Client.Registrar().Admit(registrationId, info);

    public Task<RegisterAnswer> Register(AgentRegistration registration)
    {
        var grain = GrainOf(registration.Info.Id!.Value);
        var isMarked = registration.IsFirst && connection.HasSeveralSilos;
        return FirstCall.Marked(isMarked, grain, () => grain.Register(registration, _agent!));
    }

    public Task<Receipt> Report(SlaveId slave, Epoch epoch, Batch<AgentFact> facts) => GrainOf(slave).Report(epoch, facts);

    public Task<Receipt> Confirm(SlaveId slave, Epoch epoch) => GrainOf(slave).Confirm(epoch);

    public Task<Receipt> Unregister(SlaveId slave, Epoch epoch) => GrainOf(slave).Unregister(epoch);

    public Task<MachineWatch?> ReportMachine(SlaveId slave, Epoch epoch, MachineReport report) =>
        GrainOf(slave).AsReference<IMachineAgentGrain>().ReportMachine(epoch, report);

    public Task<RouteUpdate?> PullRoutes(SlaveId slave, Epoch epoch, RoutePull pull, IRouteObserver observer)
    {
        _routes ??= connection.Client.CreateObjectReference<IRouteObserver>(observer);
        return GrainOf(slave).AsReference<IMachineAgentGrain>().PullRoutes(epoch, pull, _routes);
    }

    public Task<ExecRights> AuthorizeExec(SlaveId slave, ExecQuestion question) =>
        GrainOf(slave).AsReference<IExecAccessGrain>().AuthorizeExec(question);

    public Task<ClaimAnswer> ChangeClaim(SlaveId slave, Epoch epoch, ClaimChange change, CsiClaim claim) =>
        GrainOf(slave).AsReference<IVolumeClaimsGrain>().ChangeClaim(epoch, change, claim);

    public Task<bool> IsDriver(SlaveId slave, FrameworkId framework, string pid, string source) =>
        GrainOf(slave).AsReference<IDriverCheckGrain>().IsDriver(framework, pid, source);

    private ISlaveGrain GrainOf(SlaveId slave)
    {
        var known = _slave;
        if (known?.Id != slave)
        {
            known = new(slave, connection.Client.Slave(slave));
            _slave = known;
        }

        return known.Grain;
    }

    private sealed record KnownSlave(SlaveId Id, ISlaveGrain Grain);
}
