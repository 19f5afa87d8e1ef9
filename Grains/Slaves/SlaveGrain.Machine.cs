using System.Collections.Immutable;
using MesosOrleans.Links;
using MesosOrleans.Machines;
using MesosOrleans.Protocol;
using MesosOrleans.Routing;
using MesosOrleans.Sessions;
using MesosOrleans.Tasks;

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

    Task<RouteUpdate?> IMachineAgentGrain.PullRoutes(Epoch epoch, RoutePull pull, IRouteObserver observer) =>
        MayPullRoutes(epoch) ? GrainFactory.Endpoints().Pull(Machine!.Info, pull, observer) : Task.FromResult<RouteUpdate?>(null);

    Task<RouteUpdate?> ILinkedSlaveGrain.PullRoutes(Epoch epoch, RoutePull pull, LinkAddress link) => MayPullRoutes(epoch)
        ? GrainFactory.Endpoints().AsReference<ILinkedEndpointsGrain>().Pull(Machine!.Info, pull, link)
        : Task.FromResult<RouteUpdate?>(null);

    Task<InspectedAgent?> IMachineAgentGrain.Inspect(MachineWatch? watch) => Show(
        Machine?.Inspect(allTasks: watch is not null) is { } agent ? Mailbox.Inspect(agent, watch, _time.GetUtcNow()) : null);

    async Task<ImmutableArray<TaskEvent>> IMachineAgentGrain.ReadTimeline(FrameworkId framework, TaskId task) =>
        Machine is { Connected: true, TakesSecrets: true } && Machine.Foreign?.IsIsolated(framework) != true && _channels.Agent is { } agent
            ? await agent.Timelines.ReadTimeline(framework, task).WaitAsync(TaskGrain.AgentTimeout, _time)
            : [];

    Task IMachineAgentGrain.Evict(Eviction eviction)
    {
        Machine?.Work.Evict(eviction, Effects);
        CarryOut();
        return Task.CompletedTask;
    }

    // Rows carry keys, and frameworks learn the epoch from offers. So the principal counts even where agents need no login.
    private bool MayPullRoutes(Epoch epoch) => _channels.Agent?.Epoch == epoch && Authentication.Caller.Principal == _owner;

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
