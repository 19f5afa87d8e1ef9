using MesosOrleans.Protocol;

namespace MesosOrleans.Services;

/// <summary>Decides which version a service should run, and under which numbers. It changes nothing.</summary>
internal sealed class ServiceReconciler(ServiceState service, AgentDirectory agents, Reconciliation result)
{
    /// <summary>Copies of one change that start this close together differ only by the order of their offers.</summary>
    private static readonly TimeSpan SameAge = SpreadWait.Period * 2;

    public static Reconciliation Reconcile(ServiceState service, AgentDirectory agents, DateTimeOffset now)
    {
        var result = new Reconciliation(now);
        result.Progress = new ServiceReconciler(service, agents, result).Plan();
        var count = (int)Math.Min(int.MaxValue, result.Launches.Sum(demand => (long)demand.Count));
        var delayedUntil = result.Launches.Max(DelayOf);
        result.Queue = count == 0 ? null : (service.Queue ?? new() { Since = now }) with { Count = count, DelayedUntil = delayedUntil };
        result.Launches.RemoveAll(demand => DelayOf(demand) is not null);
        return result;

        DateTimeOffset? DelayOf(LaunchDemand demand) =>
            service.Backoffs.TryGetValue(demand.Definition.ConfigVersion, out var wait) && !result.IsDue(wait.Until) ? wait.Until : null;
    }

    private RolloutProgress Plan()
    {
        var (target, all) = (service.Definition, service.Copies.Where(copy => !copy.HasEnded).ToList());
        var canaryBase = service.Find(service.Record.CanaryBase);
        if (service.Lock is var (deployment, action) && action.Step > deployment.Record.CurrentStep)
        {
            // A new service whose first deployment was replaced still waits for its dependencies.
            if (all is [] && service is { Served: null, Record.StableVersion: null }) return default;

            return (canaryBase ?? service.Find(action.From)) is { } former ? Plan(former, former.Instances, all) : default;
        }

        if (service.Record.IsDeleted)
        {
            result.Stops.AddRange(all);
            return new(0, 0, all.TrueForAll(copy => copy.Task.State == TaskState.Unreachable));
        }

        if (service.Record.Hold is { } hold && target.Instances > 0)
        {
            if (service.Find(hold.Version) is { } held) Plan(held, held.Instances, all);

            result.HoldReason = $"job {hold.JobId} has not succeeded, so this version does not start; apply the file again";
            return default;
        }

        if (canaryBase is null)
        {
            return Plan(target, target.Instances, all);
        }

        // A restore can find more new copies than there may be canaries. The old version replaces those within its limits.
        var updated = InKeepOrder(all.Where(copy => copy.IsLive && copy.Task.ConfigVersion == target.ConfigVersion), target);
        var numbers = CopyNumbers.Choose(
            Math.Min(target.Update.Canaries, target.Instances),
            updated.Select(copy => copy.Number).Concat(service.Numbers.All.Take(service.Copies.Count)));
        var isCanary = all.ToLookup(copy => copy.Task.ConfigVersion == target.ConfigVersion && numbers.Contains(copy.Number));
        Plan(canaryBase, target.Instances, [.. isCanary[false]]);
        return new Rollout(service, target, agents, result).Plan([.. isCanary[true]], numbers);
    }

    private RolloutProgress Plan(ServiceDefinition target, int wanted, List<CopyState> all)
    {
        if (target.IsRecovered)
        {
            // Nothing could replace these copies, so only a drain's timeout or a person stops them.
            return new(all.Count, all.Count, IsDone: true);
        }

        var rollout = new Rollout(service, target, agents, result);
        if (!target.EveryAgent || wanted == 0)
        {
            return rollout.Plan(all, wanted == 0 ? CopyNumbers.Of([]) : Resize(target, wanted, all));
        }

        if (agents.Matching(target, all) is not { } places)
        {
            result.Wanted = all.Count;
            return default;
        }

        // An update that matches no agent fails at its deadline, and the version that has served goes on meanwhile.
        if (places.Count == 0 && (service.Lock is not null || all.Exists(copy => copy.Task.ConfigVersion != target.ConfigVersion)))
        {
            result.Wanted = all.Count;
            if (service is { Served: { EveryAgent: true } served, Record.ServingBefore: > 0 }
                && service.Serving.All(copy => copy.Task.ConfigVersion == served.ConfigVersion))
            {
                new Rollout(service, served, agents, result).Plan(all, agents.Matching(served, all)!);
            }

            return default;
        }

        return rollout.Plan(all, places);
    }

    /// <summary>A suspension does not come here, so a service resumes with the numbers that it had.</summary>
    private CopyNumbers Resize(ServiceDefinition target, int wanted, List<CopyState> all)
    {
        var numbers = service.Numbers;
        // A copy without data that runs under another number is better than a number whose copy is missing.
        if (numbers.Count == wanted && !all.Exists(copy => copy is { IsLive: true, HasVolumes: false } && !numbers.Contains(copy.Number)))
        {
            return numbers;
        }

        // Which data stays in use must not depend on which copy happens to be restarting.
        var ranked = target.Volumes.IsEmpty
            ? InKeepOrder(all.Where(copy => copy.IsLive), target)
            : service.Copies.Where(copy => !copy.Record.IsWiped).OrderBy(copy => !numbers.Contains(copy.Number))
                .ThenBy(copy => target.KillOldestFirst && wanted < numbers.Count ? -copy.Number : copy.Number);
        return result.Numbers = CopyNumbers.Choose(wanted, ranked.Select(copy => copy.Number));
    }

    /// <summary>Healthy copies come first, then those that keep GROUP_BY even, and then those that killSelection spares.</summary>
    private static IEnumerable<CopyState> InKeepOrder(IEnumerable<CopyState> all, ServiceDefinition target)
    {
        var field = target.Task.Constraints.FirstOrDefault(constraint => constraint.Operator == ConstraintOperator.GroupBy)?.Field;
        Dictionary<CopyState, long> ages = [];
        ServiceTask? first = null;
        foreach (var copy in all.OrderBy(copy => copy.Task.StagedAt))
        {
            first = first?.Version == copy.Task.Version && copy.Task.StagedAt - first.StagedAt < SameAge ? first : copy.Task;
            ages[copy] = first.StagedAt.UtcTicks;
        }

        return ages.Keys.OrderBy(Rank).GroupBy(copy => field is null ? null : copy.Place.ValueOf(field)).SelectMany(group => group.Index())
            .OrderBy(one => (one.Item.Record.HealthySince is null, one.Item.Task.State != TaskState.Running, one.Index, Rank(one.Item)))
            .Select(one => one.Item);

        (long, int) Rank(CopyState copy) => (ages[copy] * (target.KillOldestFirst ? -1 : 1), copy.Number);
    }
}
