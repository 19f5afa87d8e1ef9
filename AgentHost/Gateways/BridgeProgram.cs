using System.Text.Json;
using MesosOrleans.Authentication;
using MesosOrleans.Connection;
using MesosOrleans.Links;
using MesosOrleans.Sessions;
using MesosOrleans.Slaves;

namespace MesosOrleans.AgentHost.Gateways;

/// <summary>
/// The gateway bridge: a managed process that is a native agent's Orleans client while the cluster offers no links. It takes the calls of a
/// link from that agent alone, passes them on with the agent's login, and ends when the agent closes its socket.
/// </summary>
internal sealed class BridgeProgram(LinkChannel channel, BridgeNews news, ILoggerFactory logging)
{
    public const string Word = "gateway-bridge";

    private static readonly LinkRoutes<BridgeProgram> Routes = new LinkRoutes<BridgeProgram>()
        .On(BridgeProtocol.Connect, (bridge, settings) => bridge.Connect(settings))
        .On(BridgeProtocol.Watch, (bridge, _) => bridge.Watch())
        .On(BridgeProtocol.Doubt, (bridge, _) => bridge.Gateway.Doubt())
        .On(LinkProtocol.Admit, (bridge, call) => bridge.Masters.Admit(call.RegistrationId, call.Info))
        .On(LinkProtocol.Register, (bridge, call) => bridge.Register(call.Registration))
        .On(LinkProtocol.Attach, (bridge, call) => bridge.Confirm(call))
        .On(LinkProtocol.Report, (bridge, call) => bridge.Masters.Report(call.Slave, call.Epoch, call.Facts))
        .On(LinkProtocol.Unregister, (bridge, call) => bridge.Masters.Unregister(call.Slave, call.Epoch))
        .On(LinkProtocol.ReportMachine, (bridge, call) => bridge.Masters.ReportMachine(call.Slave, call.Epoch, call.Report))
        .On(LinkProtocol.PullRoutes, (bridge, call) => bridge.Masters.PullRoutes(call.Slave, call.Epoch, call.Pull, bridge._agent))
        .On(LinkProtocol.AuthorizeExec, (bridge, call) => bridge.Masters.AuthorizeExec(call.Slave, call.Question))
        .On(LinkProtocol.ChangeClaim, (bridge, call) => bridge.Masters.ChangeClaim(call.Slave, call.Epoch, call.Change, call.Claim))
        .On(LinkProtocol.IsDriver, (bridge, call) => bridge.Masters.IsDriver(call.Slave, call.Framework, call.Pid, call.Source));

    private readonly BridgedAgent _agent = new(channel);
    private volatile IGateway? _gateway;
    private volatile bool _hasRegistered;

    private IGateway Gateway => _gateway ?? throw new LinkException("the gateway bridge is not connected yet");

    private IMasterCalls Masters => Gateway.Calls;

    /// <summary>It blocks, because the native compiler cannot drop a branch with an <c>await</c>.</summary>
    public static int Run()
    {
        var inherited = new FileInfo($"/proc/self/fd/{BridgeProtocol.Descriptor}").LinkTarget ?? "";
        if (!inherited.StartsWith("socket:", StringComparison.Ordinal))
        {
            Console.Error.WriteLine($"mesos agent: only an agent starts '{Word}'; leave that word out");
            return 2;
        }

        using var news = new BridgeNews();
        using var logging = LoggerFactory.Create(builder => builder.AddProvider(news));
        var channel = BridgeProtocol.Open(BridgeProtocol.Descriptor, isBridge: true);
        channel.Run(Routes, new BridgeProgram(channel, news, logging)).GetAwaiter().GetResult();
        return 0;
    }

    private async Task<string> Connect(string json)
    {
        var settings = JsonSerializer.Deserialize(json, BridgeJson.Default.BridgeSettings)!;
        var log = logging.CreateLogger<CredentialsStore>();
        var options = new MasterConnectionOptions
        {
            Logging = logging,
            CurrentCredential = settings.Credential is { } path ? CredentialsStore.WatchOne(path, TimeProvider.System, log) : null,
            Tls = settings.Authority is { } authority ? TlsIdentity.Load(settings.Certificate, settings.Key, authority) : null,
        };

        var gateway = await ClientGateway.Connect(settings.Master, options, CancellationToken.None);
        gateway.Changed += news.RecordChange;
        gateway.Lost += news.RecordLoss;
        gateway.Listen(_agent);
        _gateway = gateway;
        return TakeStatus();
    }

    private async Task<string> Watch()
    {
        await news.Arrival.WaitAsync(BridgeProtocol.StatusInterval).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return TakeStatus();
    }

    private string TakeStatus() => JsonSerializer.Serialize(news.Take(Gateway), BridgeJson.Default.BridgeStatus);

    private Task<RegisterAnswer> Register(AgentRegistration registration)
    {
        _hasRegistered = true;
        return Masters.Register(registration);
    }

    /// <summary>The grain would confirm a session of an earlier bridge, and go on sending to that dead process.</summary>
    private Task<Receipt> Confirm(AttachRequest call) =>
        _hasRegistered ? Masters.Confirm(call.Slave, call.Epoch) : Task.FromResult(Receipt.UnknownSession);
}
