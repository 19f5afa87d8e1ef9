using MesosOrleans.Authorization;
using MesosOrleans.Protocol;
using MesosOrleans.Services;
using MesosOrleans.Services.Jobs;
using MesosOrleans.Slaves;
using MesosOrleans.Values;
using MesosOrleans.Waiting;

namespace MesosOrleans.Silo.Waiting;

/// <summary>One reading of the cluster, as the scheduler of services and jobs would be offered it.</summary>
/// <param name="supply">The reading.</param>
/// <param name="frameworkId">The scheduler's framework, whose offers count as free.</param>
/// <param name="viewer">What the explanations may name.</param>
/// <param name="now">The time against which maintenance windows are judged.</param>
internal sealed class ClusterRoom(Supply supply, string? frameworkId, ViewFilter viewer, DateTimeOffset now) : IClusterRoom
{
    private Supply _supply = supply;
    private HashSet<string>? _leaving;

    public static string IdOf(SlaveView agent) => agent.Info.Id!.Value.Value;

    /// <summary>The room as it would be once these agents are drained.</summary>
    public ClusterRoom Without(IEnumerable<string> agents)
    {
        var orders = _supply.Orders.WithCordons([.. _supply.Orders.Cordons, .. agents]);
        return new(_supply with { Orders = orders }, frameworkId, viewer, now);
    }

    public WaitExplanation Explain(ServiceStatus service) => Explain(WaitingWork.Of(service, IsLeaving));

    public WaitExplanation Explain(Job job) => Explain(WaitingWork.Of(job.Definition, job.Active));

    public string ExplainShortage(WaitingWork work)
    {
        var isAnyLeft = _supply.Agents.Any(agent => !_supply.IsDrained(agent));
        return isAnyLeft ? Explain(work).Summary : "there is no other agent";
    }

    public IEnumerable<Vacancy> FindVacancies(WaitingWork work)
    {
        var demand = DemandOf(work);
        foreach (var agent in WaitAnalysis.FindFitting(demand, _supply))
        {
            yield return new(IdOf(agent), ProfileOf(agent), WaitAnalysis.FreeFor(demand.Role, agent));
        }
    }

    public bool IsLeaving(ServiceTask copy)
    {
        _leaving ??= [.. _supply.Agents.Where(agent => _supply.IsDrained(agent) || IsInMaintenance(agent)).Select(IdOf)];
        return _leaving.Contains(copy.AgentId);
    }

    public void Take(string agentId, Resources resources)
    {
        var agents = _supply.Agents.Select(agent => IdOf(agent) == agentId ? agent with { Used = agent.Used + resources } : agent);
        _supply = _supply with { Agents = [.. agents] };
    }

    private WaitExplanation Explain(WaitingWork work) => WaitAnalysis.Explain(DemandOf(work), _supply, viewer);

    private WorkDemand DemandOf(WaitingWork work) =>
        new(work, ProfileOf) { Framework = frameworkId is null ? null : new FrameworkId(frameworkId) };

    private bool IsInMaintenance(SlaveView agent) => AgentDirectory.IsNear(_supply.WindowOf(agent), now);

    private AgentProfile ProfileOf(SlaveView agent) => new(AgentPlace.Of(agent.Info))
    {
        IsLeaving = _supply.IsDrained(agent),
        IsInMaintenance = IsInMaintenance(agent),
        IsKeptWhole = _supply.KeptWhole.Contains(IdOf(agent)),
        IsRunByMesos = agent.Info.MesosVersion is not null,
    };
}
