using MesosOrleans.Services;
using MesosOrleans.Tasks;

namespace MesosOrleans.Bench.Simulation.Cluster;

/// <summary>The person whom <c>mesos status</c> asks which of a copy's volumes has the newest data.</summary>
internal sealed class DisputeUsers(SimulatedCluster cluster, SimulatedServices services)
{
    /// <summary>Keeps the youngest volume that still exists.</summary>
    public void TidyUp(ServicesActivation scheduler)
    {
        foreach (var service in scheduler.Machine.State.Services.Services.Values)
        {
            foreach (var number in service.Disputed)
            {
                var chosen = RivalVolumes.ClaimantsOf(service, number).Select(copy => copy.Task)
                    .MaxBy(task => (!services.Volumes.HasLostItsDisk(task), TaskIds.CreatedAt(task.InstanceId)));
                if (chosen is null) continue;

                var result = scheduler.Machine.Services.Rivals.Keep(chosen.InstanceId, null);
                cluster.Trace?.Invoke($"a user keeps the volumes of {chosen.InstanceId}: {result.Message}");
            }
        }
    }
}
