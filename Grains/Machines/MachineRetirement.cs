using MesosOrleans.Protocol;
using Microsoft.Extensions.Logging;

namespace MesosOrleans.Machines;

/// <summary>The part of the machines grain that hears of agents that will not return. Silos of earlier releases lack it.</summary>
[Alias("mesos.IRetirementGrain")]
internal interface IRetirementGrain : IGrainWithStringKey
{
    [Alias("Retire")]
    Task Retire(SlaveInfo agent, string by);

    /// <summary>Drops the history of machines that have no agent left.</summary>
    [Alias("Forget")]
    Task Forget(string[] hosts);
}

/// <summary>Ends the drain of a machine whose last agent an operator has marked gone.</summary>
internal sealed partial class MachineRetirement(IGrainFactory grains, ILogger<MachineRetirement> log)
{
    /// <summary>The agent is gone already, so a failure here must not fail the operator's call.</summary>
    public async Task Announce(SlaveInfo agent, string by)
    {
        try
        {
            await grains.Machines().AsReference<IRetirementGrain>().Retire(agent, by);
        }
        catch (Exception e)
        {
            LogNotRetired(log, agent.Id!.Value, e.Message);
        }
    }

    [LoggerMessage(6103, LogLevel.Warning,
        "The machine of agent {Agent} may still count as drained; if 'mesos machines' shows it, undrain it: {Reason}")]
    private static partial void LogNotRetired(ILogger log, SlaveId agent, string reason);
}
