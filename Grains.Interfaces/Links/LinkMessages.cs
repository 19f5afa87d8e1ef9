using System.Collections.Immutable;
using MesosOrleans.Authentication;
using MesosOrleans.Exec;
using MesosOrleans.ExternalVolumes;
using MesosOrleans.Machines;
using MesosOrleans.Protocol;
using MesosOrleans.Quota;
using MesosOrleans.Routing;
using MesosOrleans.Sessions;
using MesosOrleans.Slaves;

namespace MesosOrleans.Links;

/// <summary>The cluster as a silo sees it. A silo sends it first on each link, and again when silos come or go.</summary>
/// <param name="ClusterId">An agent stays with the first cluster that it has reached.</param>
/// <param name="Masters"><c>IP:PORT</c> of the HTTP of each silo, the sender's first.</param>
/// <param name="Version">The same at all silos that see the same silos.</param>
/// <param name="TickInterval">The silo sends something at least this often.</param>
[GenerateSerializer, Immutable, Alias("mesos.SiloRoster")]
internal sealed record SiloRoster(
    [property: Id(0)] string ClusterId,
    [property: Id(1)] string[] Masters,
    [property: Id(2)] string Version,
    [property: Id(3)] TimeSpan TickInterval);

/// <summary>A sign of life.</summary>
/// <param name="IsLoginOutdated">The silo knows a newer secret of the link's principal than the one that was shown.</param>
/// <param name="ResumeToken">If not null, the agent keeps it in place of the one from its login.</param>
[GenerateSerializer, Immutable, Alias("mesos.LinkTick")]
internal sealed record LinkTick([property: Id(0)] bool IsLoginOutdated = false, [property: Id(1)] SessionToken? ResumeToken = null);

/// <summary>Asks the agent to move to this silo, or to any other if none is named. An agent that cannot move stays.</summary>
[GenerateSerializer, Immutable, Alias("mesos.MoveRequest")]
internal sealed record MoveRequest([property: Id(0)] string? Master);

[GenerateSerializer, Immutable, Alias("mesos.LinkFailure")]
internal sealed record LinkFailure([property: Id(0)] LinkFailureKind Kind, [property: Id(1)] string Message);

internal enum LinkFailureKind
{
    Other,
    NotAuthenticated,
    NotAuthorized,
}

[GenerateSerializer, Immutable, Alias("mesos.SecretLogin")]
internal sealed record SecretLogin([property: Id(0)] string Principal, [property: Id(1)] string Secret)
{
    /// <summary>The principal alone.</summary>
    public override string ToString() => Principal;
}

/// <summary>One message of a SASL exchange. The first one names the mechanism.</summary>
[GenerateSerializer, Immutable, Alias("mesos.SaslLogin")]
internal sealed record SaslLogin([property: Id(0)] string? Mechanism, [property: Id(1)] ImmutableArray<byte> Data);

[GenerateSerializer, Immutable, Alias("mesos.AdmitRequest")]
internal sealed record AdmitRequest([property: Id(0)] Guid RegistrationId, [property: Id(1)] SlaveInfo Info);

/// <summary>How an agent names one of its links.</summary>
/// <param name="Key">A secret of the agent's process. Only a link with the key of the registration can take the session over.</param>
/// <param name="Number">Rises with each link that the agent takes into use.</param>
[GenerateSerializer, Immutable, Alias("mesos.LinkClaim")]
internal sealed record LinkClaim([property: Id(0)] Guid Key, [property: Id(1)] long Number);

/// <summary><c>Protocol</c> is the agent's <see cref="ProtocolVersion"/>. An agent of 0.3.0 sends none.</summary>
[GenerateSerializer, Immutable, Alias("mesos.RegisterRequest")]
internal sealed record RegisterRequest(
    [property: Id(0)] AgentRegistration Registration, [property: Id(1)] LinkClaim Link, [property: Id(2)] string? Protocol);

[GenerateSerializer, Immutable, Alias("mesos.AttachRequest")]
internal sealed record AttachRequest([property: Id(0)] SlaveId Slave, [property: Id(1)] Epoch Epoch, [property: Id(2)] LinkClaim Link);

[GenerateSerializer, Immutable, Alias("mesos.ReportRequest")]
internal sealed record ReportRequest(
    [property: Id(0)] SlaveId Slave, [property: Id(1)] Epoch Epoch, [property: Id(2)] Batch<AgentFact> Facts);

[GenerateSerializer, Immutable, Alias("mesos.UnregisterRequest")]
internal sealed record UnregisterRequest([property: Id(0)] SlaveId Slave, [property: Id(1)] Epoch Epoch);

[GenerateSerializer, Immutable, Alias("mesos.MachineReportRequest")]
internal sealed record MachineReportRequest(
    [property: Id(0)] SlaveId Slave, [property: Id(1)] Epoch Epoch, [property: Id(2)] MachineReport Report);

[GenerateSerializer, Immutable, Alias("mesos.MemoryRequest")]
internal sealed record MemoryRequest(
    [property: Id(0)] SlaveId Slave, [property: Id(1)] Epoch Epoch, [property: Id(2)] ImmutableArray<TeamUse> Uses);

[GenerateSerializer, Immutable, Alias("mesos.PullRequest")]
internal sealed record PullRequest([property: Id(0)] SlaveId Slave, [property: Id(1)] Epoch Epoch, [property: Id(2)] RoutePull Pull);

[GenerateSerializer, Immutable, Alias("mesos.ExecRequest")]
internal sealed record ExecRequest([property: Id(0)] SlaveId Slave, [property: Id(1)] ExecQuestion Question);

[GenerateSerializer, Immutable, Alias("mesos.ClaimRequest")]
internal sealed record ClaimRequest(
    [property: Id(0)] SlaveId Slave, [property: Id(1)] Epoch Epoch, [property: Id(2)] ClaimChange Change,
    [property: Id(3)] CsiClaim Claim);

[GenerateSerializer, Immutable, Alias("mesos.DriverCheckRequest")]
internal sealed record DriverCheckRequest(
    [property: Id(0)] SlaveId Slave, [property: Id(1)] FrameworkId Framework, [property: Id(2)] string Pid,
    [property: Id(3)] string Source, [property: Id(4)] string? Key);

[GenerateSerializer, Immutable, Alias("mesos.DeliverRequest")]
internal sealed record DeliverRequest([property: Id(0)] Epoch Epoch, [property: Id(1)] Batch<AgentCommand> Commands);

[GenerateSerializer, Immutable, Alias("mesos.TimelineRequest")]
internal sealed record TimelineRequest([property: Id(0)] FrameworkId Framework, [property: Id(1)] TaskId Task);

[GenerateSerializer, Immutable, Alias("mesos.AccessLogRequest")]
internal sealed record AccessLogRequest([property: Id(0)] string Service, [property: Id(1)] DateTimeOffset Since);
