using System.Collections.Immutable;
using MesosOrleans.Protocol;
using MesosOrleans.Sessions;
using Orleans.Concurrency;

namespace MesosOrleans.Failover;

/// <summary>Tells the new activation of a framework which slaves it must ask for its tasks. The key is the pool.</summary>
[Alias("mesos.ICensusGrain")]
public interface ICensusGrain : IGrainWithStringKey
{
    /// <summary>Answers at once with the slaves found so far. The census advances only while frameworks read it.</summary>
    [Alias("Read")]
    Task<CensusPage> Read(FrameworkId framework, CensusCursor cursor, long membershipVersion);
}

/// <summary>A slave's part in the census.</summary>
[Alias("mesos.ISlaveCensusGrain")]
public interface ISlaveCensusGrain : IGrainWithStringKey
{
    /// <summary>Waits briefly for the agent to confirm its session, and for the <see cref="MembershipFence"/>.</summary>
    [Alias("ListFrameworks"), AlwaysInterleave]
    Task<CensusAnswer> ListFrameworks(Epoch round, long membershipVersion);
}

/// <summary>The registrar's part in a <see cref="SessionAudit"/>.</summary>
[Alias("mesos.ISlaveSessionsGrain")]
public interface ISlaveSessionsGrain : IGrainWithStringKey
{
    /// <inheritdoc cref="Registrar.SlaveAdmissions.ReadSessions"/>
    [Alias("ReadSessions")]
    Task<ImmutableArray<long>> ReadSessions(ImmutableArray<SlaveId> slaves);
}
