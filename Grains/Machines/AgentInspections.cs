using System.Collections.Concurrent;
using MesosOrleans.Protocol;
using MesosOrleans.Slaves;

namespace MesosOrleans.Machines;

/// <summary>Inspects agents for the planner. It asks only those that have changed, and those that the planner is dealing with.</summary>
internal sealed class AgentInspections(IGrainFactory grains, SlaveChangeFollower changes, TimeProvider time)
{
    private readonly ConcurrentDictionary<SlaveId, Inspection> _known = new();

    /// <summary>Begins a survey.</summary>
    public Task Invalidate() => changes.Invalidate(_known);

    public async Task<InspectedAgent?> Inspect(SlaveId id, MachineWatch? watch, bool needsNewest)
    {
        if (watch is null && !needsNewest && _known.TryGetValue(id, out var known))
        {
            return Aged(known);
        }

        // The call renews a watch, and the first call without one ends it.
        _known.TryRemove(id, out _);
        var agent = await grains.Slave(id).AsReference<IMachineAgentGrain>().Inspect(watch);
        if (watch is null && agent is not null)
        {
            _known[id] = new(agent, time.GetTimestamp());
        }

        return agent;
    }

    private InspectedAgent Aged(Inspection known) => known.Agent.Report is null
        ? known.Agent
        : known.Agent with { ReportAge = known.Agent.ReportAge + time.GetElapsedTime(known.At) };

    private sealed record Inspection(InspectedAgent Agent, long At);
}
