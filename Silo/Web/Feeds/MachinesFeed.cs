using MesosOrleans.Machines;
using MesosOrleans.Maintenance;
using MesosOrleans.Pages;
using MesosOrleans.Silo.Cluster;

namespace MesosOrleans.Silo.Web.Feeds;

/// <summary>All machines and the maintenance schedule, for the machines page.</summary>
internal sealed class MachinesFeed(IGrainFactory grains, ScheduleStore schedule, TimeProvider time, ILogger<MachinesFeed> log)
    : Feed<MachinesModel>(time, log)
{
    protected override async Task<MachinesModel> Read(CancellationToken cancelled) => new(
        await grains.Machines().Read(brief: false).WaitAsync(cancelled),
        ScheduleRules.ToSchedule((await schedule.Read().WaitAsync(cancelled)).Machines.Values));
}

/// <summary>The machines that are not up, by name. Lists of agents need no more, and reading these asks no agent.</summary>
internal sealed class OutagesFeed(IGrainFactory grains, TimeProvider time, ILogger<OutagesFeed> log)
    : Feed<Dictionary<string, MachineView>>(time, log)
{
    protected override async Task<Dictionary<string, MachineView>> Read(CancellationToken cancelled) =>
        (await grains.Machines().Read(brief: true).WaitAsync(cancelled)).Machines
            .ToDictionary(machine => machine.Name, StringComparer.OrdinalIgnoreCase);
}
