using MesosOrleans.Protocol;
using MesosOrleans.Services.Jobs;

namespace MesosOrleans.Services;

/// <summary>Shows the queue the tasks of all workloads as one kind of occupant, and carries out its preemptions.</summary>
internal sealed class QueueContext(SchedulerState state, DemandTable demands, JobBook jobs, VolumeBook volumes, FrameworkSession session)
{
    private readonly ServiceTable _table = state.Services;
    private readonly IServiceAccess _access = state.Access;

    public string? FrameworkId => session.FrameworkId;

    public AgentDirectory Agents => state.Agents;

    /// <summary>The lowest priority of any preemptible definition. Null if there is none.</summary>
    public int? LowestPreemptible => new[] { _table.LowestPreemptible, state.Jobs.LowestPreemptible }.Min();

    public bool IsSubscribed(string role) => session.IsSubscribed(role);

    /// <summary>The work with this key, if it waits.</summary>
    public QueuedWork? Find(string key) => demands.Find(key);

    /// <summary>The scheduler's tasks, by agent ID.</summary>
    public ILookup<string, Occupant> OccupantsOf(Func<string, bool> isWanted)
    {
        var ofServices = _table.Copies.Values.Where(copy => !copy.HasEnded && isWanted(copy.Task.AgentId))
            .Select(copy => (Agent: copy.Task.AgentId, Occupant: Occupant.Of(copy)));
        var ofJobs = jobs.Attempts.Where(one => isWanted(one.Run.AgentId!))
            .Select(one => (Agent: one.Run.AgentId!, Occupant: Occupant.Of(one.Definition, one.Run)));
        return ofServices.Concat(ofJobs).ToLookup(one => one.Agent, one => one.Occupant);
    }

    public bool Knows(TaskId task) => _table.FindTask(task.Value) is { HasEnded: false } || jobs.Knows(task.Value)
        || volumes.Tasks.Any(helper => helper.Task == task);

    /// <summary>The one place that decides who may be whose victim. Budgets and quota then limit how many.</summary>
    public bool MayPreempt(QueuedWork work, Occupant occupant) =>
        _table.Now >= work.PreemptsFrom && GivesWay(occupant, work) && !NeedsGrant(work, occupant);

    /// <summary>Invariant 12: without an operator's grant, nobody gains a way to stop work that they could not stop anyway.</summary>
    public bool NeedsGrant(QueuedWork work, Occupant occupant) =>
        GivesWay(occupant, work) && !CouldStop(work.Work, occupant.Work!) && !state.Grants.PreemptsOtherTeams(work.Work.Task.Role);

    public void Preempt(Occupant victim, QueuedWork work)
    {
        var reason = ReasonOf(victim, work);
        if (victim.Copy is not { } copy)
        {
            jobs.Preempt(victim.TaskId, reason, _table.Turn);
            return;
        }

        copy.StopReason = $"by the scheduler: {reason}";
        state.Copies.Stop(copy);
    }

    /// <summary>A copy's record does not have the reason, so a new scheduler takes it from the hold.</summary>
    public void ExplainStop(string taskId, QueuedWork work)
    {
        if (_table.FindTask(taskId) is { Record.IsStopping: true, StopReason: null } copy)
        {
            copy.StopReason = $"by the scheduler: {ReasonOf(Occupant.Of(copy), work)}";
        }
    }

    public bool Shows(string? principal, QueuedWork work) => _access.Shows(principal, work.Work.Task);

    private static bool GivesWay(Occupant occupant, QueuedWork work) => occupant.IsPreemptible && occupant.Priority < work.Priority;

    /// <summary>An operator who pauses or scales a team's work becomes its author, but must lend the team no rights.</summary>
    private bool CouldStop(Work work, Work victim)
    {
        if (!_access.Owns(work.Principal, victim.Task)) return false;

        var isOperator = _access.Owns(work.Principal, null);
        return !isOperator || _access.Owns(null, victim.Task)
            || (work.HasSameRole(victim) && work.HasSameUser(victim, _access.DefaultUser));
    }

    private string ReasonOf(Occupant victim, QueuedWork work)
    {
        var kind = work.IsJob ? "job" : "service";
        var name = Shows(victim.Work!.Principal, work) ? $"{kind} {work.Name}" : "another team's work";
        return $"Preempted for {name}, which has priority {work.Priority}";
    }
}
