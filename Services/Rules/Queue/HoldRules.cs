using MesosOrleans.Allocation;
using MesosOrleans.Slaves;
using MesosOrleans.Values;

namespace MesosOrleans.Services;

/// <summary>
/// The life of a hold. It is stored first, and a later survey must show it in force before anything is killed for it. Each survey plans it
/// again from what runs, so a victim that is not needed any more is spared, and a hold that cannot succeed ends.
/// </summary>
internal sealed class HoldRules(QueueContext context, HoldTable holds, Func<string, Waiter> waiterOf)
{
    /// <summary>Bounds the planning of one survey, and the victims of one decision.</summary>
    private const int MaxTasksPerSearch = 64;

    /// <summary>A hold that waits keeps room idle, so each principal has few of them.</summary>
    private const int MaxWaitsPerPrincipal = 4, MaxHoldsPerPrincipal = 64;

    private static readonly TimeSpan MaxIdleTime = TimeSpan.FromSeconds(20), Slack = TimeSpan.FromMinutes(1);

    /// <summary>The allocator may go on counting an ended task against its quota for some surveys.</summary>
    private static readonly TimeSpan QuotaLag = TimeSpan.FromSeconds(5);

    /// <summary>The victims that this turn's review has chosen. They die only if its offers do not start their preemptor.</summary>
    private readonly List<(HoldState Hold, QueuedWork Work, HoldPlan Plan)> _due = [];

    public void Review(HoldState hold, QueuedWork work, int tasks, WaitingWork needs, QueueRound round)
    {
        var turn = round.Turn;
        if (round.ViewOf(hold.AgentId) is not { } agent)
        {
            if (hold.CreatedAt <= round.Facts.AskedAt) EndIfIdle(hold, turn);
            return;
        }

        var plan = round.Search.PlanReady(work, needs, [agent], tasks, maxAgents: 1).FirstOrDefault()
            ?? round.Search.PlanWait(work, needs, [agent], hold.Record.WaitingSince);
        if (plan is null)
        {
            holds.Remove(hold, turn);
            return;
        }

        // Those that are already gone stay listed, because the room is theirs.
        var taken = hold.Record.Victims.Where(task => !round.Search.IsStaying(task, hold.AgentId));
        var record = RecordOf(work, needs, plan, hold.Record.WaitingSince);
        record = record with
        {
            Victims = [.. taken.Union(record.Victims)],
            LimitedRole = record.LimitedRole ?? hold.Record.LimitedRole,

            // Backfill must not move the time that it was measured against.
            ExpectedAt = plan.Wait is null ? null : hold.Record.ExpectedAt ?? record.ExpectedAt,
        };
        var isInForce = round.Facts.Holds.GetValueOrDefault(hold.AgentId).Contains(record.Total) && hold.CreatedAt <= round.Facts.AskedAt;
        holds.Put(hold, record, turn);
        Follow(hold, plan, turn.Now);

        var isSettling = FollowVictims(hold, agent, round);
        var mayKill = isInForce && !round.Search.IsOfferedToOthers(agent, record);
        if (isSettling) hold.IdleSince = null;
        else if (plan.Victims is [_, ..] && mayKill) _due.Add((hold, work, plan));
        else if (plan.Victims is [_, ..] || plan.IsFreeNow) EndIfIdle(hold, turn);
        else hold.IdleSince = null;
    }

    /// <summary>The work has got room without its victims. If it needs more, the next survey plans that anew.</summary>
    public void SpareVictimsOf(string work) => _due.RemoveAll(one => one.Work.Key == work);

    /// <summary>Stops the victims that are still due, each work's under the guard.</summary>
    public void Preempt(Action<QueuedWork, Action> guard, DateTimeOffset now)
    {
        foreach (var (hold, work, plan) in _due.Where(one => holds.On(one.Hold.AgentId) == one.Hold))
        {
            guard(work, () => Preempt(hold, work, plan, now));
        }

        _due.Clear();
    }

    /// <summary>The agents among which <see cref="Place"/> would choose. It books nothing.</summary>
    public List<SlaveView> FindUseful(HoldRequest request, QueueRound round)
    {
        var work = request.Work;
        if (YieldsQuota(work)) return [];

        var agents = round.Facts.Inspected.Where(agent => IsOpenTo(work, IdOf(agent), round.Turn.Now)).ToList();
        var mayAdd = CountUncovered(request) > 0 && HoldsOfPrincipal(work).Count < MaxHoldsPerPrincipal;
        var ready = agents.FindAll(agent => mayAdd && round.Search.IsReady(request.Asking, request.Needs, agent));
        waiterOf(work.Key).IsBehindGuarantee = mayAdd && ready is []
            && agents.Exists(agent => round.Search.IsReadyWithoutGuarantees(request.Asking, request.Needs, agent));
        if (ready is [_, ..] || !MayWait(work, round)) return ready;

        return agents.FindAll(agent => round.Search.PlanWait(work, request.Needs, [agent], waiterOf(work.Key).Since) is not null);
    }

    /// <summary>Looks among these agents for room for those of the work's tasks that have none coming. True if it adds a hold.</summary>
    public bool Place(HoldRequest request, List<SlaveView> candidates, QueueRound round)
    {
        var work = request.Work;
        if (YieldsQuota(work)) return false;

        var agents = candidates.FindAll(agent => IsOpenTo(work, IdOf(agent), round.Turn.Now));
        var maxAgents = MaxHoldsPerPrincipal - HoldsOfPrincipal(work).Count;
        var ready = round.Search.PlanReady(request.Asking, request.Needs, agents, CountUncovered(request), maxAgents);
        ready.ForEach(plan => Add(work, request.Needs, plan, round.Turn));
        if (ready is [_, ..]) return true;
        if (!MayWait(work, round)) return false;
        if (round.Search.PlanWait(work, request.Needs, agents, waiterOf(work.Key).Since) is not { } wait) return false;

        Add(work, request.Needs, wait, round.Turn);
        return true;
    }

    /// <summary>Higher work takes over a hold, unless tasks were killed for that.</summary>
    public bool IsOpenTo(QueuedWork work, string agent, DateTimeOffset now) => !waiterOf(work.Key).Avoids(agent, now)
        && (holds.On(agent)?.Record is not { } hold || (hold.Priority < work.Priority && hold.Victims.IsEmpty));

    /// <summary>
    /// Returns true while the survey cannot be trusted. It reads agents and quota at different moments, so a dying victim can be missing
    /// from one and still count in the other.
    /// </summary>
    private bool FollowVictims(HoldState hold, SlaveView agent, QueueRound round)
    {
        var hasDying = hold.Dying.Count > 0;
        if (hasDying && round.Search.HasQuota) hold.SettlesAt = round.Turn.Now + QuotaLag;

        hold.Dying.RemoveWhere(id => !context.Knows(new(id)) && agent.Tasks.All(task => task.TaskId.Value != id));
        return hasDying || round.Turn.Now < hold.SettlesAt;
    }

    private static string IdOf(SlaveView agent) => agent.Info.Id!.Value.Value;

    private static AgentHold RecordOf(QueuedWork work, WaitingWork needs, HoldPlan plan, DateTimeOffset waitingSince)
    {
        var task = work.Work.Task;
        var onAgent = needs.NeedsOn(plan.AgentId, isConnected: true);
        var newVolumes = onAgent.CreatesVolumes ? onAgent.Volumes.Where(one => one.Type == PersistentVolumeType.Root) : [];
        var withVolumes = task with { Disk = task.Disk + newVolumes.Sum(volume => volume.Size) };

        // While its quota is in the way the work could not use the room, so only that quota is kept for it.
        var waitsForQuota = plan is { Wait: not null, LimitedRole: not null };
        return new()
        {
            Work = work.Key,
            Role = task.Role,
            Host = plan.Agent.Info.Hostname,
            Priority = work.Priority,
            PerTask = waitsForQuota ? Resources.Empty : TaskAmounts.Of(withVolumes, task.Ports.Select(port => port.HostPort)),
            Tasks = plan.Tasks,
            WaitingSince = waitingSince,
            ExpectedAt = plan.Wait?.ExpectedAt,
            LimitedRole = plan.LimitedRole,
            Victims = [.. plan.Victims.Select(victim => victim.TaskId)],
        };
    }

    /// <summary>A hold of its own would let the work take the quota that comes free for work which waits in the same limit.</summary>
    private bool YieldsQuota(QueuedWork work)
    {
        var rank = new QueueRank(work.Key, work.Priority, work.IsJob);
        var waits = holds.All.Select(hold => hold.Record).Where(hold => hold is { LimitedRole: not null, PerTask.IsEmpty: true });
        return waits.Any(hold => QuotaRoom.IsWithin(work.Work.Task.Role, hold.LimitedRole!) && rank.YieldsTo(hold));
    }

    private List<HoldState> HoldsOfPrincipal(QueuedWork work) =>
        holds.All.FindAll(hold => context.Find(hold.Record.Work)?.Work.Principal == work.Work.Principal);

    private int CountUncovered(HoldRequest request)
    {
        var covered = holds.Of(request.Work.Key).Where(hold => hold.Awaited == 0).Sum(hold => hold.Record.Tasks);
        return Math.Min(request.Work.Tasks, request.IsUrgent ? MaxTasksPerSearch : 1) - covered;
    }

    private bool MayWait(QueuedWork work, QueueRound round)
    {
        if (holds.Of(work.Key) is [_, ..] || round.Turn.Now < waiterOf(work.Key).RestsUntil) return false;

        var ofPrincipal = HoldsOfPrincipal(work).Count(hold => hold.Awaited > 0 && hold.Record.Priority >= work.Priority);
        if (ofPrincipal >= MaxWaitsPerPrincipal) return false;

        // Waits end at half of the agents. Those of later work do not count, or it could starve the work before it.
        var holders = holds.All.Where(hold => hold.Awaited > 0).Select(hold => context.Find(hold.Record.Work)).OfType<QueuedWork>();
        return holders.Count(holder => DemandOrder.Instance.Compare(holder, work) < 0) < Math.Max(1, round.AgentCount / 2);
    }

    private void Add(QueuedWork work, WaitingWork needs, HoldPlan plan, Turn turn)
    {
        var hold = holds.Add(plan.AgentId, RecordOf(work, needs, plan, waiterOf(work.Key).Since), turn);
        Follow(hold, plan, turn.Now);
    }

    /// <summary>The hold gets its time anew whenever fewer tasks are in its way.</summary>
    private void Follow(HoldState hold, HoldPlan plan, DateTimeOffset now)
    {
        var awaited = plan.Wait?.Awaited.Count ?? 0;
        if (hold.ExpiresAt is null || awaited < hold.Awaited) Prolong(hold, now + waiterOf(hold.Record.Work).HoldTime);
        if (hold.Record.ExpectedAt is { } expected) Prolong(hold, expected + Slack);

        hold.Awaited = awaited;
        hold.LacksGrant = plan.Wait?.Awaited.Exists(one => one.NeedsGrant) == true;
    }

    private static void Prolong(HoldState hold, DateTimeOffset until) => hold.ExpiresAt = hold.ExpiresAt > until ? hold.ExpiresAt : until;

    private void Preempt(HoldState hold, QueuedWork work, HoldPlan plan, DateTimeOffset now)
    {
        hold.IdleSince = null;
        foreach (var victim in plan.Victims)
        {
            context.Preempt(victim, work);
            hold.Dying.Add(victim.TaskId);
            Prolong(hold, now + QueueRank.GraceOf(victim.Work!.Task) + Slack);
        }
    }

    private void EndIfIdle(HoldState hold, Turn turn)
    {
        hold.IdleSince ??= turn.Now;
        if (turn.Now - hold.IdleSince < MaxIdleTime) return;

        waiterOf(hold.Record.Work).Avoid(hold.AgentId, turn.Now);
        holds.Remove(hold, turn);
    }
}

/// <summary>Work that asks for holds. Urgent work gets them for many tasks at once.</summary>
internal sealed record HoldRequest(QueuedWork Work, WaitingWork Needs, bool IsUrgent, bool MayPreempt)
{
    public QueuedWork Asking => MayPreempt ? Work : Work with { PreemptsFrom = DateTimeOffset.MaxValue };
}

/// <summary>What the decisions about one survey share.</summary>
internal sealed record QueueRound(AgentFacts Facts, RoomSearch Search, int AgentCount, Turn Turn)
{
    private readonly Dictionary<string, SlaveView> _views = Facts.Inspected.ToDictionary(agent => agent.Info.Id!.Value.Value);

    public SlaveView? ViewOf(string agent) => _views.GetValueOrDefault(agent);
}
