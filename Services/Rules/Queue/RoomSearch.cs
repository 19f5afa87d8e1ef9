using MesosOrleans.Allocation;
using MesosOrleans.Protocol;
using MesosOrleans.Slaves;
using MesosOrleans.Values;

namespace MesosOrleans.Services;

/// <summary>The hold that one agent should have for some work.</summary>
/// <param name="Agent">The agent.</param>
/// <param name="Tasks">For how many tasks.</param>
/// <param name="Victims">The tasks to preempt once the hold is in force.</param>
/// <param name="Wait">Set if the room depends on tasks that must end by themselves.</param>
/// <param name="IsFreeNow">Nothing needs to end, so only an offer is missing.</param>
internal sealed record HoldPlan(SlaveView Agent, int Tasks, List<Occupant> Victims, RoomPlan? Wait, bool IsFreeNow)
{
    public string AgentId => Agent.Info.Id!.Value.Value;

    /// <inheritdoc cref="AgentHold.LimitedRole"/>
    public string? LimitedRole { get; init; }
}

/// <summary>One round of planning on the agents of one survey. Each plan that it returns counts against budgets and quota.</summary>
internal sealed class RoomSearch(QueueContext context, AgentFacts facts, ILookup<string, Occupant> own, DateTimeOffset now)
{
    /// <summary>Bounds the planning for a role that has thousands of tasks.</summary>
    private const int MaxTasksElsewhere = 256;

    private readonly QuotaRoom _quota = new(facts.Usage);
    private readonly Lazy<QuotaRoom?> _limitsAlone = new(() => QuotaRoom.WithoutGuarantees(facts.Usage));
    private readonly Lazy<ILookup<string, Occupant>> _everywhere = new(() => context.OccupantsOf(_ => true));
    private readonly Dictionary<(string Work, DateTimeOffset PreemptsFrom), List<(string Agent, Occupant Task)>> _withinLimit = [];
    private readonly CopyBudgets _budgets = new(context.Agents);

    public bool HasQuota => _quota.HasQuota;

    /// <summary>Whether the task still runs, and nobody has stopped it.</summary>
    public bool IsStaying(string task, string agent)
    {
        var occupants = HasQuota ? _everywhere.Value.SelectMany(tasks => tasks) : own[agent];
        return occupants.Any(one => one.TaskId == task && !one.IsLeaving);
    }

    /// <summary>Plans for up to so many tasks, with as few and as low victims as these agents allow.</summary>
    /// <param name="work">What waits.</param>
    /// <param name="needs">Its needs. The planned tasks are added to its peers.</param>
    /// <param name="agents">Where to look.</param>
    /// <param name="tasks">The most tasks to plan for.</param>
    /// <param name="maxAgents">The most holds to return.</param>
    public List<HoldPlan> PlanReady(QueuedWork work, WaitingWork needs, IEnumerable<SlaveView> agents, int tasks, int maxAgents)
    {
        var open = agents.Where(agent => Admits(work, needs, agent.Info)).Select(agent => Open(work, needs, agent, now)).ToList();
        open.ForEach(one => one.Next = one.Room.PlanPreemption());
        List<Candidate> used = [];
        while (used.Sum(one => one.Tasks) < tasks)
        {
            var choices = used.Count < maxAgents ? open : used;
            if (choices.Where(one => one.Next is not null).MinBy(one => (one.Next!.VictimCost, one.Tasks)) is not { } best) break;

            // The plans on other agents may have used up a budget, or filled a constraint.
            var cost = best.Next!.VictimCost;
            best.Next = Admits(work, needs, best.Agent.Info) ? best.Room.PlanPreemption() : null;
            if (best.Next is not { } plan || plan.VictimCost != cost) continue;

            best.Room.Take(plan);
            best.Tasks++;
            best.Victims.AddRange(plan.Victims);
            needs.Fresh.Peers.Add(AgentPlace.Of(best.Agent.Info));
            best.Next = needs.Fresh is { BelongsToAgent: false, Volumes.IsEmpty: true } ? best.Room.PlanPreemption() : null;
            if (best.Tasks == 1) used.Add(best);
        }

        var limited = _quota.LimitOver(work.Work.Task.Role);
        return used.ConvertAll(one => new HoldPlan(one.Agent, one.Tasks, one.Victims, null, one.Room.IsFreeNow) { LimitedRole = limited });
    }

    /// <summary>Whether <see cref="PlanReady"/> would find room on the agent. It books nothing.</summary>
    public bool IsReady(QueuedWork work, WaitingWork needs, SlaveView agent) =>
        Admits(work, needs, agent.Info) && Open(work, needs, agent, now).Room.PlanPreemption() is not null;

    /// <summary>Whether the work would find room on the agent if no role had a guarantee. It books nothing.</summary>
    public bool IsReadyWithoutGuarantees(QueuedWork work, WaitingWork needs, SlaveView agent) => _limitsAlone.Value is { } limits
        && Admits(work, needs, agent.Info) && Open(work, needs, agent, now, limits).Room.PlanPreemption() is not null;

    /// <summary>Chooses the agent on which one task will fit soonest without further victims, if there is one.</summary>
    public HoldPlan? PlanWait(QueuedWork work, WaitingWork needs, IEnumerable<SlaveView> agents, DateTimeOffset waitingSince)
    {
        List<HoldPlan> plans = [];
        foreach (var agent in agents.Where(agent => Admits(work, needs, agent.Info)))
        {
            if (Open(work, needs, agent, waitingSince).Room.PlanWait() is { } wait) plans.Add(new(agent, 1, [], wait, IsFreeNow: false));
        }

        if (plans.MinBy(plan => (plan.Wait!.ExpectedAt ?? DateTimeOffset.MaxValue, plan.Wait.Awaited.Count)) is not { } best) return null;

        // A wait can be long, so it stops other work only within a limit that is in the way.
        return best with { LimitedRole = _quota.LimitInTheWay(work.Work.Task.Role, best.Wait!.Taken.Unreserved) };
    }

    /// <summary>Whether the work could run on the agent if that were empty.</summary>
    public bool Admits(QueuedWork work, WaitingWork needs, SlaveInfo agent)
    {
        var id = agent.Id!.Value.Value;
        var task = work.Work.Task;
        var isClosed = !agent.Checkpoint || facts.Deactivated.Contains(id) || facts.Sick.Contains(agent.Hostname.ToLowerInvariant());
        if (isClosed || work.Agents?.Contains(id) == false || FitRule.CheckAmounts(task, agent.Resources).Any()) return false;

        var profile = new AgentProfile(AgentPlace.Among(context.Agents.Owners, agent))
        {
            IsLeaving = context.Agents.IsDrained(id, agent.Hostname),
            IsInMaintenance = context.Agents.IsScheduled(id),
            IsKeptWhole = context.Agents.IsKeptWhole(id),
            IsRunByMesos = agent.MesosVersion is not null,
        };
        var availability = FitRule.CheckAvailability(needs.NeedsOn(id, isConnected: true), profile, agent.Resources);
        return !needs.CheckAgent(id, profile).Any() && !availability.Any();
    }

    /// <summary>What the scheduler knows without asking the agent. Other frameworks' tasks can only make the plan worse.</summary>
    public AgentRoom Guess(QueuedWork work, WaitingWork needs, SlaveInfo agent)
    {
        var id = agent.Id!.Value.Value;
        var occupants = own[id].Select(one => AsSeenBy(work, one) with { Resources = one.Resources.Flatten() }).ToList();
        var free = occupants.Aggregate(agent.Resources.Flatten(), (rest, one) => rest - one.Resources);
        var plain = needs.NeedsOn(id, isConnected: false) with { Task = work.Work.Task with { AcceptedResourceRoles = [] }, Volumes = [] };
        return new(plain, free, occupants, new(null), _budgets);
    }

    /// <summary>Another framework could still launch on an offer that it got before the hold, and make the victims useless.</summary>
    public bool IsOfferedToOthers(SlaveView agent, AgentHold hold)
    {
        var foreign = agent.OfferedShares.Where(offer => offer.Holder.FrameworkId.Value != context.FrameworkId)
            .Aggregate(Resources.Empty, (sum, offer) => sum + offer.Resources.Unreserved);
        var free = (agent.Total - agent.Used.NonShared).Allocatable.Unreserved;
        return !(free - foreign).Contains(hold.Total.Intersect(free));
    }

    private Occupant AsSeenBy(QueuedWork work, Occupant occupant) => occupant with
    {
        IsPreemptible = context.MayPreempt(work, occupant),
        NeedsGrant = context.NeedsGrant(work, occupant),

        // Work that waits only for its own tasks does not starve.
        IsFinite = occupant.IsFinite && occupant.Key != work.Key,
    };

    /// <summary>The view is older than the scheduler's own state, so the two are merged.</summary>
    private Candidate Open(QueuedWork work, WaitingWork needs, SlaveView agent, DateTimeOffset waitingSince, QuotaRoom? quota = null)
    {
        var id = agent.Info.Id!.Value.Value;
        var isOwn = agent.Tasks.ToLookup(task => task.FrameworkId.Value == context.FrameworkId);
        var seen = isOwn[true].DistinctBy(task => task.TaskId).ToDictionary(task => task.TaskId.Value);
        var free = agent.Total - agent.Used.NonShared;
        var unseen = own[id].Where(one => !seen.ContainsKey(one.TaskId)).ToList();
        var arriving = unseen.Aggregate(Resources.Empty, (sum, one) => sum + one.Resources.NonShared);

        // Tasks that do not fit cannot all be on their way. Some are lost, and nothing may be killed for the room that they seem to take.
        var mayAllArrive = free.Contains(arriving);
        free -= arriving;
        var occupants = unseen.ConvertAll(one => mayAllArrive ? AsSeenBy(work, one) : one with { IsLeaving = true });
        var running = own[id].Where(one => seen.TryGetValue(one.TaskId, out var task) && !task.State.IsTerminal());
        occupants.AddRange(running.Select(one => AsSeenBy(work, one)));

        var ended = seen.Values.Where(task => !task.State.IsTerminal() && !context.Knows(task.TaskId));
        occupants.AddRange(ended.Select(task => new Occupant(task.TaskId.Value, task.Resources, now) { IsLeaving = true }));

        // Nothing says whether another framework's task will end. One that has overtaken the work shows that the room does change hands.
        var foreign = isOwn[false].Where(task => !task.State.IsTerminal()).Select(ForeignOccupant);
        occupants.AddRange(foreign.Where(one => one.StartedAt > waitingSince));
        occupants.AddRange(WithinLimitOf(work).Where(one => one.Agent != id).Select(one => one.Task));
        return new(agent, new(needs.NeedsOn(id, isConnected: true), free, occupants, quota ?? _quota, _budgets));
    }

    /// <summary>The tasks on any agent whose end can make room in a limit of the work's role, the cheapest first.</summary>
    private List<(string Agent, Occupant Task)> WithinLimitOf(QueuedWork work)
    {
        if (_quota.LimitOver(work.Work.Task.Role) is not { } limited) return [];
        if (_withinLimit.TryGetValue((work.Key, work.PreemptsFrom), out var known)) return known;

        // A task on an agent that is gone frees nothing.
        var tasks =
            from agent in _everywhere.Value
            where !context.Agents.IsGone(agent.Key)
            from one in agent
            where QuotaRoom.IsWithin(one.Work!.Task.Role, limited)
            let task = AsSeenBy(work, one) with { IsElsewhere = true }
            where task.IsLeaving || task.IsPreemptible || task.IsFinite
            orderby !task.IsLeaving, !task.IsPreemptible, task.Priority, task.StartedAt descending
            select (agent.Key, task);
        return _withinLimit[(work.Key, work.PreemptsFrom)] = [.. tasks.Take(MaxTasksElsewhere)];
    }

    private Occupant ForeignOccupant(TaskSummary task)
    {
        var startedAt = task.Statuses is [{ Timestamp: > 0 and < uint.MaxValue } first, ..]
            ? DateTimeOffset.UnixEpoch.AddSeconds(first.Timestamp)
            : now;
        return new(task.TaskId.Value, task.Resources, startedAt) { IsFinite = true };
    }

    private sealed class Candidate(SlaveView agent, AgentRoom room)
    {
        public SlaveView Agent => agent;

        public AgentRoom Room => room;

        public RoomPlan? Next { get; set; }

        public int Tasks { get; set; }

        public List<Occupant> Victims { get; } = [];
    }
}
