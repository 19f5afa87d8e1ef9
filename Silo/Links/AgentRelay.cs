using System.Collections.Immutable;
using MesosOrleans.Authentication;
using MesosOrleans.Exec;
using MesosOrleans.ExternalVolumes;
using MesosOrleans.Links;
using MesosOrleans.Machines;
using MesosOrleans.Protocol;
using MesosOrleans.Quota;
using MesosOrleans.Registrar;
using MesosOrleans.Security;
using MesosOrleans.Sessions;
using MesosOrleans.Silo.Security.Http;
using MesosOrleans.Slaves;

namespace MesosOrleans.Silo.Links;

/// <summary>What all relays of a silo share.</summary>
internal sealed record RelayServices(IGrainFactory Grains, Turnstile Turnstile, JoinEndpoint? Joins = null);

/// <summary>The silo's end of one link. It passes the agent's calls to the grains, whose door judges them as calls from outside.</summary>
internal sealed class AgentRelay(LinkAddress address, LinkChannel channel, LinkIdentity identity, RelayServices services)
{
    private const int CheckInLengthMax = 1 << 20;

    private static readonly LinkRoutes<AgentRelay> Routes = new LinkRoutes<AgentRelay>()
        .On(LinkProtocol.ShowSecret, (relay, login) => relay.Identity.ShowSecret(login))
        .On(LinkProtocol.Sasl, (relay, login) => relay.Identity.Step(login))
        .On(LinkProtocol.Resume, (relay, token) => Task.FromResult(relay.Identity.Resume(token)))
        .On(LinkProtocol.CheckIn, (relay, body) => relay.CheckIn(body))
        .On(LinkProtocol.Admit, Relayed<AdmitRequest, AdmitAnswer>(
            (relay, request) => relay.Grains.Registrar().Admit(request.RegistrationId, request.Info), startsWork: true))
        .On(LinkProtocol.Register, Relayed<RegisterRequest, RegisterAnswer>((relay, request) => relay.Register(request)))
        .On(LinkProtocol.Attach, Relayed<AttachRequest, Receipt>(
            (relay, request) => relay.Grains.InternalSlave(request.Slave).Attach(request.Epoch, relay.Address, request.Link)))
        .On(LinkProtocol.Report, Relayed<ReportRequest, Receipt>(
            (relay, request) => relay.Grains.Slave(request.Slave).Report(request.Epoch, request.Facts)))
        .On(LinkProtocol.Unregister, Relayed<UnregisterRequest, Receipt>(
            (relay, request) => relay.Grains.Slave(request.Slave).Unregister(request.Epoch)))
        .On(LinkProtocol.ReportMachine, Relayed<MachineReportRequest, MachineWatch?>(
            (relay, request) => relay.Grains.InternalSlave(request.Slave).ReportMachine(request.Epoch, request.Report)))
        .On(LinkProtocol.ShareMemory, Relayed<MemoryRequest, ImmutableArray<TeamShare>>(
            (relay, request) => relay.Grains.InternalSlave(request.Slave).ShareMemory(request.Epoch, request.Uses)))
        .On(LinkProtocol.PullRoutes, Relayed<PullRequest, Routing.RouteUpdate?>(
            (relay, request) => relay.Grains.InternalSlave(request.Slave).PullRoutes(request.Epoch, request.Pull, relay.Address)))
        .On(LinkProtocol.AuthorizeExec, Relayed<ExecRequest, ExecRights>(
            (relay, request) => relay.Grains.InternalSlave(request.Slave).AuthorizeExec(request.Question)))
        .On(LinkProtocol.ChangeClaim, Relayed<ClaimRequest, ClaimAnswer>(
            (relay, request) => relay.Grains.InternalSlave(request.Slave).ChangeClaim(request.Epoch, request.Change, request.Claim)))
        .On(LinkProtocol.IsDriver, Relayed<DriverCheckRequest, bool>(
            (relay, request) => relay.Grains.InternalSlave(request.Slave)
                .IsDriver(request.Framework, request.Pid, request.Source, request.Key)));

    private readonly NodeRecordCache _node = new();

    public LinkAddress Address => address;

    public LinkChannel Channel => channel;

    public LinkIdentity Identity => identity;

    /// <summary>The version of the last roster that the agent was sent.</summary>
    public string? RosterVersion { get; set; }

    /// <summary>The roster's version when the agent was last asked to move. One that could not is not asked again under it.</summary>
    public string? AskedToMoveUnder { get; set; }

    private IGrainFactory Grains => services.Grains;

    /// <summary>Ends when the link has closed.</summary>
    public Task Run() => channel.Run(Routes, this);

    /// <summary>Closes the link if its login has ended. Calls in both directions ask this first.</summary>
    public LoginState EnforceLogin()
    {
        var state = identity.CheckLogin();
        if (state == LoginState.Ended)
        {
            channel.Close($"the login of {identity.Principal} has ended");
        }

        return state;
    }

    private static Func<AgentRelay, TRequest, Task<TAnswer>> Relayed<TRequest, TAnswer>(
        Func<AgentRelay, TRequest, Task<TAnswer>> call, bool startsWork = false) => async (relay, request) =>
    {
        await relay.WaitForTurn();
        new RelayedCall(relay.PrincipalFor(startsWork)).Mark();
        return await call(relay, request);
    };

    private Task WaitForTurn() => services.Turnstile.Pass();

    private string? PrincipalFor(bool startsWork)
    {
        // The principal is read first: a login that ends in between is then still noticed.
        var principal = identity.Principal;
        var state = EnforceLogin();
        if (channel.CloseReason is { } reason)
        {
            throw new LinkException($"the link is closed: {reason}");
        }

        return startsWork && state == LoginState.Replaced ? null : principal;
    }

    /// <summary>A new agent's grain starts in this silo, so its calls need no hop.</summary>
    private Task<RegisterAnswer> Register(RegisterRequest request)
    {
        var registration = request.Registration with { NeedsUpgrade = request.Protocol != ProtocolVersion.Current };
        var grain = Grains.InternalSlave(registration.Info.Id!.Value);
        return FirstCall.Marked(registration.IsFirst, grain, () => grain.Register(registration, address, request.Link));
    }

    private async Task<string> CheckIn(string body)
    {
        await WaitForTurn();
        if (services.Joins is null || PrincipalFor(startsWork: false) is not { } principal || body.Length > CheckInLengthMax)
        {
            throw new LinkException("this link takes no such check-in");
        }

        return await services.Joins.CheckIn(body, principal, identity.Address, _node);
    }
}
