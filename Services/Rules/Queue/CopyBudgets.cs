using MesosOrleans.Protocol;

namespace MesosOrleans.Services;

/// <summary>Counts how many more serving copies each service can lose. Drains use the same budget, and come first.</summary>
internal sealed class CopyBudgets(AgentDirectory agents)
{
    private readonly Dictionary<ServiceState, int> _spare = [];

    /// <summary>Whether the victim can go together with the others that are chosen but not yet planned.</summary>
    public bool MayTake(Occupant victim, IEnumerable<Occupant> chosen)
    {
        if (victim.Copy is not { } copy || !MayServe(copy)) return true;

        var siblings = chosen.Count(one => one.Copy?.Service == copy.Service && MayServe(one.Copy));
        return siblings < SpareOf(copy.Service);
    }

    public void Plan(IEnumerable<Occupant> victims)
    {
        foreach (var copy in victims.Select(victim => victim.Copy).OfType<CopyState>().Where(MayServe))
        {
            _spare[copy.Service] = SpareOf(copy.Service) - 1;
        }
    }

    /// <summary>After a failover, a copy that has not reported yet may be serving.</summary>
    private static bool MayServe(CopyState copy) => copy.IsLive && (copy.Record.HealthySince is not null || !copy.IsConfirmed);

    private int SpareOf(ServiceState service)
    {
        if (_spare.TryGetValue(service, out var known)) return known;

        var staying = service.Serving.Count(copy =>
            copy is { IsConfirmed: true, Task.State: TaskState.Running } && !agents.IsDrained(copy.Task.AgentId, copy.Task.Host));
        var budget = DrainPolicy.Budget(service.Definition, service.Wanted) ?? 0;

        // A budget of all copies asks for none to stay, however few there are.
        var spare = budget >= service.Wanted ? int.MaxValue : staying - (service.Wanted - budget);
        _spare[service] = spare;
        return spare;
    }
}
