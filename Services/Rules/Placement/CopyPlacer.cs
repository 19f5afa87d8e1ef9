using MesosOrleans.Values;

namespace MesosOrleans.Services;

/// <summary>What became of one offer for one copy.</summary>
internal abstract record LaunchAttempt
{
    public sealed record Launched(CopyState Copy) : LaunchAttempt;

    public sealed record Refused(OfferMismatch Mismatch) : LaunchAttempt;

    /// <summary>The copy waits for an offer that spreads its service better.</summary>
    public sealed record Deferred : LaunchAttempt;
}

/// <summary>Chooses which copy an offer could be for, and launches that copy if <see cref="FitRule"/> finds nothing in the way.</summary>
internal sealed class CopyPlacer(ServiceTable table, AgentDirectory agents, Recovery recovery, CopyLauncher launcher, string principal)
{
    public LaunchAttempt TryLaunch(LaunchDemand demand, OfferPool pool, OfferChoice choice) =>
        demand.Definition.Volumes.IsEmpty ? TryStateless(demand, pool, choice) : TryResident(demand, pool, choice);

    /// <summary>Looks for room for one replacement, counting what its predecessor would free on the same agent.</summary>
    public void FindRoom(LaunchDemand demand, IEnumerable<OfferPool> pools)
    {
        var task = demand.Definition.Task;
        var byAgent = demand.NeedRoom.ToLookup(copy => copy.Task.AgentId);
        foreach (var pool in pools.Where(pool => pool.IsFor(task) && !agents.IsDeactivated(pool.AgentId)))
        {
            var predecessor = byAgent[pool.AgentId].FirstOrDefault();
            if (HasRoomForReplacement(demand, pool, predecessor))
            {
                var replaced = predecessor ?? demand.NeedRoom[0];
                replaced.RoomSeenAt = table.Now;
                table.Touch(demand.Service);
                return;
            }
        }
    }

    /// <summary>The directory has already applied the constraints of a service that runs on every agent.</summary>
    private static WorkNeeds NeedsOfNewCopy(LaunchDemand demand, Peers peers) => WorkNeeds.OfNewCopy(demand.Definition, peers) with
    {
        IsAgentChosen = demand.Agents is not null,
        Rank = QueueRank.Of(demand.Service)
    };

    private static WorkNeeds NeedsOfReturn(LaunchDemand demand, CopyState copy, bool mayCreateVolumes) =>
        WorkNeeds.OfReturningCopy(demand.Definition, copy.Task.InstanceId, mayCreateVolumes) with { GrowsVolumes = true };

    /// <summary>An agent that Mesos still runs takes no operations.</summary>
    private static bool HasRoomToGrow(LaunchDemand demand, OfferPool pool, CopyState copy)
    {
        var needs = NeedsOfReturn(demand, copy, mayCreateVolumes: false);
        var room = Room.In(copy.Resources + pool.LeftFor(QueueRank.Of(demand.Service)), needs);
        return !pool.Offer.IsOfMesosAgent && !FitRule.CheckRoom(needs.Task, room).Any();
    }

    private static List<int> FindVacantNumbers(LaunchDemand demand, string agentId, List<CopyState> owners)
    {
        if (!demand.Definition.EveryAgent)
        {
            return [.. demand.Numbers.Except(owners.Select(copy => copy.Number))];
        }

        if (owners.Exists(copy => copy.Task.AgentId == agentId))
        {
            return [];
        }

        return [CopyNumbers.LowestFree(demand.Service.Copies)];
    }

    private bool WaitsFor(OfferPool pool, CopyState copy, LaunchDemand demand)
    {
        if (!copy.HasEnded || !pool.Withheld.ContainsKey(copy.Task.InstanceId) || copy.Record.IsSuperseded || table.IsPaused(copy))
        {
            return false;
        }

        return demand.Agents?.Contains(pool.AgentId) ?? demand.Numbers.Contains(copy.Number);
    }

    private bool HasRoomForReplacement(LaunchDemand demand, OfferPool pool, CopyState? predecessor)
    {
        var task = demand.Definition.Task;
        var isAllowed = demand.Service.IsInPlace
            ? predecessor is not null
            : FindObjection(demand, pool, NeedsOfNewCopy(demand, demand.Peers)) is null;
        if (!isAllowed)
        {
            return false;
        }

        if (predecessor is not null && VolumeGrowth.IsNeeded(predecessor, demand.Definition))
        {
            return HasRoomToGrow(demand, pool, predecessor);
        }

        var freed = predecessor?.FreedFor(task) ?? Resources.Empty;
        var room = new Room(freed, pool.LeftFor(QueueRank.Of(demand.Service)).Where(entry => WorkNeeds.MayUse(task, entry)));
        return !FitRule.CheckRoom(task, room).Any();
    }

    private Misfit? FindObjection(LaunchDemand demand, OfferPool pool, WorkNeeds needs)
    {
        var agent = pool.Profile with { IsLeaving = agents.IsLeaving(pool.AgentId, pool.Offer.Hostname, demand.Definition) };
        if (OfferMatcher.FindObjection(needs, pool, agent) is { } misfit)
        {
            return misfit;
        }

        // A holder returns to its volume, wherever the others are.
        var isReturningHolder = needs.Instance is not null && needs.Task.Mounts.IsEmpty;
        if (!isReturningHolder && FitRule.CheckHome(launcher.Setups.Volumes.HomeOf(demand.Definition), pool.AgentId) is { } elsewhere)
        {
            return elsewhere;
        }

        return demand.Agents?.Contains(pool.AgentId) == false ? new Misfit.HasCopy() : null;
    }

    private LaunchAttempt TryStateless(LaunchDemand demand, OfferPool pool, OfferChoice choice)
    {
        var needs = NeedsOfNewCopy(demand, demand.Peers);
        if (FindObjection(demand, pool, needs) is { } objection)
        {
            return new LaunchAttempt.Refused(objection.Mismatch);
        }

        var room = pool.RoomFor(needs);
        if (FitRule.CheckRoom(needs.Task, room).FirstOrDefault() is { } shortage)
        {
            return new LaunchAttempt.Refused(shortage.Mismatch);
        }

        if (choice.Defers(pool))
        {
            return new LaunchAttempt.Deferred();
        }

        var placement = OfferMatcher.Pick(needs.Task, pool, room, table.PortsTakenOn(pool.Offer.Hostname));
        var number = demand.Definition.EveryAgent ? TakeNumberOf(pool.AgentId, demand.Service) : choice.NumberAmong(demand.Numbers);
        var instance = table.Turn.NewInstanceId(demand.Definition.Id, number);
        return new LaunchAttempt.Launched(launcher.Launch(demand, pool, placement, instance, number, null));
    }

    /// <summary>Forgets the copy that has ended on this agent. Its successor gets its number, unless another copy has that too.</summary>
    private int TakeNumberOf(string agentId, ServiceState service)
    {
        if (service.Copies.FirstOrDefault(copy => copy.HasEnded && copy.Task.AgentId == agentId) is not { } former)
        {
            return CopyNumbers.LowestFree(service.Copies);
        }

        table.Remove(former);
        var isTaken = service.Copies.Any(copy => copy.Number == former.Number);
        return isTaken ? CopyNumbers.LowestFree(service.Copies) : former.Number;
    }

    /// <summary>A copy returns to its volumes if it can. Only a number that has no volumes gets new ones.</summary>
    private LaunchAttempt TryResident(LaunchDemand demand, OfferPool pool, OfferChoice choice)
    {
        var owners = demand.Service.Copies.Where(copy => !copy.Record.IsWiped).ToList();
        var isDrained = agents.IsDrained(pool.AgentId, pool.Offer.Hostname);
        var mismatch = isDrained ? OfferMismatch.AgentMaintenance : OfferMismatch.NoCorrespondingReservationFound;
        foreach (var former in owners.Where(copy => WaitsFor(pool, copy, demand)))
        {
            var attempt = TryReturn(demand, pool, former);
            if (attempt is not LaunchAttempt.Refused refusal)
            {
                return attempt;
            }

            mismatch = refusal.Mismatch;
        }

        // A service that waits for its deletion claims no orphans, so a new volume could hide the one that has its data.
        var vacant = FindVacantNumbers(demand, pool.AgentId, owners);
        if (vacant.Count == 0 || recovery.NewVolumesPause is not null || demand.Service.Record.IsDeleted)
        {
            return new LaunchAttempt.Refused(mismatch);
        }

        var needs = NeedsOfNewCopy(demand, new Peers(owners.Select(copy => copy.Place)));
        if (FindObjection(demand, pool, needs) is { } objection)
        {
            return new LaunchAttempt.Refused(objection.Mismatch);
        }

        if (choice.Defers(pool))
        {
            return new LaunchAttempt.Deferred();
        }

        var room = pool.RoomFor(needs);
        if (FitRule.CheckRoom(needs.Task, room).FirstOrDefault() is { } shortage)
        {
            return new LaunchAttempt.Refused(shortage.Mismatch);
        }

        var number = choice.NumberAmong(vacant);
        var instance = table.Turn.NewInstanceId(demand.Definition.Id, number);
        var placement = VolumeMatcher.Reserve(demand.Definition, instance, pool, room, principal, table.PortsTakenOn(pool.Offer.Hostname));
        return new LaunchAttempt.Launched(launcher.Launch(demand, pool, placement, instance, number, null));
    }

    private LaunchAttempt TryReturn(LaunchDemand demand, OfferPool pool, CopyState former)
    {
        var instance = former.Task.InstanceId;
        var needs = NeedsOfReturn(demand, former, former.HasNeverRun && !pool.Offer.IsOfMesosAgent);
        if (FindObjection(demand, pool, needs) is { } objection)
        {
            return new LaunchAttempt.Refused(objection.Mismatch);
        }

        pool.Release(instance);
        var room = pool.RoomFor(needs);
        if (FitRule.CheckRoom(needs.Task, room).FirstOrDefault() is { } shortage)
        {
            VolumeMatcher.WithholdRoom(former, pool);
            return new LaunchAttempt.Refused(shortage.Mismatch);
        }

        VolumeGrowth.Grow(room.Additions, pool);
        var placement = VolumeMatcher.Reserve(demand.Definition, instance, pool, room, principal, table.PortsTakenOn(pool.Offer.Hostname));
        if (room.Additions.Count > 0)
        {
            // The copy's room stays out of the offer. No other version may try it now, because it would miss the resized volumes.
            VolumeMatcher.WithholdRoom(former, pool);
            pool.Withheld.Remove(instance);
            return new LaunchAttempt.Refused(OfferMismatch.NoCorrespondingReservationFound);
        }

        return new LaunchAttempt.Launched(launcher.Launch(demand, pool, placement, instance, former.Number, former));
    }
}
