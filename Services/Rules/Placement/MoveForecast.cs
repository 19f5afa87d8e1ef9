using MesosOrleans.Services.Jobs;
using MesosOrleans.Values;

namespace MesosOrleans.Services;

/// <summary>An agent that fits some work, and what the work's role would be offered of it.</summary>
internal sealed record Vacancy(string AgentId, AgentProfile Agent, Resources Free);

/// <summary>How many of a service's leaving copies would find room, and why the next one would not.</summary>
internal sealed record Moves(int Placed, string? Obstacle)
{
    /// <summary>The only obstacle that is the same for all work, whatever it needs.</summary>
    public const string NoOtherAgent = "there is no other agent";
}

/// <summary>The room on the agents that a drain leaves in use.</summary>
internal interface IClusterRoom
{
    IEnumerable<Vacancy> FindVacancies(WaitingWork work);

    /// <summary>Says why there is no vacancy.</summary>
    string ExplainShortage(WaitingWork work);

    /// <summary>Whether the copy is being moved off its agent, by this drain or for another reason.</summary>
    bool IsLeaving(ServiceTask copy);

    /// <summary>The room after a task of the role has started on the agent.</summary>
    IClusterRoom Take(string agentId, string role, Resources resources);

    /// <summary>The room after a task of the role has stopped on the agent. Its amounts then leave the role's quota.</summary>
    IClusterRoom Release(string agentId, string role, Resources amounts);
}

/// <summary>Places on paper what a drain would move. Each task takes its room from those that follow it.</summary>
internal sealed class MoveForecast
{
    private readonly IClusterRoom _untouched;
    private readonly Random _random;
    private readonly List<(string AgentId, WaitingWork Work)> _placed = [];
    private IClusterRoom _cluster;

    public MoveForecast(IClusterRoom cluster, Random random)
    {
        _untouched = cluster;
        _cluster = cluster;
        _random = random;
    }

    /// <summary>Some work has lacked only the room that other work took first. In the real drain either can be the first.</summary>
    public bool IsContested { get; private set; }

    /// <summary>Moves the service's copies off these agents.</summary>
    public Moves Move(ServiceStatus service, IReadOnlySet<string> agents)
    {
        if (service.Definition is { EveryAgent: true } or { HasData: true })
        {
            return new(0, null);
        }

        var work = WaitingWork.Of(service, _cluster.IsLeaving);
        var stopsFirst = DrainPolicy.StopsFirst(service.Definition);
        var placed = 0;
        foreach (var copy in service.Tasks.Where(copy => agents.Contains(copy.AgentId)))
        {
            if (Replace(work, copy.AgentId, stopsFirst) is { } obstacle)
            {
                return new(placed, obstacle);
            }

            placed++;
        }

        return new(placed, null);
    }

    /// <summary>Says what follows the kill of each run on these agents, by the run's task ID.</summary>
    public Dictionary<string, string> Move(Job job, IReadOnlySet<string> agents)
    {
        var isEvicted = job.Active.Where(run => run.HasTask).ToLookup(run => agents.Contains(run.AgentId!));
        var work = WaitingWork.Of(job.Definition, isEvicted[false], job.Home);
        Dictionary<string, string> sequels = [];
        foreach (var run in isEvicted[true])
        {
            sequels[run.TaskId!] = Restart(job.Definition, run, work);
        }

        return sequels;
    }

    private static Vacancy? ChooseBest(IEnumerable<Vacancy> vacancies, WorkNeeds needs) => vacancies.MinBy(vacancy =>
    {
        var inZone = needs.Peers.CountAlike(vacancy.Agent.Place, "@zone");
        var onHost = needs.Peers.CountAlike(vacancy.Agent.Place, "hostname");
        return GpuPacking.RankOf(needs.Task, vacancy.Free, vacancy.Agent.IsKeptWhole, (inZone, onHost, onHost));
    });

    private string Restart(JobDefinition job, JobRun run, WaitingWork work)
    {
        if (run.State == JobRunState.Stopping || !RunRules.RestartsAfterDrain(job, run))
        {
            Stop(work, run.AgentId!);
            return "is not retried";
        }

        var obstacle = Replace(work, run.AgentId!, stopsFirst: true);
        return obstacle is null ? "starts again on another agent" : $"its retry waits, because {obstacle}";
    }

    /// <summary>Returns why the successor of a task on this agent would find no room, or null.</summary>
    private string? Replace(WaitingWork work, string agentId, bool stopsFirst)
    {
        if (stopsFirst)
        {
            Stop(work, agentId);
            return Start(work);
        }

        if (Start(work) is { } obstacle)
        {
            return obstacle;
        }

        Stop(work, agentId);
        return null;
    }

    private void Stop(WaitingWork work, string agentId)
    {
        var task = work.Fresh.Task;
        _cluster = _cluster.Release(agentId, task.Role, TaskAmounts.Of(task, []));
    }

    private string? Start(WaitingWork work)
    {
        var needs = work.Fresh;
        if (ChooseBest(_cluster.FindVacancies(work), needs) is not { } best)
        {
            IsContested |= HasLostToOtherWork(work);
            return _cluster.ExplainShortage(work);
        }

        var room = Room.In(best.Free, needs);
        var ports = HostPorts.Choose(needs.Task, room, _random);
        _cluster = _cluster.Take(best.AgentId, needs.Task.Role, OfferMatcher.PickResources(needs.Task, room, ports));
        _placed.Add((best.AgentId, work));
        needs.Peers.Add(best.Agent.Place);
        return null;
    }

    private bool HasLostToOtherWork(WaitingWork work)
    {
        var takenByOthers = _placed.Where(one => one.Work != work).Select(one => one.AgentId).ToHashSet();
        return takenByOthers.Count > 0 && _untouched.FindVacancies(work).Any(vacancy => takenByOthers.Contains(vacancy.AgentId));
    }
}
