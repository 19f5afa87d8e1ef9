using MesosOrleans.Protocol;
using MesosOrleans.Services.Jobs;

namespace MesosOrleans.Services;

/// <summary>Shows the queue the services and jobs as one kind of work, and carries out its preemptions.</summary>
internal sealed class QueueContext(ServiceTable table, AgentDirectory agents, CopyRules copies, JobBook jobs, IServiceAccess access)
{
    public required QueueGrants Grants { get; init; }

    public required Func<string?> FrameworkId { get; init; }

    public required Func<string, bool> IsKeptWhole { get; init; }

    /// <summary>Whether a task helps with a volume operation.</summary>
    public required Func<TaskId, bool> IsHelper { get; init; }

    public AgentDirectory Agents => agents;

    public bool HasWaiting => table.Waiting.Count > 0 || jobs.Matcher.HasLaunchable;

    /// <summary>The lowest priority of any preemptible definition. Null if there is none.</summary>
    public int? LowestPreemptible => new[] { table.Preemptible.Min(one => (int?)one.Definition.Priority), jobs.LowestPreemptible }.Min();

    public IEnumerable<QueuedWork> Waiting =>
        table.Waiting.Select(service => QueuedWork.Of(service, agents, table.Now)).OfType<QueuedWork>()
            .Concat(jobs.Matcher.Queued(table.Now));

    /// <summary>The work with this key, if it waits.</summary>
    public QueuedWork? Find(string key) => table.Services.TryGetValue(key, out var service)
        ? QueuedWork.Of(service, agents, table.Now)
        : jobs.Matcher.FindQueued(Holding.JobOfKey(key), table.Now);

    /// <summary>The scheduler's tasks, by agent ID.</summary>
    public ILookup<string, Occupant> OccupantsOf(Func<string, bool> isWanted)
    {
        var ofServices = table.Copies.Values.Where(copy => !copy.HasEnded && isWanted(copy.Task.AgentId))
            .Select(copy => (Agent: copy.Task.AgentId, Occupant: Occupant.Of(copy)));
        var ofJobs = jobs.Attempts.Where(one => isWanted(one.Run.AgentId!))
            .Select(one => (Agent: one.Run.AgentId!, Occupant: Occupant.Of(one.Definition, one.Run)));
        return ofServices.Concat(ofJobs).ToLookup(one => one.Agent, one => one.Occupant);
    }

    public bool Knows(TaskId task) => table.FindTask(task.Value) is { HasEnded: false } || jobs.Knows(task.Value) || IsHelper(task);

    /// <summary>The one place that decides who may be whose victim. Budgets and quota then limit how many.</summary>
    public bool MayPreempt(QueuedWork work, Occupant occupant)
    {
        if (!work.MayPreempt || !occupant.IsPreemptible || occupant.Priority >= work.Rank.Priority) return false;

        // Invariant 12: without an operator's grant, nobody gains a way to stop work that they could not stop anyway.
        return CouldStop(work.Work, occupant.Work!) || Grants.PreemptsOtherTeams(work.Work.Task.Role);
    }

    public void Preempt(Occupant victim, QueuedWork work)
    {
        var reason = ReasonOf(victim, work);
        if (victim.Copy is not { } copy)
        {
            jobs.Preempt(victim.TaskId, reason, table.Turn);
            return;
        }

        copy.StopReason = $"by the scheduler: {reason}";
        copies.Stop(copy);
    }

    /// <summary>A copy's record does not have the reason, so a new scheduler takes it from the hold.</summary>
    public void ExplainStop(string taskId, QueuedWork work)
    {
        if (table.FindTask(taskId) is { Record.IsStopping: true, StopReason: null } copy)
        {
            copy.StopReason = $"by the scheduler: {ReasonOf(Occupant.Of(copy), work)}";
        }
    }

    public bool Shows(string? principal, QueuedWork work) => access.Shows(principal, work.Work.Task);

    /// <summary>An operator who pauses or scales a team's work becomes its author, but must lend the team no rights.</summary>
    private bool CouldStop(Work work, Work victim)
    {
        if (!access.Owns(work.Principal, victim.Task)) return false;

        var isOperator = access.Owns(work.Principal, null);
        return !isOperator || access.Owns(null, victim.Task) || (work.HasSameRole(victim) && work.HasSameUser(victim, access.DefaultUser));
    }

    private string ReasonOf(Occupant victim, QueuedWork work)
    {
        var kind = work.Rank.IsJob ? "job" : "service";
        var name = Shows(victim.Work!.Principal, work) ? $"{kind} {work.Name}" : "another team's work";
        return $"Preempted for {name}, which has priority {work.Rank.Priority}";
    }
}
