using MesosOrleans.Protocol;

namespace MesosOrleans.Partitions;

/// <summary>The registrar leaves these decisions to the slave's grain, which alone knows whether the agent is back.</summary>
[Alias("mesos.ISlaveTimeoutGrain")]
public interface ISlaveTimeoutGrain : IGrainWithStringKey
{
    /// <returns>False if the agent has answered while it waited for the rate limit.</returns>
    [Alias("TimeOut")]
    Task<bool> TimeOut();

    [Alias("Prune")]
    Task Prune(SlaveInfo info);
}
