namespace MesosOrleans.Services;

/// <summary>Matches one turn's offers with the waiting copies. The offers take turns, which spreads a service over the agents.</summary>
internal sealed class LaunchRound(ServiceTable table, AgentDirectory agents, string defaultUser, string principal)
{
    /// <summary>Bounds the size of a turn's write.</summary>
    private const int LaunchesMax = 2000;

    private readonly List<Shape> _shapes =
    [
        .. table.Waiting.OrderBy(service => service.Queue!.Since).SelectMany(service => service.Demands)
            .GroupBy(demand => demand.Definition.Task is var task ? (task.Role, task.Cpus, task.Mem, task.Disk, task.Gpus) : default)
            .Select(demands => new Shape([.. demands])),
    ];

    public void Run(IEnumerable<OfferPool> pools)
    {
        var turns = new Queue<IEnumerator<CopyState>>(pools.OrderByDescending(pool => pool.Left.Cpus).Select(Fill));
        for (var launches = 0; launches < LaunchesMax && turns.TryDequeue(out var turn);)
        {
            if (turn.MoveNext())
            {
                table.Raise(ServiceEventType.StatusUpdate, turn.Current);
                turns.Enqueue(turn);
                launches++;
            }
        }

        table.Turn.Revive |= turns.Count > 0;
        foreach (var shape in _shapes)
        {
            foreach (var (why, count) in shape.Declined)
            {
                shape.Demands.ForEach(demand => Decline(demand, why, count));
            }
        }
    }

    private IEnumerator<CopyState> Fill(OfferPool pool)
    {
        foreach (var shape in _shapes)
        {
            for (var index = 0; (index = shape.NextWaiting(index)) < shape.Demands.Count;)
            {
                var demand = shape.Demands[index];
                var task = demand.Definition.Task;
                if ((pool.Offer.Role == task.Role ? OfferMatcher.Shortage(task, pool.Left) : OfferMismatch.UnfulfilledRole) is { } lack)
                {
                    shape.Declined[lack] = shape.Declined.GetValueOrDefault(lack) + 1;
                    break;
                }

                if (TryLaunch(demand, pool, out var why) is { } copy)
                {
                    yield return copy;
                }
                else
                {
                    Decline(demand, why, 1);
                    index++;
                }
            }
        }
    }

    private CopyState? TryLaunch(LaunchDemand demand, OfferPool pool, out OfferMismatch why)
    {
        var (service, agent) = (demand.Definition, pool.Offer.SlaveId.Value);
        var objection = agents.IsLeaving(agent, pool.Offer.Hostname, service) ? OfferMismatch.AgentMaintenance
            : demand.Agents?.Contains(agent) == false ? OfferMismatch.UnfulfilledConstraint
            : (OfferMismatch?)null;
        why = objection ?? default;
        return objection is not null ? null
            : !service.Volumes.IsEmpty ? TryLaunchResident(demand, pool, out why)
            : OfferMatcher.Match(service.Task, pool, demand.Peers, out why) is { } placement
                ? Launch(demand, pool, placement, ServiceTaskBuilder.NewInstanceId(service, table.Turn), null)
            : null;
    }

    /// <summary>A copy returns to its volumes whatever the constraints say. New volumes are made only if there are too few.</summary>
    private CopyState? TryLaunchResident(LaunchDemand demand, OfferPool pool, out OfferMismatch why)
    {
        var (service, all) = (demand.Definition, demand.Service.Copies.Where(copy => !copy.Record.IsWiped).ToList());
        var offered = pool.Left.List.Select(VolumeMatcher.OwnerOf).ToHashSet();
        // A volume that was scaled away has old data, and must not stand in for one whose copy has just ended.
        var due = all.Where(copy => copy.HasEnded).OrderByDescending(copy => copy.Record.EndedAt)
            .Take(service.EveryAgent ? all.Count : demand.Count).ToList();
        var former = due.Find(copy => offered.Contains(copy.Task.InstanceId));
        if (former is null)
        {
            var hasEnough = service.EveryAgent
                ? all.Exists(copy => copy.Task.AgentId == pool.Offer.SlaveId.Value)
                : all.Count >= service.Instances;
            if ((hasEnough ? OfferMismatch.NoCorrespondingReservationFound
                : OfferMatcher.Objection(service.Task, pool, all.Select(copy => copy.Place))) is { } objection)
            {
                why = objection;
                return null;
            }
        }

        var instance = former?.Task.InstanceId ?? ServiceTaskBuilder.NewInstanceId(service, table.Turn);
        return VolumeMatcher.Match(service, instance, mayCreate: former is null, pool, principal, out why) is { } placement
            ? Launch(demand, pool, placement, instance, former)
            : null;
    }

    private CopyState Launch(LaunchDemand demand, OfferPool pool, Placement placement, string instance, CopyState? former)
    {
        var (service, offer) = (demand.Definition, pool.Offer);
        var task = new ServiceTask
        {
            InstanceId = instance,
            Incarnation = (former?.Task.Incarnation ?? 0) + 1,
            ServiceId = service.Id,
            AgentId = offer.SlaveId.Value,
            Host = offer.Hostname,
            Attributes = offer.Attributes,
            Ports = [.. placement.HostPorts.OfType<int>()],
            Version = service.Version,
            ConfigVersion = service.ConfigVersion,
            Role = offer.Role,
            StagedAt = table.Now,
            Ready = service.ReadinessCheck is null ? null : false,
            VolumeIds = VolumeMatcher.VolumeIds(service, instance),
        };
        pool.Launch(ServiceTaskBuilder.Build(service, task, placement, defaultUser));
        demand.Count--;
        demand.Peers.Add(pool.Place);
        demand.Agents?.Remove(task.AgentId);
        demand.Service.Queue = demand.Service.Queue! with { UsedOffers = demand.Service.Queue.UsedOffers + 1 };
        // A group that was too large for another copy may be a smallest one now.
        table.Turn.Revive |= service.Task.Constraints.Any(constraint => constraint.Operator == ConstraintOperator.GroupBy);
        if (former is not null)
        {
            table.Remove(former);
        }

        return table.Add(new CopyRecord { Task = task, AgentIp = offer.Ip, HasReachedAgent = former is not null });
    }

    private void Decline(LaunchDemand demand, OfferMismatch why, int count)
    {
        var queue = demand.Service.Queue!;
        demand.Service.Queue = queue with { Declined = queue.Declined.SetItem(why, queue.Declined.GetValueOrDefault(why) + count) };
        table.Show(demand.Service);
    }

    /// <summary>Demands for the same role and amounts. One comparison rules an offer out for all of them.</summary>
    private sealed class Shape(List<LaunchDemand> demands)
    {
        private int _first;

        public List<LaunchDemand> Demands => demands;

        public Dictionary<OfferMismatch, int> Declined { get; } = [];

        public int NextWaiting(int from)
        {
            var next = demands.FindIndex(Math.Max(from, _first), demand => demand.Count > 0) is >= 0 and var found ? found : demands.Count;
            return from <= _first ? _first = next : next;
        }
    }
}
