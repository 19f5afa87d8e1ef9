using MesosOrleans.Protocol;

namespace MesosOrleans.Services;

/// <summary>
/// Takes a set of copies one step towards a version. The <see cref="RolloutPlanner"/> says how many may stop and start. This class says
/// which, and keeps an update from making things worse: it pins a copy whose replacement might not start, and it falls back to the version
/// that has served while the new one is stuck.
/// </summary>
internal sealed class Rollout(ServiceState service, ServiceDefinition target, AgentDirectory agents, Reconciliation result)
{
    /// <summary>Without checks, a command that fails at once would count as a success for the moment in which it runs.</summary>
    private const double UncheckedSeconds = 2;

    private const double YoungSeconds = 60;

    /// <summary>A version that has found no room for this long counts as stuck.</summary>
    private static readonly TimeSpan StuckAfter = TimeSpan.FromSeconds(10);

    private readonly bool _isInPlace = target.EveryAgent || !target.Volumes.IsEmpty;

    private readonly ServiceDefinition? _fallback = service is { Served: { } served, Record.CanaryBase: null }
        && served.ConfigVersion != target.ConfigVersion && served.EveryAgent == target.EveryAgent ? served : null;

    private List<CopyState> _all = [];
    private List<PlannedCopy> _planned = [];
    private CopyNumbers? _numbers;
    private HashSet<string>? _places;

    public RolloutProgress Plan(List<CopyState> all, CopyNumbers numbers)
    {
        _numbers = numbers;
        result.Stops.AddRange(all.Where(copy => !numbers.Contains(copy.Number)));

        // A volume that was scaled away on a lost agent must not hold up the others.
        all = all.FindAll(copy => numbers.Contains(copy.Number) || copy is not { HasVolumes: true, Task.State: TaskState.Unreachable });
        return Plan(all, numbers.Count);
    }

    /// <summary>Plans one copy for each of these agents.</summary>
    public RolloutProgress Plan(List<CopyState> all, HashSet<string> places)
    {
        var wanted = (_places = places).Count;
        var isKept = all.OrderBy(copy => copy.Record.IsStopping).ToLookup(copy => places.Remove(copy.Task.AgentId));
        result.Forgotten.AddRange(
            service.Copies.Where(copy => copy is { HasEnded: true, HasVolumes: false } && !places.Contains(copy.Task.AgentId)));

        // The list of agents may be older than the copy's last update.
        result.Stops.AddRange(isKept[false].Where(copy => agents.IsListed(copy.Task.AgentId)));
        return Plan([.. isKept[true]], wanted);
    }

    private static bool Stays(PlannedCopy copy) => copy is { IsOutdated: false, IsLeaving: false, IsStopping: false };

    private IEnumerable<CopyState> Where(Func<PlannedCopy, bool> condition) => _all.Where((_, index) => condition(_planned[index]));

    private RolloutProgress Plan(List<CopyState> all, int wanted)
    {
        // A copy that was given up for unreachable is kept in case it returns, unless it would be of no use then.
        result.Stops.AddRange(all.Where(copy => IsInactive(copy) && copy.Task.ConfigVersion != target.ConfigVersion));
        Describe(all.Where(copy => !IsInactive(copy)));
        var limits = Limits(result.Wanted = wanted);
        var available = _planned.Count(copy => copy is { IsAvailable: true, IsOutdated: false, IsStopping: false });
        var fallback = FallbackCount(limits, available);
        var needRoom = Pin(limits, fallback);
        var step = RolloutPlanner.Plan(_planned, limits);
        foreach (var index in step.Stop)
        {
            result.Stops.Add(_all[index]);
            _planned[index] = _planned[index] with { IsStopping = true };
        }

        Launch(step.Launch, fallback - _planned.Count(copy => copy is { IsOutdated: true, IsStopping: false }), limits, needRoom);
        return new(available, wanted, available == wanted && _all.Count == wanted && step.Stop.Count == 0);
    }

    /// <summary>Puts the copies in the order in which they should stop. Of two current copies with one number, the worse stops.</summary>
    private void Describe(IEnumerable<CopyState> all)
    {
        var (stops, taken) = (result.Stops.ToHashSet(), new HashSet<int>());
        _all = [.. all.OrderBy(one => (one.Record.HealthySince is not null, one.IsConfirmed, one.Number, -one.Task.StagedAt.UtcTicks))];
        _planned = _all.ConvertAll(copy => Describe(copy, copy.Record.IsStopping || stops.Contains(copy)));
        for (var index = _all.Count - 1; index >= 0; index--)
        {
            if (!Stays(_planned[index]) || taken.Add(_all[index].Number))
            {
                continue;
            }

            // After a failover, the worse copy may be the replacement for a drain that this scheduler has not heard of yet.
            var stop = agents.InformedAt is { } informedAt && result.IsDue(informedAt);
            result.Stops.AddRange(stop ? [_all[index]] : []);
            _planned[index] = _planned[index] with { IsStopping = stop, IsLeaving = !stop, IsPinned = !stop };
        }

        var replaced = Where(copy => Stays(copy) && copy.IsAvailable).Select(copy => copy.Number).ToHashSet();
        _planned = [.. _planned.Select((copy, index) => copy with { IsReplaced = !Stays(copy) && replaced.Contains(_all[index].Number) })];
    }

    private PlannedCopy Describe(CopyState copy, bool isStopping)
    {
        var isOutdated = copy.Task.ConfigVersion != target.ConfigVersion;
        var isChecked = copy.Definition is { HealthChecks.IsEmpty: false } or { ReadinessCheck: not null };
        var isLeaving = !service.MovesWithVolumes && agents.IsLeaving(copy.Task.AgentId, copy.Task.Host, target);
        var trial = Math.Max(copy.Definition.Update.MinHealthySeconds, isChecked ? 0 : UncheckedSeconds);
        trial = isOutdated ? trial : Math.Max(trial, TrialAfterFailure());
        var isAvailable = copy.Record.HealthySince is { } since && (trial == 0 || result.IsDue(since + Seconds.Of(trial)));

        // Doubt must neither make room for a kill nor cause one.
        return new(isAvailable && (copy.IsConfirmed || isOutdated || isLeaving), isOutdated, isLeaving, isStopping);
    }

    /// <summary>Once a new copy has died young, the others must outlive it before more old copies stop for them.</summary>
    private double TrialAfterFailure() => _fallback is null || service.FailedAfter.TotalSeconds > YoungSeconds
        ? 0
        : Math.Min(2 * service.FailedAfter.TotalSeconds, target.Update.DeadlineSeconds / 2 ?? double.MaxValue);

    private bool IsInactive(CopyState copy) => copy is { HasVolumes: false, Record.UnreachableSince: { } since }
        && service.Definition.Unreachable is { } strategy && result.IsDue(since + Seconds.Of(strategy.InactiveAfterSeconds));

    private bool HasFoundNoRoomFor(TimeSpan time)
    {
        result.WakeBy(result.Now + time);
        return service.Queue is { DelayedUntil: null } queue && result.IsDue(queue.Since + time);
    }

    /// <summary>The room that a stopped copy frees is for the new version first, or old copies would stop and start for ever.</summary>
    private bool IsStuck() =>
        HasFoundNoRoomFor(StuckAfter) && result.IsDue(service.RoomFreedAt + StuckAfter) && !_planned.Exists(copy => copy.IsStopping);

    private RolloutLimits Limits(int wanted)
    {
        var limits = RolloutLimits.Of(wanted, target.Update, _isInPlace);
        var leaving = Where(copy => copy.IsLeaving).ToList();
        return leaving.Count == 0 ? limits
            : DrainPolicy.Apply(limits, target, leaving.Exists(IsDrained) && HasFoundNoRoomFor(DrainPolicy.PlacementTimeout));
    }

    private bool IsDrained(CopyState copy) => agents.IsDrained(copy.Task.AgentId, copy.Task.Host);

    /// <summary>How many old copies should run. A new version that fails keeps its share of the places for further tries.</summary>
    private int FallbackCount(RolloutLimits limits, int available)
    {
        var count = _fallback is null ? 0
            : IsStuck() && !service.Backoffs.ContainsKey(target.ConfigVersion)
                ? Math.Max(limits.Keep - available, limits.Wanted - _planned.Count(Stays))
            : available == 0 || service.Backoffs.ContainsKey(target.ConfigVersion) ? limits.Keep - available
            : 0;
        return Math.Min(count, service.Record.ServingBefore - available);
    }

    /// <summary>Pins the copies that must not stop ahead of their replacements. Returns those that only lack evidence of room.</summary>
    private List<CopyState> Pin(RolloutLimits limits, int fallback)
    {
        var (wouldStop, needRoom) = (RolloutPlanner.Plan(_planned, limits).Stop.Count > 0, new List<CopyState>());
        fallback -= _planned.Count(copy => copy is { IsOutdated: true, IsAvailable: true, IsStopping: false });
        foreach (var (index, copy) in _all.Index())
        {
            var planned = _planned[index];
            var isStandIn = !planned.IsAvailable && copy.Task.ConfigVersion == _fallback?.ConfigVersion
                && copy.Task is { Healthy: not false, State: not TaskState.Unreachable };
            if (Stays(planned) || planned.IsStopping || planned.IsReplaced || planned.IsPinned || IsDrained(copy)
                || !(planned.IsAvailable || isStandIn))
            {
                continue;
            }

            var isNeeded = isStandIn && fallback-- > 0;
            var hasRoom = copy.RoomSeenAt == result.Now || (!planned.IsLeaving && agents.CanRestartInPlace(copy, target));
            _planned[index] = planned with { IsPinned = isNeeded || !hasRoom };
            needRoom.AddRange(wouldStop && !isNeeded && !hasRoom ? [copy] : []);
        }

        return needRoom;
    }

    private void Launch(int count, int fallback, RolloutLimits limits, List<CopyState> needRoom)
    {
        var old = Fallback(Math.Min(fallback, limits.Most - _all.Count));
        count = Math.Min(count, limits.Most - _all.Count - (old?.Count ?? 0));
        var taken = (_isInPlace ? _all : Where(Stays)).Select(copy => copy.Number).Concat(_isInPlace ? old?.Numbers ?? [] : []);
        var served = Where(copy => copy is { IsAvailable: true, IsStopping: false, IsLeaving: false })
            .Select(one => one.Number).ToHashSet();
        var open = (_numbers?.All.Except(taken).Take(_all.Count + CopyDemands.LaunchesMax) ?? []).OrderBy(served.Contains).ToList();
        count = _numbers is not null && open.Count < CopyDemands.LaunchesMax ? Math.Min(count, open.Count) : count;

        // Room that a stopping copy is about to free must not be counted for a second one.
        needRoom = _planned.Exists(copy => copy.IsStopping) ? [] : needRoom;
        if (needRoom is [var first, ..] && count <= 0)
        {
            var cause = VolumeGrowth.DescribeNeed(first, target) is { } need
                ? $"{first.Task.Host} has not offered room for its replacement, which needs another {need}"
                : "no agent has offered room for its replacement";
            result.HoldReason = $"copy {first.Number} keeps running, because {cause}";
        }

        if (count > 0 || needRoom.Count > 0)
        {
            result.Launches.Add(new(service, target, Math.Max(0, count))
            {
                Peers = new([.. Where(copy => copy is { IsOutdated: false, IsLeaving: false }).Select(copy => copy.Place)]),
                Numbers = open,
                NeedRoom = needRoom,
                Agents = _places,
            });
        }
    }

    /// <summary>Queues old copies for numbers that nothing serves, but never on a volume that the new version may have changed.</summary>
    private LaunchDemand? Fallback(int count)
    {
        if (count <= 0)
        {
            return null;
        }

        var ended = service.Copies.Where(copy => copy.HasEnded && copy.Task.ConfigVersion == _fallback!.ConfigVersion).ToList();
        var taken = Where(copy => _isInPlace || (!copy.IsStopping && (copy.IsOutdated || copy.IsAvailable))).Select(copy => copy.Number);
        var candidates = _numbers is null ? [] : _isInPlace ? ended.Select(copy => copy.Number).Where(_numbers.Contains) : _numbers.All;
        var places = _places?.Intersect(ended.Select(copy => copy.Task.AgentId)).Take(count).ToHashSet();
        List<int> numbers = [.. candidates.Except(taken).Take(count)];
        var demand = new LaunchDemand(service, _fallback!, places?.Count ?? numbers.Count)
        {
            Peers = new([.. Where(copy => copy.IsOutdated).Select(copy => copy.Place)]),
            Numbers = numbers,
            Agents = places,
        };
        _places?.ExceptWith(places!);
        result.Launches.AddRange(demand.Count > 0 ? [demand] : []);
        return demand;
    }
}
