namespace MesosOrleans.Services;

/// <summary>Matches one turn's offers with the waiting copies. Each copy takes the offer that spreads its service best.</summary>
internal sealed class LaunchRound(ServiceTable table, AgentDirectory agents, Recovery recovery, string defaultUser, string principal)
{
    /// <summary>The most copies that one service starts in a turn.</summary>
    public const int LaunchesMax = 2000;

    private readonly TurnBudget _budget = new(table.Turn);

    public void Run(IReadOnlyCollection<OfferPool> pools, Action<ServiceState, Action> guard)
    {
        // The demands of a service that is not planned yet may be out of date.
        table.Turn.Revive |= table.Deferred.Overlaps(table.Waiting);
        var teams = table.Waiting.Except(table.Deferred).OrderBy(one => (one.SkippedSince ?? table.Now, one.Queue?.Since ?? table.Now))
            .GroupBy(service => service.Principal).OrderBy(team => team.Sum(service => service.Copies.Count));

        // One comparison rules an offer out for all demands with the same role and amounts.
        var shapes = teams.SelectMany(team => team.SelectMany(service => service.Demands).GroupBy(demand =>
            demand.Definition.Task is var task ? (task.Role, task.Cpus, task.Mem, task.Disk, task.Gpus) : default)).ToList();
        foreach (var shape in shapes)
        {
            var (fitting, lacks) = (pools.ToList(), new Dictionary<OfferMismatch, int>());
            foreach (var demand in shape.Where(demand => demand.Count > 0))
            {
                var service = demand.Service;
                var hasRun = _budget.TryRun(service.Principal, () => guard(service, () => Place(demand, fitting, lacks)));
                service.SkippedSince = hasRun ? null : service.SkippedSince ?? table.Now;
                table.Turn.Revive |= !hasRun;
            }
        }

        var searches = new TurnBudget(table.Turn);
        foreach (var demand in shapes.SelectMany(shape => shape).Where(demand => demand.NeedRoom.Count > 0))
        {
            table.Turn.Revive |= !searches.TryRun(demand.Service.Principal, () => guard(demand.Service, () => FindRoom(demand, pools)));
        }
    }

    private void Place(LaunchDemand demand, List<OfferPool> fitting, Dictionary<OfferMismatch, int> lacks)
    {
        var (task, refused) = (demand.Definition.Task, new Dictionary<OfferPool, OfferMismatch>());
        fitting.RemoveAll(pool => Lack(pool) is { } lack && (lacks[lack] = lacks.GetValueOrDefault(lack) + 1) > 0);
        var choice = new OfferChoice(table, agents, demand, fitting);
        var size = DefinitionSizes.Of(demand.Definition);
        var left = Math.Clamp(TurnBudget.MaxBytes / (size + DefinitionSizes.PerTask), 1, LaunchesMax);
        while (demand.Count > 0 && left > 0 && choice.Best() is { } best)
        {
            if (TryLaunch(demand, best, choice, out var why) is { } copy)
            {
                table.Raise(ServiceEventType.StatusUpdate, copy);
                choice.Took(best);
                table.Turn.Bytes += size;
                table.Turn.Revive |= --left == 0;
            }
            else if (choice.Refuse(best, why))
            {
                refused[best] = why;
            }
        }

        choice.KeepDeferred();
        foreach (var (why, count) in lacks.Concat(refused.CountBy(pair => pair.Value)))
        {
            Decline(demand, why, count);
        }

        OfferMismatch? Lack(OfferPool pool) => pool.Offer.Role != task.Role ? OfferMismatch.UnfulfilledRole
            : pool.Withheld.Count > 0 ? null
            : OfferMatcher.Shortage(task, pool.Left);
    }

    /// <summary>Looks for room for one replacement, counting what its predecessor would free on the same agent.</summary>
    private void FindRoom(LaunchDemand demand, IEnumerable<OfferPool> pools)
    {
        var (service, byAgent) = (demand.Definition, demand.NeedRoom.ToLookup(copy => copy.Task.AgentId));
        foreach (var pool in pools.Where(pool => pool.Offer.Role == service.Task.Role && !agents.IsDeactivated(pool.Offer.SlaveId.Value)))
        {
            var local = byAgent[pool.Offer.SlaveId.Value].FirstOrDefault();
            var freed = local?.Resources.Where(entry => !entry.IsVolume && (local.HasVolumes || OfferMatcher.MayUse(service.Task, entry)));
            var isAllowed = demand.Service.IsInPlace ? local is not null : Objection(demand, pool, demand.Peers) is null;
            var free = OfferMatcher.Usable(service.Task, pool);
            if (isAllowed && OfferMatcher.Pick(service.Task, pool, freed ?? default, free, out _) is not null)
            {
                (local ?? demand.NeedRoom[0]).RoomSeenAt = table.Now;
                table.Touch(demand.Service);
                return;
            }
        }
    }

    /// <summary>A copy that belongs to its agent also starts in a maintenance window, since it has nowhere else to go.</summary>
    private OfferMismatch? Objection(LaunchDemand demand, OfferPool pool, IEnumerable<AgentPlace> peers) =>
        agents.IsLeaving(pool.Offer.SlaveId.Value, pool.Offer.Hostname, demand.Definition) ? OfferMismatch.AgentMaintenance
        : demand.Agents is { } open ? open.Contains(pool.Offer.SlaveId.Value) ? null : OfferMismatch.UnfulfilledConstraint
        : OfferMatcher.Objection(demand.Definition.Task, pool, peers);

    private CopyState? TryLaunch(LaunchDemand demand, OfferPool pool, OfferChoice choice, out OfferMismatch why)
    {
        var (service, agent) = (demand.Definition, pool.Offer.SlaveId.Value);
        if (!service.Volumes.IsEmpty)
        {
            return TryLaunchResident(demand, pool, choice, out why);
        }

        var objection = Objection(demand, pool, demand.Peers);
        why = objection ?? default;
        if (objection is not null
            || OfferMatcher.Pick(service.Task, pool, default, OfferMatcher.Usable(service.Task, pool), out why) is not { } placement
            || choice.Defers(pool))
        {
            return null;
        }

        var former = service.EveryAgent ? demand.Service.Copies.FirstOrDefault(copy => copy.HasEnded && copy.Task.AgentId == agent) : null;
        if (former is not null)
        {
            table.Remove(former);
        }

        var number = !service.EveryAgent ? choice.NumberAmong(demand.Numbers)
            : former is not null && demand.Service.Copies.All(copy => copy.Number != former.Number) ? former.Number
            : CopyNumbers.LowestFree(demand.Service.Copies);
        return Launch(demand, pool, placement, InstanceIds.New(service.Id, number, table.Turn), number, null);
    }

    /// <summary>A copy returns to its volumes whatever the constraints say. Only a number that has no volumes gets new ones.</summary>
    private CopyState? TryLaunchResident(LaunchDemand demand, OfferPool pool, OfferChoice choice, out OfferMismatch why)
    {
        var (service, agent) = (demand.Definition, pool.Offer.SlaveId.Value);
        var all = demand.Service.Copies.Where(copy => !copy.Record.IsWiped).ToList();
        why = agents.IsDrained(agent, pool.Offer.Hostname) ? OfferMismatch.AgentMaintenance : OfferMismatch.NoCorrespondingReservationFound;
        foreach (var former in why == OfferMismatch.AgentMaintenance ? [] : all.Where(copy => copy.HasEnded
            && pool.Withheld.ContainsKey(copy.Task.InstanceId) && (demand.Agents?.Contains(agent) ?? demand.Numbers.Contains(copy.Number))))
        {
            pool.Release(former.Task.InstanceId);
            var mayCreate = former.Record is { HasReachedAgent: false, Task.StartedAt: null };
            if (VolumeMatcher.Match(service, former.Task.InstanceId, mayCreate, pool, principal, out why) is { } beside)
            {
                return Launch(demand, pool, beside, former.Task.InstanceId, former.Number, former);
            }

            VolumeMatcher.WithholdRoom(former, pool);
        }

        var vacant = !service.EveryAgent ? demand.Numbers.Except(all.Select(copy => copy.Number)).ToList()
            : all.Exists(copy => copy.Task.AgentId == agent) ? []
            : [CopyNumbers.LowestFree(demand.Service.Copies)];

        // A service that waits for its deletion claims no orphans, so a new volume could hide the one that has its data.
        if (vacant.Count == 0 || recovery.NewVolumesHold is not null || demand.Service.Record.IsDeleted)
        {
            return null;
        }

        if (Objection(demand, pool, all.Select(copy => copy.Place)) is { } objection)
        {
            why = objection;
            return null;
        }

        if (choice.Defers(pool))
        {
            return null;
        }

        var number = choice.NumberAmong(vacant);
        var instance = InstanceIds.New(service.Id, number, table.Turn);
        return VolumeMatcher.Match(service, instance, mayCreate: true, pool, principal, out why) is { } placement
            ? Launch(demand, pool, placement, instance, number, null)
            : null;
    }

    /// <summary>After a restore it skips one number for each second since the last known launch, so no task ID comes twice.</summary>
    private int NextIncarnation(CopyState? former) => former is null ? 1
        : former.Task.Incarnation + 1 + (former.Record.IsRestored ? (int)Math.Max(0, (table.Now - former.Task.StagedAt).TotalSeconds) : 0);

    private CopyState Launch(LaunchDemand demand, OfferPool pool, Placement placement, string instance, int number, CopyState? former)
    {
        var (service, offer) = (demand.Definition, pool.Offer);
        var task = new ServiceTask
        {
            InstanceId = instance,
            Incarnation = NextIncarnation(former),
            Index = number,
            ServiceId = service.Id,
            AgentId = offer.SlaveId.Value,
            Host = offer.Hostname,
            Attributes = pool.Place.Attributes,
            Ports = [.. placement.HostPorts.OfType<int>()],
            Version = service.Version,
            ConfigVersion = service.ConfigVersion,
            Role = offer.Role,
            StagedAt = table.Now,
            Ready = service.ReadinessCheck is null ? null : false,
            VolumeIds = VolumeMatcher.VolumeIds(service, instance),
        };
        task = task with { Containers = PodTaskBuilder.ContainersOf(service.Task.Pod, task.Id) };
        ServiceTaskBuilder.Build(service, task, placement, defaultUser).ForEach(pool.Launch);
        demand.Count--;
        demand.Numbers.Remove(number);
        demand.Peers.Add(pool.Place);
        demand.Agents?.Remove(task.AgentId);
        demand.Service.Queue = demand.Service.Queue! with { UsedOffers = demand.Service.Queue.UsedOffers + 1 };
        // A group that was too large for another copy may be a smallest one now.
        table.Turn.Revive |= service.Task.Constraints.Any(constraint => constraint.Operator == ConstraintOperator.GroupBy);
        if (former is not null)
        {
            table.Remove(former);
        }

        return table.Add(new CopyRecord
        {
            Task = task,
            AgentIp = offer.Ip,
            AgentPort = offer.Port,
            AgentSession = offer.SlaveEpoch.Number,
            Resources = placement.Resources,
            HasReachedAgent = former is { Record.HasReachedAgent: true },
        });
    }

    private void Decline(LaunchDemand demand, OfferMismatch why, int count)
    {
        var queue = demand.Service.Queue!;
        demand.Service.Queue = queue with { Declined = queue.Declined.SetItem(why, queue.Declined.GetValueOrDefault(why) + count) };
        table.Show(demand.Service);
    }
}
