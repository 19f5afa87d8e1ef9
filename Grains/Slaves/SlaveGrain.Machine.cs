using MesosOrleans.Machines;
using MesosOrleans.Sessions;

namespace MesosOrleans.Slaves;

public sealed partial class SlaveGrain : IMachineAgentGrain
{
    private AgentMailbox Mailbox => field ??= new();

    Task<MachineWatch?> IMachineAgentGrain.ReportMachine(Epoch epoch, MachineReport report)
    {
        if (_channels.Agent?.Epoch != epoch)
        {
            return Task.FromResult<MachineWatch?>(null);
        }

        var watch = Mailbox.Report(report, _time.GetUtcNow());
        if (Mailbox.HasNews)
        {
            GrainFactory.NotifyMachines();
        }

        return Task.FromResult(watch);
    }

    Task<InspectedAgent?> IMachineAgentGrain.Inspect(MachineWatch? watch) => Task.FromResult(
        Machine?.Inspect(allTasks: watch is not null) is { } agent ? Mailbox.Inspect(agent, watch, _time.GetUtcNow()) : null);

    Task IMachineAgentGrain.Evict(Eviction eviction)
    {
        Machine?.Work.Evict(eviction, Effects);
        CarryOut();
        return Task.CompletedTask;
    }

    private void ReportFailures()
    {
        if (Machine!.Work.Outcomes is { HasNewFailure: true } outcomes)
        {
            outcomes.Stamp(_time.GetUtcNow());
            if (outcomes.IsSuspicious)
            {
                GrainFactory.NotifyMachines();
            }
        }
    }
}
