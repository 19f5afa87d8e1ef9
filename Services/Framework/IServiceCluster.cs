using MesosOrleans.Protocol;
using MesosOrleans.Scheduling;

namespace MesosOrleans.Services;

/// <summary>How the scheduler reaches the masters.</summary>
internal interface IServiceCluster
{
    SchedulerSettings Settings { get; }

    Task<FrameworkId> NewFrameworkId();

    Task<MesosScheduler> Subscribe(FrameworkInfo framework, SchedulerOptions options);

    Task<AgentFacts> ReadAgents(AgentQuery query);
}
