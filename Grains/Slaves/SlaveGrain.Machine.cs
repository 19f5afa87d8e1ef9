using System.Collections.Immutable;
using MesosOrleans.Links;
using MesosOrleans.Machines;
using MesosOrleans.Protocol;
using MesosOrleans.Quota;
using MesosOrleans.Routing;
using MesosOrleans.Sessions;
using MesosOrleans.Tasks;

namespace MesosOrleans.Slaves;

internal sealed partial class SlaveGrain
{
    private AgentMailbox Mailbox => field ??= new();

    Task<MachineWatch?> IInternalSlaveGrain.ReportMachine(Epoch epoch, MachineReport report)
    {
        if (_channels.Agent?.Epoch != epoch)
        {
            return Task.FromResult<MachineWatch?>(null);
        }

        var watch = Mailbox.Report(report, _time.GetUtcNow());
        if (!Mailbox.IsRepeat)
        {
            NoteChange();
        }

        if (Mailbox.HasNews)
        {
            GrainFactory.NotifyMachines();
        }

        return Task.FromResult(watch);
    }

    Task<RouteUpdate?> IInternalSlaveGrain.PullRoutes(Epoch epoch, RoutePull pull, LinkAddress link) => IsFromOwnAgent(epoch)
        ? GrainFactory.Endpoints().Pull(Machine!.Info, pull, link)
        : Task.FromResult<RouteUpdate?>(null);

    Task<ImmutableArray<TeamShare>> IInternalSlaveGrain.ShareMemory(Epoch epoch, ImmutableArray<TeamUse> uses) => IsFromOwnAgent(epoch)
        ? GrainFactory.InternalAllocator().ShareMemory(Machine!.Info.Id!.Value, uses)
        : Task.FromResult(ImmutableArray<TeamShare>.Empty);

    Task<InspectedAgent?> IInternalSlaveGrain.Inspect(MachineWatch? watch) => Show(
        Machine?.Inspect(allTasks: watch is not null) is { } agent ? Mailbox.Inspect(agent, watch, _time.GetUtcNow()) : null);

    async Task<ImmutableArray<TaskEvent>> IInternalSlaveGrain.ReadTimeline(FrameworkId framework, TaskId task) =>
        Machine is { Connected: true, IsRunByMesos: false } && Machine.Foreign?.IsIsolated(framework) != true
        && _channels.Agent is { } agent
            ? await agent.Timelines.ReadTimeline(framework, task).WaitAsync(TaskGrain.AgentTimeout, _time)
            : [];

    Task IInternalSlaveGrain.Evict(Eviction eviction)
    {
        Machine?.Work.Evict(eviction, Effects);
        CarryOut();
        return Task.CompletedTask;
    }

    // Rows carry keys, and frameworks learn the epoch from offers. So the principal counts even where agents need no login.
    // A router of another version could misread the rows, so it keeps those that it has.
    private bool IsFromOwnAgent(Epoch epoch) =>
        _channels.Agent?.Epoch == epoch && Authentication.Caller.Principal == _owner && !Machine!.NeedsUpgrade;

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
