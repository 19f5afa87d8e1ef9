using MesosOrleans.Values;

namespace MesosOrleans.Services;

/// <summary>What must end before one more task fits on an agent.</summary>
/// <param name="Victims">The tasks to preempt.</param>
/// <param name="Awaited">The tasks to wait for. While there are any, nothing is preempted.</param>
/// <param name="Taken">What the task then takes.</param>
internal sealed record RoomPlan(List<Occupant> Victims, List<Occupant> Awaited, Resources Taken)
{
    /// <summary>Lower is better: no victims, then those of lower priority, then fewer, then those that lose less work.</summary>
    public (int Priority, int Count, long Age) VictimCost => Victims is []
        ? (int.MinValue, 0, 0)
        : (Victims.Max(one => one.Priority), Victims.Count, -Victims.Min(one => one.StartedAt.UtcTicks));

    public DateTimeOffset? ExpectedAt => Awaited.Exists(one => one.EndsBy is null) ? null : Awaited.Max(one => one.EndsBy);
}

/// <summary>
/// Plans room on one agent for the tasks of one service or job, one task at a time. It takes victims from the lowest priority up and the
/// youngest first, until <see cref="FitRule"/> and quota agree, and then spares each that the others make unnecessary. A task on another
/// agent is taken only for a limit that is in the way.
/// </summary>
internal sealed class AgentRoom
{
    /// <summary>A plan needs some ports, and the launch chooses its own.</summary>
    private readonly Random _ports = new(0);

    private readonly WorkNeeds _needs;
    private readonly QuotaRoom _quota;
    private readonly CopyBudgets _budgets;
    private readonly List<Occupant> _candidates;
    private readonly List<Occupant> _finite;
    private List<Occupant> _leaving;
    private Resources _free;

    /// <param name="needs">Of one task on this agent.</param>
    /// <param name="free">What no task uses.</param>
    /// <param name="occupants">Those that may be victims have <see cref="Occupant.IsPreemptible"/>. Some may be elsewhere.</param>
    /// <param name="quota">Shared by all plans of a round.</param>
    /// <param name="budgets">Shared in the same way.</param>
    public AgentRoom(WorkNeeds needs, Resources free, List<Occupant> occupants, QuotaRoom quota, CopyBudgets budgets)
    {
        _needs = needs;
        _quota = quota;
        _budgets = budgets;
        _free = free;
        _leaving = occupants.FindAll(one => one.IsLeaving);
        var staying = occupants.FindAll(one => !one.IsLeaving);
        var preemptible = staying.Where(one => one.IsPreemptible);
        _candidates = [.. preemptible.OrderBy(one => (one.Priority, one.IsElsewhere)).ThenByDescending(one => one.StartedAt)];
        var finite = staying.Where(one => one.IsFinite);
        _finite = [.. finite.OrderBy(one => (one.IsElsewhere, one.EndsBy ?? DateTimeOffset.MaxValue, one.StartedAt))];
        IsFreeNow = Fit(free, []) is not null;
    }

    /// <summary>The first task fits although nothing ends.</summary>
    public bool IsFreeNow { get; }

    /// <summary>Room for one more task without waiting for a task to end by itself, or null.</summary>
    public RoomPlan? PlanPreemption()
    {
        List<Occupant> victims = [];
        foreach (var candidate in _candidates.Where(one => !one.IsElsewhere))
        {
            if (RoomWithout(victims) is not null) break;
            if (MayTake(candidate, victims)) victims.Add(candidate);
        }

        if (RoomWithout(victims) is not { } taken) return null;

        Spare(victims, rest => RoomWithout(rest) is not null);
        foreach (var candidate in _candidates.Except([.. victims]))
        {
            if (FitWithout(victims) is not null) break;
            if (Helps(candidate, taken, victims) && MayTake(candidate, victims)) victims.Add(candidate);
        }

        if (FitWithout(victims) is null) return null;

        Spare(victims, rest => FitWithout(rest) is not null);
        return new(victims, [], FitWithout(victims)!.Value);
    }

    /// <summary>Room for one task once the tasks that end soonest have ended, or null if that would not be enough.</summary>
    public RoomPlan? PlanWait()
    {
        List<Occupant> victims = [];
        foreach (var candidate in _candidates.Where(one => !one.IsElsewhere))
        {
            if (MayTake(candidate, victims)) victims.Add(candidate);
        }

        if (RoomWithout([.. victims.Union(_finite.Where(one => !one.IsElsewhere))]) is not { } needed) return null;

        foreach (var candidate in _candidates.Where(one => one.IsElsewhere))
        {
            if (Helps(candidate, needed, victims) && MayTake(candidate, victims)) victims.Add(candidate);
        }

        List<Occupant> awaited = [];
        foreach (var task in _finite.Except(victims))
        {
            if (FitWithout([.. victims, .. awaited]) is not null) break;
            if (Helps(task, needed, [.. victims, .. awaited])) awaited.Add(task);
        }

        if (FitWithout([.. victims, .. awaited]) is not { } taken) return null;

        Spare(awaited, rest => FitWithout([.. victims, .. rest]) is not null);
        return new([], awaited, taken);
    }

    /// <summary>Books a plan of <see cref="PlanPreemption"/>, so that the next one is for a further task.</summary>
    public void Take(RoomPlan plan)
    {
        List<Occupant> gone = [.. _leaving, .. plan.Victims];
        _quota.Plan(_needs.Task.Role, plan.Taken.Unreserved, gone);
        _budgets.Plan(plan.Victims);
        _free = FreeWithout(gone) - plan.Taken;
        _leaving = [];
        _candidates.RemoveAll(plan.Victims.Contains);
    }

    /// <summary>The last ones are the dearest, so they are spared first.</summary>
    private static void Spare(List<Occupant> chosen, Func<List<Occupant>, bool> suffice)
    {
        foreach (var one in chosen.AsEnumerable().Reverse().ToList())
        {
            if (suffice(chosen.FindAll(other => other != one))) chosen.Remove(one);
        }
    }

    private bool MayTake(Occupant candidate, List<Occupant> chosen) => !_quota.IsFreed(candidate)
        && _budgets.MayTake(candidate, chosen) && _quota.MayTake(candidate, _needs.Task.Role, chosen.Concat(_leaving));

    private bool Helps(Occupant task, Resources taken, List<Occupant> chosen) => !task.IsElsewhere
        || (!_quota.IsFreed(task) && _quota.IsRelievedBy(task, _needs.Task.Role, taken.Unreserved, chosen.Concat(_leaving)));

    private Resources FreeWithout(IEnumerable<Occupant> gone) =>
        gone.Where(one => !one.IsElsewhere).Aggregate(_free, (sum, one) => sum + one.Resources);

    private Resources? RoomWithout(List<Occupant> chosen) => Pick(FreeWithout(_leaving.Concat(chosen)));

    private Resources? FitWithout(List<Occupant> chosen)
    {
        List<Occupant> gone = [.. _leaving, .. chosen];
        return Fit(FreeWithout(gone), gone);
    }

    /// <summary>What the task would take, or null if it does not fit on the agent or in its quota.</summary>
    private Resources? Fit(Resources free, List<Occupant> gone) =>
        Pick(free) is { } taken && _quota.Allows(_needs.Task.Role, taken.Unreserved, gone) ? taken : null;

    /// <summary>What the task would take if there were no quota, or null.</summary>
    private Resources? Pick(Resources free)
    {
        var task = _needs.Task;
        var room = Room.In(free.Allocatable.AllocatableTo(task.Role), _needs);
        return FitRule.CheckRoom(task, room).Any() ? null : OfferMatcher.PickResources(task, room, HostPorts.Choose(task, room, _ports));
    }
}
