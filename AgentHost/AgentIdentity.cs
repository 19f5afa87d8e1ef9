using System.Collections.Immutable;
using MesosOrleans.Http;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost;

/// <summary>What this agent says of itself.</summary>
/// <param name="Info">Without an ID until it is admitted.</param>
/// <param name="Pid"><c>slave(1)@ip:port</c>.</param>
/// <param name="MasterHostname">The host of <c>--master</c>.</param>
/// <param name="Flags">By name, as in <c>state.json</c>.</param>
/// <param name="LogDir">Null without log files.</param>
/// <param name="StartedAt">When the process began.</param>
/// <param name="BuiltAt">When the program was built.</param>
/// <param name="Git">What it was built from.</param>
internal sealed record AgentIdentity(
    SlaveInfo Info, string Pid, string MasterHostname, ImmutableSortedDictionary<string, string> Flags, string? LogDir, DateTimeOffset StartedAt,
    DateTimeOffset BuiltAt, GitOrigin Git)
{
    /// <summary>The <c>ip:port</c> that executors use. Behind NAT, the advertised one may not be reachable from this machine.</summary>
    public string LocalEndpoint { get; init; } = "";

    /// <summary>The resources of <see cref="Info"/> with the dynamic reservations and volumes.</summary>
    public Values.Resources Total { get; init; } = Info.Resources;
}
