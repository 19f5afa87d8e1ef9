using MesosOrleans.Services;

namespace MesosOrleans.Bench.Simulation.Cluster;

/// <summary>Rule 7: copies spread over zones and then machines. The wait for offers is brief, so this holds only without faults.</summary>
internal sealed class SpreadChecks(SimulatedCluster cluster, SimulatedServices services)
{
    /// <summary>The CPUs that a machine must have to spare, because jobs are not counted.</summary>
    private const double Margin = 0.1;

    private bool _hasChecked;

    private bool IsQuiet => cluster.Scenario is { FaultPercent: 0, Maintenance: null, Services.HasHungFramework: false }
        && cluster.Scenario is { Quota: null } or { Services.HasStaticReservations: false }
        && cluster.Scenario.Steps.All(step => step.At > cluster.World.Now);

    /// <summary>Checks the turn that completes the first placement.</summary>
    public void Stored()
    {
        var all = services.Store.Records.Values.OfType<CopyRecord>();
        if (_hasChecked || all.Where(copy => copy.Task.ServiceId == ServiceUsers.Web).ToList() is not [var first, ..] copies
            || copies.Count < services.Store.Find(ServiceRecords.Service, ServiceUsers.Web)!.NumberEnd)
            return;

        _hasChecked = true;
        var machines = services.Machines.Select((machine, number) => (
            machine.Name, Zone: number % 2, Copies: copies.Count(copy => copy.Task.Host == machine.Hostname),
            Free: machine.Total.Cpus - all.Where(copy => copy.Task.Host == machine.Hostname).Sum(copy => copy.Resources.Cpus))).ToList();
        foreach (var idle in machines.Where(machine => IsQuiet && machine.Free >= first.Resources.Cpus + Margin))
        {
            if (machines.Exists(one => one.Zone == idle.Zone ? one.Copies > idle.Copies + 1 : InZone(one.Zone) > InZone(idle.Zone) + 1))
                cluster.Model.Violate("rule 7", $"{idle.Name} has room, and the copies are placed as {string.Join(' ', machines)}");
        }

        int InZone(int zone) => machines.Where(machine => machine.Zone == zone).Sum(machine => machine.Copies);
    }
}
