using System.Collections.Immutable;
using MesosOrleans.Protocol;
using MesosOrleans.Values;

namespace MesosOrleans.Services;

/// <summary>
/// Helps the work that offers alone do not start. Offers go to work in <see cref="DemandOrder"/>, but a large task never gets one while
/// small ones take each piece that comes free, and nothing gets one on a full cluster. So the queue picks work that has waited, has a
/// survey inspect a few likely agents, and lets <see cref="HoldRules"/> hold room there and preempt. While nothing waits, it costs nothing.
/// </summary>
internal sealed class WorkQueue
{
    private const int MaxWorksPerSurvey = 8, AgentsPerKind = 8;

    /// <summary>Bounds the planning for one hold behind a long queue of work that it would not help.</summary>
    private const int MaxClaimants = 256;

    /// <summary>How long work waits for an ordinary offer: with a possible victim, with a high priority, and otherwise.</summary>
    private static readonly TimeSpan PreemptDelay = TimeSpan.FromMilliseconds(10), HighDelay = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan HoldDelay = TimeSpan.FromSeconds(5);

    /// <summary>If more agents look free than a survey inspects, a victim is taken only after those have had time to offer.</summary>
    private static readonly TimeSpan OffersDelay = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan UrgentSearchPause = TimeSpan.FromSeconds(2), SearchPause = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan LookPause = TimeSpan.FromSeconds(1), LookTimePerWork = TimeSpan.FromMicroseconds(100);
    private static readonly TimeSpan ShortLookPause = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan AgentListLifetime = TimeSpan.FromSeconds(10);

    private readonly QueueContext _context;
    private readonly DemandTable _demands;
    private readonly Recovery _recovery;
    private readonly HoldRules _rules;
    private readonly OfferPassing _passing;
    private readonly Dictionary<string, Waiter> _waiters = [];

    /// <summary>The work that the next survey is for. The agents are chosen once their list is known.</summary>
    private List<Search> _searches = [];

    private List<Search> _surveyed = [];
    private AgentFacts? _listing;
    private DateTimeOffset? _lookAt;
    private DateTimeOffset _now;

    /// <summary>The allocator may still keep a hold that has ended.</summary>
    private bool _isAllocatorBehind;

    public WorkQueue(IStoredRecords stored, QueueContext context, DemandTable demands, Recovery recovery, Turn turn)
    {
        _context = context;
        _demands = demands;
        _recovery = recovery;
        Holds = new(stored, turn);
        _rules = new(context, Holds, WaiterOf);
        _passing = new(context, demands);
        _isAllocatorBehind = stored.All(ServiceRecords.Framework).Count > 0;
        if (recovery.IsNew) Holds.All.ForEach(hold => Holds.Remove(hold, turn));
    }

    public HoldTable Holds { get; }

    public DateTimeOffset? NextWake => _lookAt;

    public bool NeedsSurvey => Holds.Count > 0 || Holds.HasChanged || _searches is [_, ..] || _isAllocatorBehind;

    /// <summary>The next survey is a step towards a launch, so it should not wait for the usual pause.</summary>
    public bool IsHurried => Holds.HasChanged || _searches.Exists(search => search is { IsUrgent: true, IsAsked: false });

    public bool NeedsAgents => _searches.Exists(search => search.Agents is null);

    public bool NeedsQuota => Holds.Count > 0 || _searches is [_, ..];

    /// <summary>Returns the agents to inspect, and the holds that the allocator should have.</summary>
    public (IEnumerable<string> Agents, ImmutableDictionary<string, Resources> Holds) BeginSurvey()
    {
        _isAllocatorBehind |= Holds.HasChanged;
        Holds.HasChanged = false;
        _searches.ForEach(search => search.IsAsked = true);
        _surveyed = _searches.FindAll(search => search.Agents is not null);
        var amounts = Holds.Amounts;
        return (amounts.Keys.Concat(_surveyed.SelectMany(search => search.Agents!)), amounts);
    }

    public void Observe(AgentFacts facts, Turn turn)
    {
        _now = turn.Now;
        _isAllocatorBehind = facts.Holds.Keys.Any(agent => Holds.On(agent) is null);
        if (facts.Agents is not null) _listing = facts with { Inspected = [] };

        var surveyed = _surveyed;
        _surveyed = [];
        _searches.RemoveAll(surveyed.Contains);
        if (_recovery.ExclusivePause is null && facts.Usage is not null && Holds.Count + surveyed.Count > 0) Decide(facts, surveyed, turn);

        ChooseAgents(turn);
    }

    /// <summary>Call this before the offers are matched.</summary>
    public void Mark(List<OfferPool> offers, Turn turn)
    {
        var limited = Holds.All.Select(hold => hold.Record).Where(hold => hold.LimitedRole is not null).ToList();
        foreach (var offer in Holds.Count == 0 ? [] : offers)
        {
            offer.Hold = Holds.On(offer.AgentId)?.Record;
            offer.QuotaHolds = limited.FindAll(hold => QuotaRoom.IsWithin(offer.Offer.Role, hold.LimitedRole!));
        }

        _passing.Mark(offers, turn.Now);
    }

    /// <summary>Call this after the offer is matched, so that a hold ends in the write that stores its launch.</summary>
    public void NoteLaunches(OfferPool offer, Turn turn)
    {
        _passing.NoteLaunches(offer);
        foreach (var (key, count) in offer.Served)
        {
            _waiters.Remove(key);
            _rules.SpareVictimsOf(key);
            if (Holds.On(offer.AgentId) is not { } hold || hold.Record.Work != key) continue;

            if (hold.Record.Tasks > count) Holds.Put(hold, hold.Record with { Tasks = hold.Record.Tasks - count }, turn);
            else Holds.Remove(hold, turn);
        }
    }

    /// <summary>Call this after the offers are matched, because one of them may make a victim needless.</summary>
    public void Preempt(Turn turn) => _rules.Preempt((work, rule) => Guard(work, turn, rule), turn.Now);

    public void Advance(Turn turn)
    {
        _now = turn.Now;
        EndHolds(turn);
        if (_demands.Queued.Count == 0 || _recovery.ExclusivePause is not null)
        {
            _waiters.Clear();
            _searches.Clear();
            _lookAt = null;
            return;
        }

        var soon = turn.Now + (LookTimePerWork * _waiters.Count);
        if (_lookAt is null || (turn.Revive && _lookAt > soon && _context.LowestPreemptible is not null)) _lookAt = soon;
        if (_lookAt <= turn.Now) Look(turn);
    }

    private static bool IsUrgent(QueuedWork work, int? lowestPreemptible) => work.Priority > 0 || work.Priority > lowestPreemptible;

    private static TimeSpan DelayOf(int priority, int? lowestPreemptible)
    {
        if (priority > lowestPreemptible) return PreemptDelay;

        return priority > 0 ? HighDelay : HoldDelay;
    }

    /// <summary>If work can use only some of its holds, it keeps those for which tasks have died, and no more need to.</summary>
    private static (bool Waits, bool HasTakenNone, bool NeedsNone, int Living) RankOf(HoldState hold, RoomSearch search)
    {
        var victims = hold.Record.Victims;
        var living = victims.Count(task => search.IsStaying(task, hold.AgentId));
        return (hold.Awaited > 0, living == victims.Length, victims.IsEmpty, living);
    }

    /// <inheritdoc cref="Waiter.IsBehindGuarantee"/>
    public bool IsBehindGuarantee(string key) => _waiters.GetValueOrDefault(key)?.IsBehindGuarantee == true;

    private Waiter WaiterOf(string key)
    {
        _waiters.TryAdd(key, new(_now));
        return _waiters[key];
    }

    private void EndHolds(Turn turn)
    {
        foreach (var hold in Holds.Count == 0 ? [] : Holds.All)
        {
            var hasExpired = hold.ExpiresAt <= turn.Now;
            if (hasExpired) WaiterOf(hold.Record.Work).HoldExpired(turn.Now);
            if (hasExpired && hold.Awaited == 0) WaiterOf(hold.Record.Work).Avoid(hold.AgentId, turn.Now);
            if (hasExpired || _context.Find(hold.Record.Work) is null) Holds.Remove(hold, turn);
        }
    }

    private void Look(Turn turn)
    {
        var waiting = _demands.InOrder();
        var keys = waiting.Select(work => work.Key).ToHashSet();
        foreach (var key in _waiters.Keys.Where(key => !keys.Contains(key)).ToList())
        {
            _waiters.Remove(key);
        }

        var next = turn.Now + LookPause;
        var lowest = _context.LowestPreemptible;
        foreach (var work in waiting)
        {
            var waiter = WaiterOf(work.Key);
            var isUrgent = IsUrgent(work, lowest);
            var delay = DelayOf(work.Priority, lowest);
            var dueAt = waiter.Since + delay > waiter.NextSearchAt ? waiter.Since + delay : waiter.NextSearchAt;
            if (dueAt > turn.Now) next = dueAt < next ? dueAt : next;
            else if (MaySearch(work, isUrgent)) _searches.Add(new(work.Key, work.Work.Principal, isUrgent));
        }

        var earliest = turn.Now + ShortLookPause + (LookTimePerWork * waiting.Count);
        _lookAt = next > earliest ? next : earliest;
        ChooseAgents(turn);
    }

    /// <summary>One principal gets half of a survey, so that its work that fits nowhere cannot hide the others'.</summary>
    private bool MaySearch(QueuedWork work, bool isUrgent)
    {
        if (_searches.Count >= MaxWorksPerSurvey || _searches.Exists(search => search.Key == work.Key)) return false;
        if (_searches.Count(search => search.Principal == work.Work.Principal) >= MaxWorksPerSurvey / 2) return false;

        var own = Holds.Of(work.Key);
        return isUrgent ? own.Where(hold => hold.Awaited == 0).Sum(hold => hold.Record.Tasks) < work.Tasks : own is [];
    }

    private void ChooseAgents(Turn turn)
    {
        if (!NeedsAgents || _listing is not { } listing || turn.Now - listing.AskedAt > AgentListLifetime) return;

        var search = new RoomSearch(_context, listing, _context.OccupantsOf(_ => true), turn.Now);
        foreach (var one in _searches.FindAll(one => one.Agents is null))
        {
            WaiterOf(one.Key).Searched(one.IsUrgent ? UrgentSearchPause : SearchPause, turn.Now);
            if (_context.Find(one.Key) is { } work) RuleFailure.Catch(() => Shortlist(one, work, search, listing.Agents!.Values, turn));
            if (one.Agents is null or []) _searches.Remove(one);
        }
    }

    /// <summary>Picks the agents that look free, those with the cheapest victims, and those that look free soonest.</summary>
    private void Shortlist(Search target, QueuedWork work, RoomSearch search, IEnumerable<SlaveInfo> agents, Turn turn)
    {
        var needs = work.Needs();
        var admitted = agents.Where(agent => _rules.IsOpenTo(work, agent.Id!.Value.Value, turn.Now) && search.Admits(work, needs, agent));

        // Other frameworks may fill an agent that looks free, so equal agents take turns.
        var shuffled = admitted.ToArray();
        turn.Random.Shuffle(shuffled);
        List<string> free = [];
        List<(string Agent, RoomPlan Plan)> withVictims = [];
        List<(string Agent, RoomPlan Plan)> withWait = [];
        foreach (var agent in shuffled)
        {
            var id = agent.Id!.Value.Value;
            var room = search.Guess(work, needs, agent);
            var ready = room.PlanPreemption();
            if (ready is { Victims: [] }) free.Add(id);
            else if (ready is not null) withVictims.Add((id, ready));
            else if (room.PlanWait() is { } wait) withWait.Add((id, wait));
        }

        var cheapest = withVictims.OrderBy(one => one.Plan.VictimCost).Take(Math.Clamp(work.Tasks, AgentsPerKind, 4 * AgentsPerKind));
        var soonest = withWait.OrderBy(one => (one.Plan.ExpectedAt ?? DateTimeOffset.MaxValue, one.Plan.Awaited.Count)).Take(AgentsPerKind);
        target.Agents = [.. free.Take(AgentsPerKind), .. cheapest.Concat(soonest).Select(one => one.Agent)];
        target.SeesAllFree = free.Count <= AgentsPerKind;
        target.IsAsked = false;
    }

    private void Decide(AgentFacts facts, List<Search> searches, Turn turn)
    {
        var inspected = facts.Inspected.Select(agent => agent.Info.Id!.Value.Value).ToHashSet();
        var own = _context.OccupantsOf(inspected.Contains);
        var round = new QueueRound(facts, new(_context, facts, own, turn.Now), _listing?.Agents?.Count ?? 1, turn);
        var holders = Holds.All.Select(hold => hold.Record.Work).ToHashSet();
        var works = holders.Union(searches.Select(search => search.Key)).Select(_demands.Find).OfType<QueuedWork>();

        // Tasks may have been killed for a hold, so a newcomer of the same priority must not take its budget or quota.
        foreach (var equals in works.Order<QueuedWork>(DemandOrder.Instance).GroupBy(work => work.Priority).ToList())
        {
            foreach (var work in equals.Where(work => holders.Contains(work.Key)))
            {
                Guard(work, turn, () => Review(work, round));
            }

            foreach (var work in equals)
            {
                if (searches.Find(search => search.Key == work.Key) is { } search) Guard(work, turn, () => Place(work, search, round));
            }
        }
    }

    /// <summary>One bad definition stops only itself (invariant 12).</summary>
    private void Guard(QueuedWork work, Turn turn, Action rule)
    {
        if (RuleFailure.Catch(rule) is not null) Holds.Of(work.Key).ForEach(hold => Holds.Remove(hold, turn));
    }

    private void Review(QueuedWork work, QueueRound round)
    {
        var needs = work.Needs();
        var left = work.Tasks;
        foreach (var hold in Holds.Of(work.Key).OrderBy(hold => RankOf(hold, round.Search)))
        {
            foreach (var victim in hold.Record.Victims)
            {
                _context.ExplainStop(victim, work);
            }

            if (left > 0) _rules.Review(hold, work, Math.Min(left, hold.Record.Tasks), needs, round);
            else Holds.Remove(hold, round.Turn);

            left -= Holds.On(hold.AgentId) is null ? 0 : hold.Record.Tasks;
        }
    }

    /// <summary>A timer decides only when the queue looks for room. What it finds goes to the first work that it helps.</summary>
    private void Place(QueuedWork work, Search search, QueueRound round)
    {
        var request = RequestOf(work, search.IsUrgent, search.SeesAllFree);
        var agents = _rules.FindUseful(request, round);
        if (agents is []) return;

        foreach (var earlier in FindClaimants(work))
        {
            var isPlaced = false;
            var isUrgent = IsUrgent(earlier, _context.LowestPreemptible);
            Guard(earlier, round.Turn, () =>
            {
                var claim = RequestOf(earlier, isUrgent, seesAllFree: false);
                isPlaced = _rules.Place(claim, agents, round);

                // It may not take victims on another's survey yet, so they are left for its own.
                if (!isPlaced && !claim.MayPreempt) agents = [.. agents.Except(_rules.FindUseful(claim with { MayPreempt = true }, round))];
            });
            if (isPlaced) agents = [.. agents.Intersect(_rules.FindUseful(request, round))];
            if (agents is []) return;
        }

        _rules.Place(request, agents, round);
    }

    private HoldRequest RequestOf(QueuedWork work, bool isUrgent, bool seesAllFree) =>
        new(work, work.Needs(), isUrgent, MayPreempt: seesAllFree || _now - WaiterOf(work.Key).Since >= OffersDelay);

    /// <summary>The work before this one. Smaller work counts only once it has waited, or a stream of it would starve the large.</summary>
    private List<QueuedWork> FindClaimants(QueuedWork work)
    {
        var lowest = _context.LowestPreemptible;
        var earlier = _demands.Queued.Where(other => DemandOrder.Instance.Compare(other, work) < 0);
        var claimants = earlier.Where(other => other.Shape.Covers(work.Shape) || HasWaited(other));
        return [.. claimants.Order<QueuedWork>(DemandOrder.Instance).Take(MaxClaimants)];

        bool HasWaited(QueuedWork other) => _now - WaiterOf(other.Key).Since >= DelayOf(other.Priority, lowest);
    }

    private sealed class Search(string key, string? principal, bool isUrgent)
    {
        public string Key => key;

        public string? Principal => principal;

        public bool IsUrgent => isUrgent;

        public List<string>? Agents { get; set; }

        /// <summary>No agent outside <see cref="Agents"/> can have room.</summary>
        public bool SeesAllFree { get; set; }

        /// <summary>A survey has asked for what the search needs at present. If that one fails, the next has no reason to hurry.</summary>
        public bool IsAsked { get; set; }
    }
}
