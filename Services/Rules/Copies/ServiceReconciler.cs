using MesosOrleans.Protocol;

namespace MesosOrleans.Services;

internal readonly record struct RolloutProgress(int Available, int Wanted, bool IsDone);

/// <summary>Compares a service's copies with its definition, asks the <see cref="RolloutPlanner"/>, and stops or queues copies.</summary>
internal sealed class ServiceReconciler(ServiceTable table, CopyRules copies, AgentDirectory agents)
{
    /// <summary>Without checks, a command that fails at once would count as a success for the moment in which it runs.</summary>
    private const double UncheckedSeconds = 2;

    public RolloutProgress Reconcile(ServiceState service)
    {
        var before = service.Demands;
        service.Demands = [];
        var progress = Plan(service);
        var count = (int)Math.Min(int.MaxValue, service.Demands.Sum(demand => (long)demand.Count));
        var delayedUntil = service.Demands.Max(DelayOf);
        service.Queue =
            count == 0 ? null : (service.Queue ?? new() { Since = table.Now }) with { Count = count, DelayedUntil = delayedUntil };
        service.Demands.RemoveAll(demand => DelayOf(demand) is not null);
        table.Turn.Revive |= service.Demands.Any(demand =>
            !before.Any(old => old.Definition.Version == demand.Definition.Version && old.Count >= demand.Count));
        _ = service.Demands.Count > 0 ? table.Waiting.Add(service) : table.Waiting.Remove(service);
        return progress;
    }

    private RolloutProgress Plan(ServiceState service)
    {
        var (target, all) = (service.Definition, service.Copies.Where(copy => !copy.HasEnded).ToList());
        var canaryBase = service.Find(service.Record.CanaryBase);
        if (service.Lock is var (deployment, action) && action.Step > deployment.Record.CurrentStep)
        {
            return (canaryBase ?? service.Find(action.From)) is { } former ? Plan(service, former, former.Instances, all) : default;
        }

        if (service.Record.IsDeleted)
        {
            service.Copies.ToList().ForEach(copy => copies.Stop(copy, wipe: true));
            return new(0, 0, service.Copies.Count == 0);
        }

        if (canaryBase is null)
        {
            return Plan(service, target, target.Instances, all);
        }

        var isCanary = all.ToLookup(copy => copy.Task.ConfigVersion == target.ConfigVersion);
        Plan(service, canaryBase, target.Instances, [.. isCanary[false]]);
        return Plan(service, target, Math.Min(target.Update.Canaries, target.Instances), [.. isCanary[true]]);
    }

    private RolloutProgress Plan(ServiceState service, ServiceDefinition target, int wanted, List<CopyState> all)
    {
        HashSet<string>? places = null;
        if (target.EveryAgent && wanted > 0)
        {
            // A deployment that matches no agent fails at its deadline, instead of succeeding with all copies stopped.
            if ((places = agents.Matching(target, all)) is null || (places.Count == 0 && service.Lock is not null))
            {
                service.Wanted = all.Count;
                return default;
            }

            wanted = places.Count;
            all = OnePerAgent(all, places);
        }

        // A copy that was given up for unreachable is kept in case it returns, unless it would be of no use then.
        all.FindAll(copy => IsInactive(copy) && (wanted == 0 || copy.Task.ConfigVersion != target.ConfigVersion)).ForEach(Stop);
        all = InKillOrder(all.Where(copy => !IsInactive(copy)), target);
        var planned = all.ConvertAll(copy => Describe(copy, target));
        var limits = RolloutLimits.Of(service.Wanted = wanted, target.Update, inPlace: target.EveryAgent || !target.Volumes.IsEmpty);
        if (planned.Exists(copy => copy.IsLeaving))
        {
            var hasNoRoom =
                service.Queue is { DelayedUntil: null } queue && table.IsDue(service, queue.Since + DrainPolicy.PlacementTimeout);
            table.IsDue(service, table.Now + DrainPolicy.PlacementTimeout);
            limits = DrainPolicy.Apply(limits, target, hasNoRoom);
        }

        var step = RolloutPlanner.Plan(planned, limits);
        step.Stop.ForEach(index => Stop(all[index]));
        if (step.Launch > 0)
        {
            var peers = all.Where((_, index) => planned[index] is { IsOutdated: false, IsLeaving: false }).Select(copy => copy.Place);
            service.Demands.Add(new(service, target, step.Launch) { Peers = [.. peers], Agents = places });
        }

        var available = planned.Count(copy => copy is { IsAvailable: true, IsOutdated: false, IsStopping: false });
        return new(available, wanted, available == wanted && all.Count == wanted && step.Stop.Count == 0);
    }

    private void Stop(CopyState copy) => copies.Stop(copy);

    /// <summary>Returns a copy for each place that has one, and leaves only the other places in the set.</summary>
    private List<CopyState> OnePerAgent(List<CopyState> all, HashSet<string> places)
    {
        var isKept = all.OrderBy(copy => copy.Record.IsStopping).ToLookup(copy => places.Remove(copy.Task.AgentId));
        // The list of agents may be older than the copy's last update.
        isKept[false].Where(copy => agents.IsListed(copy.Task.AgentId)).ToList().ForEach(Stop);
        return [.. isKept[true]];
    }

    private PlannedCopy Describe(CopyState copy, ServiceDefinition target)
    {
        var isOutdated = copy.Task.ConfigVersion != target.ConfigVersion;
        var isChecked = copy.Definition is { HealthChecks.IsEmpty: false } or { ReadinessCheck: not null };
        var isLeaving = agents.IsLeaving(copy.Task.AgentId, copy.Task.Host, target);
        var trial = Math.Max(copy.Definition.Update.MinHealthySeconds, isChecked ? 0 : UncheckedSeconds);
        var isAvailable = copy.Record.HealthySince is { } since && (trial == 0 || table.IsDue(copy.Service, since + Seconds.Of(trial)));
        // Doubt must neither make room for a kill nor cause one.
        return new(isAvailable && (copy.IsConfirmed || isOutdated || isLeaving), isOutdated, isLeaving, copy.Record.IsStopping);
    }

    private bool IsInactive(CopyState copy) => copy is { Task.VolumeIds.IsEmpty: true, Record.UnreachableSince: { } since }
        && copy.Service.Definition.Unreachable is { } strategy
        && table.IsDue(copy.Service, since + Seconds.Of(strategy.InactiveAfterSeconds));

    private DateTimeOffset? DelayOf(LaunchDemand demand) =>
        demand.Service.Backoffs.TryGetValue(demand.Definition.ConfigVersion, out var backoff) && !table.IsDue(demand.Service, backoff.Until)
            ? backoff.Until
            : null;

    /// <summary>Copies that do not run yet come first, then those of the largest GROUP_BY group, and then age decides.</summary>
    private static List<CopyState> InKillOrder(IEnumerable<CopyState> all, ServiceDefinition service)
    {
        var field = service.Task.Constraints.FirstOrDefault(constraint => constraint.Operator == ConstraintOperator.GroupBy)?.Field;
        long Value(CopyState copy) => (copy.Task.StartedAt ?? copy.Task.StagedAt).UtcTicks * (service.KillOldestFirst ? 1 : -1);
        return
        [
            .. all.OrderByDescending(Value).GroupBy(copy => (copy.IsLive, field is null ? null : copy.Place.ValueOf(field)))
                .SelectMany(group => group.Index())
                .OrderBy(ranked => (ranked.Item.Record.HealthySince is not null, ranked.Item.Task.State == TaskState.Running))
                .ThenBy(ranked => (-ranked.Index, Value(ranked.Item)))
                .Select(ranked => ranked.Item),
        ];
    }
}
