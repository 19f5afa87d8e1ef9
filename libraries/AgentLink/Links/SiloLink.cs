using System.Collections.Immutable;
using MesosOrleans.Authentication;
using MesosOrleans.Exec;
using MesosOrleans.ExternalVolumes;
using MesosOrleans.Machines;
using MesosOrleans.Protocol;
using MesosOrleans.Quota;
using MesosOrleans.Registrar;
using MesosOrleans.Routing;
using MesosOrleans.Sessions;
using MesosOrleans.Slaves;
using MesosOrleans.Tasks;

namespace MesosOrleans.Links;

/// <summary>The parts of an agent that take the masters' calls. All of its links share them.</summary>
internal sealed class AgentReceivers
{
    public IAgentObserver? Session { get; set; }

    public IRouteObserver? Routes { get; set; }
}

/// <summary>The agent's end of one link. It calls <paramref name="changed"/> whenever its silo has said something about the link.</summary>
internal sealed class SiloLink(Uri address, LinkChannel channel, AgentReceivers receivers, Action changed) : IMasterCalls
{
    private static readonly LinkRoutes<SiloLink> Routes = new LinkRoutes<SiloLink>()
        .On(LinkProtocol.Roster, (link, roster) => link.HearRoster(roster))
        .On(LinkProtocol.Tick, (link, tick) => link.HearTick(tick))
        .On(LinkProtocol.Move, (link, request) => link.HearMove(request))
        .On(LinkProtocol.RoutesChanged, (link, _) => link.Receivers.Routes?.Notify())
        .On(LinkProtocol.Deliver, (link, request) => link.Session.Deliver(request.Epoch, request.Commands))
        .On(LinkProtocol.Ping, (link, epoch) => link.Session.Ping(epoch))
        .On(LinkProtocol.ReadTimeline, (link, request) => link.ReadTimeline(request))
        .On(LinkProtocol.ReadAccessLog, (link, request) => link.Router.ReadAccessLog(request.Service, request.Since));

    private readonly TaskCompletionSource _welcome = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile SiloRoster? _roster;
    private MoveRequest? _move;
    private bool _isLoginOutdated;

    public Uri Address => address;

    public LinkChannel Channel => channel;

    /// <summary>Set when the agent takes the link into use. Its grain sends to the link with the highest number.</summary>
    public LinkClaim Claim { get; set; } = new(Guid.Empty, Number: 0);

    /// <summary>The newest token with which the agent can log in on another link, or null.</summary>
    public SessionToken? ResumeToken { get; set; }

    /// <summary>The newest one. It is there once <see cref="Start"/> has ended.</summary>
    public SiloRoster Roster => _roster!;

    public bool IsOpen => channel.CloseReason is null;

    /// <summary>How much longer the silo may be silent before the link counts as dead.</summary>
    public TimeSpan PatienceLeft => (Roster.TickInterval * LinkProtocol.SilentTicksMax) - channel.Socket.SinceHeard;

    public bool Works => IsOpen && PatienceLeft > TimeSpan.Zero;

    private AgentReceivers Receivers => receivers;

    private IAgentObserver Session => receivers.Session ?? throw new LinkException("the agent has no session yet");

    private IRouteObserver Router => receivers.Routes ?? throw new LinkException("the agent follows no routes yet");

    /// <summary>Begins to receive, and waits for the silo's roster.</summary>
    public async Task Start(CancellationToken cancel)
    {
        await Task.WhenAny(_welcome.Task, Receive()).WaitAsync(cancel);
        if (_roster is null)
        {
            throw new LinkException($"the link is closed: {channel.CloseReason}");
        }
    }

    /// <summary>Returns the silo's request once.</summary>
    public MoveRequest? TakeMoveRequest() => Interlocked.Exchange(ref _move, null);

    /// <summary>Returns true once for each tick which says that the silo knows a newer secret.</summary>
    public bool TakeLoginOutdated() => Interlocked.Exchange(ref _isLoginOutdated, false);

    public Task<AdmitAnswer> Admit(Guid registrationId, SlaveInfo info) => channel.Call(LinkProtocol.Admit, new(registrationId, info));

    public Task<RegisterAnswer> Register(AgentRegistration registration) =>
        channel.Call(LinkProtocol.Register, new(registration, Claim, ProtocolVersion.Current));

    public Task<Receipt> Report(SlaveId slave, Epoch epoch, Batch<AgentFact> facts) =>
        channel.Call(LinkProtocol.Report, new(slave, epoch, facts));

    /// <summary>Also moves the session to this link. An agent confirms its session after each change of the link.</summary>
    public Task<Receipt> Confirm(SlaveId slave, Epoch epoch) => channel.Call(LinkProtocol.Attach, new(slave, epoch, Claim));

    public Task<Receipt> Unregister(SlaveId slave, Epoch epoch) => channel.Call(LinkProtocol.Unregister, new(slave, epoch));

    public Task<MachineWatch?> ReportMachine(SlaveId slave, Epoch epoch, MachineReport report) =>
        channel.Call(LinkProtocol.ReportMachine, new(slave, epoch, report));

    public Task<ImmutableArray<TeamShare>> ShareMemory(SlaveId slave, Epoch epoch, ImmutableArray<TeamUse> uses) =>
        channel.Call(LinkProtocol.ShareMemory, new(slave, epoch, uses));

    public Task<RouteUpdate?> PullRoutes(SlaveId slave, Epoch epoch, RoutePull pull, IRouteObserver observer)
    {
        receivers.Routes = observer;
        return channel.Call(LinkProtocol.PullRoutes, new(slave, epoch, pull));
    }

    public Task<ExecRights> AuthorizeExec(SlaveId slave, ExecQuestion question) =>
        channel.Call(LinkProtocol.AuthorizeExec, new(slave, question));

    public Task<ClaimAnswer> ChangeClaim(SlaveId slave, Epoch epoch, ClaimChange change, CsiClaim claim) =>
        channel.Call(LinkProtocol.ChangeClaim, new(slave, epoch, change, claim));

    public Task<bool> IsDriver(SlaveId slave, FrameworkId framework, string pid, string source, string? key) =>
        channel.Call(LinkProtocol.IsDriver, new(slave, framework, pid, source, key));

    /// <summary>Receives until the link closes.</summary>
    public async Task Receive()
    {
        await channel.Run(Routes, this);
        changed();
    }

    private Task<ImmutableArray<TaskEvent>> ReadTimeline(TimelineRequest request) =>
        ((ITimelineObserver)Session).ReadTimeline(request.Framework, request.Task);

    private void HearRoster(SiloRoster roster)
    {
        _roster = roster;
        _welcome.TrySetResult();
        changed();
    }

    private void HearTick(LinkTick tick)
    {
        ResumeToken = tick.ResumeToken ?? ResumeToken;
        if (tick.IsLoginOutdated)
        {
            Volatile.Write(ref _isLoginOutdated, true);
            changed();
        }

        if (channel.Socket.SinceSent >= LinkProtocol.AgentTickInterval)
        {
            _ = channel.Notify(LinkProtocol.Tick, new LinkTick());
        }
    }

    private void HearMove(MoveRequest request)
    {
        Volatile.Write(ref _move, request);
        changed();
    }
}
