using MesosOrleans.Protocol;
using MesosOrleans.Scheduling;

namespace MesosOrleans.Services;

/// <summary>How the scheduler reaches the masters.</summary>
internal interface IServiceCluster
{
    string Principal { get; }

    /// <summary>One role that the masters do not know would have the whole framework refused.</summary>
    bool HasRole(string role);

    Task<FrameworkId> NewFrameworkId();

    Task<MesosScheduler> Subscribe(FrameworkInfo framework, SchedulerOptions options);

    Task<AgentFacts> ReadAgents(bool listsAll);
}
