using MesosOrleans.Services.Jobs;
using MesosOrleans.Values;

namespace MesosOrleans.Services;

/// <summary>An agent that fits some work, and what the work's role would be offered of it.</summary>
internal sealed record Vacancy(string AgentId, AgentProfile Agent, Resources Free);

/// <summary>The room on the agents that a drain leaves in use.</summary>
internal interface IClusterRoom
{
    IEnumerable<Vacancy> FindVacancies(WaitingWork work);

    /// <summary>Says why there is no vacancy.</summary>
    string ExplainShortage(WaitingWork work);

    /// <summary>Whether the copy is being moved off its agent, by this drain or for another reason.</summary>
    bool IsLeaving(ServiceTask copy);

    void Take(string agentId, Resources resources);
}

/// <summary>Places on paper what a drain would move. Each task takes its room from those that follow it.</summary>
internal sealed class MoveForecast(IClusterRoom cluster, Random random)
{
    /// <summary>Returns why a copy on one of these agents would find no room, or null.</summary>
    public string? Move(ServiceStatus service, IReadOnlySet<string> agents)
    {
        if (service.Definition is { EveryAgent: true } or { Volumes.IsEmpty: false })
        {
            return null;
        }

        var count = service.Tasks.Count(copy => agents.Contains(copy.AgentId));
        return Place(WaitingWork.Of(service, cluster.IsLeaving), count);
    }

    /// <summary>Says what follows the kill of each run on these agents, by the run's task ID.</summary>
    public Dictionary<string, string> Move(Job job, IReadOnlySet<string> agents)
    {
        var isEvicted = job.Active.Where(run => run.HasTask).ToLookup(run => agents.Contains(run.AgentId!));
        var work = WaitingWork.Of(job.Definition, isEvicted[false]);
        Dictionary<string, string> sequels = [];
        foreach (var run in isEvicted[true])
        {
            sequels[run.TaskId!] = Restart(job.Definition, run, work);
        }

        return sequels;
    }

    private string Restart(JobDefinition job, JobRun run, WaitingWork work)
    {
        if (run.State == JobRunState.Stopping || !RunRules.RestartsAfterDrain(job, run))
        {
            return "is not retried";
        }

        return Place(work, 1) is { } obstacle ? $"its retry waits, because {obstacle}" : "starts again on another agent";
    }

    private string? Place(WaitingWork work, int count)
    {
        var needs = work.Fresh;
        for (var placed = 0; placed < count; placed++)
        {
            if (ChooseBest(cluster.FindVacancies(work), needs) is not { } best)
            {
                return cluster.ExplainShortage(work);
            }

            var room = Room.In(best.Free, needs);
            var ports = HostPorts.Choose(needs.Task, room, random);
            cluster.Take(best.AgentId, OfferMatcher.PickResources(needs.Task, room, ports));
            needs.Peers.Add(best.Agent.Place);
        }

        return null;
    }

    private static Vacancy? ChooseBest(IEnumerable<Vacancy> vacancies, WorkNeeds needs) => vacancies.MinBy(vacancy =>
    {
        var inZone = needs.Peers.CountAlike(vacancy.Agent.Place, "@zone");
        var onHost = needs.Peers.CountAlike(vacancy.Agent.Place, "hostname");
        return GpuPacking.RankOf(needs.Task, vacancy.Free, vacancy.Agent.IsKeptWhole, (inZone, onHost, onHost));
    });
}
