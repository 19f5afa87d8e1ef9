using MesosOrleans.Protocol;
using MesosOrleans.Reservations;
using MesosOrleans.Sessions;
using Orleans.Concurrency;

namespace MesosOrleans.Slaves;

/// <summary>What operators do to the reservations and volumes of a slave. Only silos may call it.</summary>
[Alias("mesos.ISlaveOperationsGrain")]
public interface ISlaveOperationsGrain : IGrainWithStringKey
{
    /// <summary>Applies a valid, authorized operation. Returns null once the agent has stored it.</summary>
    [Alias("Apply"), AlwaysInterleave, ResponseTimeout(LateAnswer.Limit)]
    Task<OperationRefusal?> Apply(OfferOperation operation);
}
