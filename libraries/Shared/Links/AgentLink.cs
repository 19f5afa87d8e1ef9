using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using MesosOrleans.Authentication;
using MesosOrleans.Connection;
using MesosOrleans.Slaves;
using Microsoft.Extensions.Logging;
using Orleans.Serialization;

namespace MesosOrleans.Links;

/// <summary>
/// Keeps one agent connected to its cluster. It holds one link, and opens the next before it gives that up. While the cluster offers no
/// links, it holds an Orleans client instead.
/// </summary>
internal sealed partial class AgentLink : IMasterTransport, IAsyncDisposable
{
    /// <summary>The old link stays open so long after a move, so that the calls on it can end.</summary>
    private static readonly TimeSpan LingerTime = TimeSpan.FromSeconds(2);

    /// <summary>How often an agent with an Orleans client asks for a link, besides whenever the silos change.</summary>
    private static readonly TimeSpan UpgradeInterval = TimeSpan.FromMinutes(1);

    /// <summary>The silos need a moment to learn which releases the others run.</summary>
    private static readonly TimeSpan UpgradeDelay = TimeSpan.FromSeconds(2);

    /// <summary>How long the agent waits before it tries again to show a new certificate.</summary>
    private static readonly TimeSpan CertificateRetryInterval = TimeSpan.FromMinutes(1);

    private readonly Guid _key = Guid.NewGuid();
    private readonly MasterConnectionOptions _options;
    private readonly TimeProvider _time;
    private readonly ILogger _log;
    private readonly LinkDialer _dialer;
    private readonly GatewayConnector _gateways;
    private readonly LinkLogin _login;
    private readonly AgentReceivers _receivers = new();
    private readonly CancellationTokenSource _end = new();
    private readonly Lock _gate = new();
    private volatile TaskCompletionSource _wakeUp = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile MasterRoute _route = new(Link: null, Gateway: null);
    private volatile IMasterCalls? _calls;
    private X509Certificate2? _shownCertificate;
    private long? _certificateTriedAt;
    private string? _rosterVersion;
    private string? _problem;
    private long _linkCount;
    private long _foundAt;
    private Task _keeping = Task.CompletedTask;

    /// <summary>For a managed program, which has Orleans's whole serializer and client.</summary>
    public AgentLink(string master, MasterConnectionOptions options, TimeProvider time)
        : this(master, options, time, TravellingTypes.Serializer, ClientGateway.Connector(options))
    {
    }

    /// <exception cref="FormatException">The address is malformed.</exception>
    public AgentLink(
        string master, MasterConnectionOptions options, TimeProvider time, Serializer serializer, GatewayConnector gateways,
        SiloValidator? validate = null)
    {
        _gateways = gateways;
        _options = options;
        _time = time;
        _log = options.Logging.CreateLogger<AgentLink>();
        _dialer = new LinkDialer(master, options.Tls, serializer, _receivers, WakeUp, time) { Validate = validate };
        _login = new LinkLogin(options.CredentialSource, options.Tls is not null, time, _log);
    }

    public event Action? Changed;

    /// <summary>Raised when the silos turn the agent away. A check-in may tell it why, or bring a new certificate or secret.</summary>
    public event Action? Refused;

    public IMasterCalls Calls => _calls ?? throw new LinkException("no silo has answered yet");

    /// <summary>The link in use, which may be closed. Null before the start, and while the agent uses an Orleans client.</summary>
    public SiloLink? Link => _route.Link;

    public TimeSpan ResponseTimeout => _options.ResponseTimeout;

    public TimeSpan SinceFound => _time.GetElapsedTime(_foundAt);

    public string? Refusal => _route.Gateway is { } gateway ? gateway.Refusal : _login.Refusal;

    /// <summary>Waits until a silo takes the agent, and says so once in the log.</summary>
    /// <exception cref="NotAuthenticatedException">The masters refuse the credential.</exception>
    public async Task Start(CancellationToken cancel)
    {
        await Search(new LinkGoal("the agent has started") { IsFirst = true }, cancel);
        _keeping = Task.Run(Keep, CancellationToken.None);
    }

    public void Listen(IAgentObserver agent)
    {
        lock (_gate)
        {
            _receivers.Session = agent;
            _route.Gateway?.Listen(agent);
        }
    }

    /// <summary>A link needs no such hint: its ticks show that it works, and a silo that is cut off sends its agents away.</summary>
    public void Doubt() => _route.Gateway?.Doubt();

    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync();
        await _keeping.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Close(_route, "the agent ends");
    }

    private async Task Keep()
    {
        var stop = _end.Token;
        while (true)
        {
            try
            {
                var goal = Link is { } link ? await AwaitReasonToMove(link, stop) : await AwaitChanceToLink(stop);
                await Search(goal, stop);
            }
            catch (Exception e) when (!stop.IsCancellationRequested)
            {
                // Nothing else would ever connect this agent again.
                LogFailed(_log, e);
                await Task.Delay(Backoff.Max, _time, stop);
            }
        }
    }

    private async Task<LinkGoal> AwaitReasonToMove(SiloLink link, CancellationToken stop)
    {
        while (true)
        {
            var wakeUp = Rearm();
            FollowRoster(link);
            if (FindReasonToMove(link) is { } goal)
            {
                return goal with { Last = link.Address };
            }

            await Sleep(wakeUp, link.PatienceLeft, stop);
        }
    }

    private LinkGoal? FindReasonToMove(SiloLink link)
    {
        var silo = link.Address.Authority;
        if (!link.IsOpen)
        {
            return new($"the link to {silo} is closed: {link.Channel.CloseReason}");
        }

        if (link.PatienceLeft <= TimeSpan.Zero)
        {
            return new($"{silo} was silent") { IsObsolete = () => link.Works };
        }

        if (link.TakeMoveRequest() is { } request)
        {
            Uri[] targets = request.Master is { } named ? [_dialer.AddressOf(named)] : _dialer.Others(link.Address);
            return LinkGoal.Optional($"{silo} asked the agent to move", link, targets);
        }

        var hasJustTried = _certificateTriedAt is { } triedAt && _time.GetElapsedTime(triedAt) < CertificateRetryInterval;
        if (!hasJustTried && !Equals(_options.Tls?.Own, _shownCertificate))
        {
            _certificateTriedAt = _time.GetTimestamp();
            return LinkGoal.Optional("the agent has a new certificate", link, [link.Address]);
        }

        if (link.TakeLoginOutdated() && _login.HasNewSecret)
        {
            return LinkGoal.Optional("the agent has a new secret", link, [link.Address]);
        }

        return null;
    }

    private async Task<LinkGoal> AwaitChanceToLink(CancellationToken stop)
    {
        var gateway = _route.Gateway!;
        if (!gateway.HasEnded)
        {
            await Sleep(_wakeUp.Task, Backoff.Jitter(UpgradeInterval), stop);
        }

        await Task.Delay(Backoff.Jitter(UpgradeDelay), _time, stop);
        _ = Rearm();
        _dialer.Learn(gateway.ClusterId, gateway.Masters);
        if (gateway.HasEnded)
        {
            LogGatewayEnded(_log);
            return new("the gateway bridge has ended");
        }

        return new("all silos now offer links") { OptionalTargets = _dialer.Order(last: null) };
    }

    private Task Rearm()
    {
        _wakeUp = new(TaskCreationOptions.RunContinuationsAsynchronously);
        return _wakeUp.Task;
    }

    private void WakeUp() => _wakeUp.TrySetResult();

    private async Task Sleep(Task wakeUp, TimeSpan longest, CancellationToken stop)
    {
        var bounded = longest > TimeSpan.Zero ? longest : TimeSpan.Zero;
        await wakeUp.WaitAsync(bounded, _time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        stop.ThrowIfCancellationRequested();
    }

    private void FollowRoster(SiloLink link)
    {
        var roster = link.Roster;
        if (roster.Version == _rosterVersion)
        {
            return;
        }

        _rosterVersion = roster.Version;
        _dialer.Learn(roster.ClusterId, roster.Masters.Select(_dialer.AddressOf));
        Changed?.Invoke();
    }

    private async Task Search(LinkGoal goal, CancellationToken cancel)
    {
        var certificate = _options.Tls?.Own;
        _problem = null;
        var search = new LinkSearch(goal, _dialer, _login, _gateways, _time) { Failed = problem => Report(goal, problem) };
        if (await search.Run(cancel) is not { } route)
        {
            return;
        }

        _shownCertificate = certificate;
        _certificateTriedAt = null;
        _foundAt = search.RoundBeganAt;
        var former = _route;
        if (route.Link is { } link)
        {
            Use(link, goal);
        }
        else
        {
            Use(route.Gateway!);
        }

        _ = Retire(former, cancel);
    }

    private void Use(SiloLink link, LinkGoal goal)
    {
        _linkCount++;
        link.Claim = new(_key, _linkCount);
        lock (_gate)
        {
            _route = new(link, Gateway: null);
            _calls = link;
        }

        LogLinked(_log, link.Address.Authority, goal.Reason);

        // The session moves to this link when it is confirmed, which any new roster causes.
        _rosterVersion = null;
        FollowRoster(link);
    }

    private void Use(IGateway gateway)
    {
        lock (_gate)
        {
            if (_receivers.Session is { } session)
            {
                gateway.Listen(session);
            }

            _route = new(Link: null, gateway);
            _calls = gateway.Calls;
        }

        _ = Rearm();
        gateway.Changed += RaiseChanged;
        gateway.Changed += WakeUp;
        gateway.Lost += RaiseRefused;
        _dialer.Learn(gateway.ClusterId, gateway.Masters);
        LogGateway(_log);
        RaiseChanged();
    }

    /// <summary>An outage costs one warning for each kind of failure, however often the agent retries.</summary>
    private void Report(LinkGoal goal, Exception problem)
    {
        var isRefusal = problem is NotAuthenticatedException
            || problem.InnerException is LinkRefusedException { IsFinal: true } or { InnerException: AuthenticationException };
        var needsOperator = isRefusal || problem is GatewayUnavailableException;
        var kind = needsOperator ? problem.Message : "";
        if (kind == _problem)
        {
            return;
        }

        _problem = kind;
        if (goal.IsFirst || needsOperator)
        {
            LogWaiting(_log, problem.Message);
        }

        if (isRefusal)
        {
            RaiseRefused();
        }

        // The session finds out that the masters are away, and reports the outage.
        RaiseChanged();
    }

    private async Task Retire(MasterRoute former, CancellationToken cancel)
    {
        if (former.Gateway is { } gateway)
        {
            gateway.Changed -= RaiseChanged;
            gateway.Lost -= RaiseRefused;
        }

        await Task.Delay(LingerTime, _time, cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Close(former, "the agent has moved");
    }

    private static async Task Close(MasterRoute route, string reason)
    {
        route.Link?.Channel.Close(reason);
        if (route.Gateway is { } gateway)
        {
            await gateway.DisposeAsync();
        }
    }

    private void RaiseChanged() => Changed?.Invoke();

    private void RaiseRefused() => Refused?.Invoke();

    [LoggerMessage(7701, LogLevel.Information, "Linked to the silo at {Silo}, because {Reason}")]
    private static partial void LogLinked(ILogger log, string silo, string reason);

    [LoggerMessage(7702, LogLevel.Information,
        "Connected to the silos' gateway ports, because a silo runs an earlier release, or a proxy does not pass links")]
    private static partial void LogGateway(ILogger log);

    [LoggerMessage(7706, LogLevel.Warning, "The gateway bridge has exited or does not answer, so the agent connects again")]
    private static partial void LogGatewayEnded(ILogger log);

    [LoggerMessage(7704, LogLevel.Error, "Keeping the link has failed, trying again")]
    private static partial void LogFailed(ILogger log, Exception reason);

    [LoggerMessage(7703, LogLevel.Warning, "Waiting for a master: {Reason}")]
    private static partial void LogWaiting(ILogger log, string reason);
}
