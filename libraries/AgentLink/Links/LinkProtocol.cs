using System.Collections.Immutable;
using MesosOrleans.Authentication;
using MesosOrleans.Exec;
using MesosOrleans.ExternalVolumes;
using MesosOrleans.Machines;
using MesosOrleans.Quota;
using MesosOrleans.Registrar;
using MesosOrleans.Routing;
using MesosOrleans.Sessions;
using MesosOrleans.Slaves;
using MesosOrleans.Tasks;

namespace MesosOrleans.Links;

/// <summary>A call on a link, with the time after which its outcome counts as unknown.</summary>
internal sealed record LinkMethod<TRequest, TAnswer>(byte Number, string Name, TimeSpan Timeout);

/// <summary>A message on a link that gets no answer.</summary>
internal sealed record LinkNotice<TMessage>(byte Number);

/// <summary>What travels between an agent and its silo. Agents and silos of other releases rely on each number and its types.</summary>
internal static class LinkProtocol
{
    public const string Path = "/master/link";

    /// <summary>A silo that knows links explains each refusal in this header.</summary>
    public const string RefusalHeader = "Mesos-Link-Refusal";

    /// <summary>An agent takes a link for dead after so many tick intervals without a byte.</summary>
    public const int SilentTicksMax = 3;

    public static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(10);

    /// <summary>An agent that has sent nothing for so long answers the next tick.</summary>
    public static readonly TimeSpan AgentTickInterval = TimeSpan.FromSeconds(30);

    /// <summary>A silo closes a link after so long without a byte.</summary>
    public static readonly TimeSpan AgentSilenceMax = AgentTickInterval * SilentTicksMax;

    /// <summary>See <see cref="LateAnswer"/>.</summary>
    private static readonly TimeSpan LateTimeout = TimeSpan.FromMinutes(2);

    // In both directions.
    public static readonly LinkNotice<LinkTick> Tick = new(1);

    // From the agent.
    public static readonly LinkMethod<SecretLogin, AuthenticationReply> ShowSecret = new(10, "the login", ResponseTimeout * 2);
    public static readonly LinkMethod<SaslLogin, AuthenticationReply> Sasl = new(11, "the login", ResponseTimeout * 2);
    public static readonly LinkMethod<AdmitRequest, AdmitAnswer> Admit = new(12, "the admission", LateTimeout);
    public static readonly LinkMethod<RegisterRequest, RegisterAnswer> Register = new(13, "the registration", LateTimeout);
    public static readonly LinkMethod<AttachRequest, Receipt> Attach = new(14, "the confirmation", LateTimeout);
    public static readonly LinkMethod<ReportRequest, Receipt> Report = new(15, "a report", ResponseTimeout);
    public static readonly LinkMethod<UnregisterRequest, Receipt> Unregister = new(16, "the request to leave", ResponseTimeout);
    public static readonly LinkMethod<MachineReportRequest, MachineWatch?> ReportMachine = new(17, "a machine report", ResponseTimeout);
    public static readonly LinkMethod<PullRequest, RouteUpdate?> PullRoutes = new(18, "a pull of routes", ResponseTimeout);
    public static readonly LinkMethod<ExecRequest, ExecRights> AuthorizeExec = new(19, "an exec check", ResponseTimeout);
    public static readonly LinkMethod<DriverCheckRequest, bool> IsDriver = new(20, "a driver check", ResponseTimeout);

    /// <summary>Request and answer are the JSON of <c>/master/join</c>.</summary>
    public static readonly LinkMethod<string, string> CheckIn = new(21, "the check-in", ResponseTimeout);

    /// <summary>Logs in with a token, for an agent whose secret is being rotated. It answers whether the token counts.</summary>
    public static readonly LinkMethod<string, bool> Resume = new(22, "the login", ResponseTimeout * 2);

    public static readonly LinkMethod<ClaimRequest, ClaimAnswer> ChangeClaim = new(23, "a volume's claim", ResponseTimeout);
    public static readonly LinkMethod<MemoryRequest, ImmutableArray<TeamShare>> ShareMemory = new(24, "a memory report", ResponseTimeout);

    // From the silo.
    public static readonly LinkNotice<SiloRoster> Roster = new(50);
    public static readonly LinkNotice<MoveRequest> Move = new(51);
    public static readonly LinkNotice<bool> RoutesChanged = new(52);
    public static readonly LinkMethod<DeliverRequest, Receipt> Deliver = new(53, "a delivery", ResponseTimeout);
    public static readonly LinkMethod<Epoch, Receipt> Ping = new(54, "a ping", LateTimeout);
    public static readonly LinkMethod<TimelineRequest, ImmutableArray<TaskEvent>> ReadTimeline = new(55, "a timeline", ResponseTimeout);
    public static readonly LinkMethod<AccessLogRequest, string[]> ReadAccessLog = new(56, "an access log", ResponseTimeout);
}
