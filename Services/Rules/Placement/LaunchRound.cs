namespace MesosOrleans.Services;

/// <summary>Matches one turn's offers with the waiting copies. Each copy takes the offer that spreads its service best.</summary>
internal sealed class LaunchRound(ServiceTable table, AgentDirectory agents, Recovery recovery, string defaultUser, string principal)
{
    /// <summary>The most copies that one service starts in a turn.</summary>
    public const int LaunchesMax = 2000;

    private readonly TurnBudget _budget = new(table.Turn);
    private readonly CopyPlacer _placer = new(table, agents, recovery, new CopyLauncher(table, defaultUser), principal);

    public void Run(IReadOnlyCollection<OfferPool> pools, Action<ServiceState, Action> guard)
    {
        // The demands of a service that is not planned yet may be out of date.
        table.Turn.Revive |= table.Deferred.Overlaps(table.Waiting);

        var shapes = GroupDemands();
        var forJobs = pools.Where(pool => !agents.IsDrained(pool.AgentId, pool.Offer.Hostname));
        int? priority = null;
        foreach (var shape in shapes)
        {
            if (priority != shape.Key.Priority) table.Jobs?.Matcher.Offer(forJobs, abovePriority: shape.Key.Priority, table.Turn);

            priority = shape.Key.Priority;
            var shortlist = new OfferShortlist(pools);
            foreach (var demand in shape.Where(demand => demand.Count > 0))
            {
                var service = demand.Service;
                var hasRun = _budget.TryRun(service.Principal, () => guard(service, () => Place(demand, shortlist)));
                service.SkippedSince = hasRun ? null : service.SkippedSince ?? table.Now;
                table.Turn.Revive |= !hasRun;
            }
        }

        var searches = new TurnBudget(table.Turn);
        foreach (var demand in shapes.SelectMany(shape => shape).Where(demand => demand.NeedRoom.Count > 0))
        {
            var hasRun = searches.TryRun(demand.Service.Principal, () => guard(demand.Service, () => _placer.FindRoom(demand, pools)));
            table.Turn.Revive |= !hasRun;
        }
    }

    private static Shape ShapeOf(LaunchDemand demand)
    {
        var task = demand.Definition.Task;
        return new(demand.Service.Definition.Priority, task.Role, task.Cpus, task.Mem, task.Disk, task.Gpus);
    }

    /// <summary>
    /// Among equal priorities, the team with the fewest copies comes first, and then its service that has waited longest.
    /// </summary>
    private List<IGrouping<Shape, LaunchDemand>> GroupDemands()
    {
        var waiting = table.Waiting.Except(table.Deferred);
        var oldestFirst = waiting.OrderBy(service => (service.SkippedSince ?? table.Now, service.Queue?.Since ?? table.Now));
        var teams = oldestFirst.GroupBy(service => service.Principal);
        var smallestFirst = teams.OrderBy(team => team.Sum(service => service.Copies.Count));
        var shapes = smallestFirst.SelectMany(team => team.SelectMany(service => service.Demands).GroupBy(ShapeOf));
        return [.. shapes.OrderByDescending(shape => shape.Key.Priority)];
    }

    private void Place(LaunchDemand demand, OfferShortlist shortlist)
    {
        shortlist.Narrow(demand.Definition.Task);
        var choice = new OfferChoice(table, agents, demand, shortlist.Pools);
        var refused = new Dictionary<OfferPool, OfferMismatch>();
        var size = DefinitionSizes.Of(demand.Definition);
        var left = Math.Clamp(TurnBudget.MaxBytes / (size + DefinitionSizes.PerTask), 1, LaunchesMax);
        while (demand.Count > 0 && left > 0 && choice.Best() is { } best)
        {
            switch (_placer.TryLaunch(demand, best, choice))
            {
                case LaunchAttempt.Launched launched:
                    table.Raise(ServiceEventType.StatusUpdate, launched.Copy);
                    choice.Took(best);
                    table.Turn.Bytes += size;
                    left--;
                    break;
                case LaunchAttempt.Refused refusal:
                    choice.Refuse(best, refusal.Mismatch);
                    refused[best] = refusal.Mismatch;
                    break;
            }
        }

        table.Turn.Revive |= left == 0;
        choice.KeepDeferred();
        foreach (var (why, count) in shortlist.RuledOut.Concat(refused.CountBy(pair => pair.Value)))
        {
            Decline(demand, why, count);
        }
    }

    private void Decline(LaunchDemand demand, OfferMismatch why, int count)
    {
        var queue = demand.Service.Queue!;
        demand.Service.Queue = queue with { Declined = queue.Declined.SetItem(why, queue.Declined.GetValueOrDefault(why) + count) };
        table.Show(demand.Service);
    }

    /// <summary>One comparison rules an offer out for all demands with the same role and amounts.</summary>
    private readonly record struct Shape(int Priority, string Role, double Cpus, double Mem, double Disk, double Gpus);
}
