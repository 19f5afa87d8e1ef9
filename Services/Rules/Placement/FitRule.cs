using MesosOrleans.Values;

namespace MesosOrleans.Services;

/// <summary>
/// Says whether a copy or a run fits an agent, and what is in the way. Placement asks about an offer and stops at the first misfit. The
/// explanation of a wait and the preview of a drain ask about all that an agent has, and show every misfit of the first step that fails.
/// A condition that is added to one of the three steps therefore holds for all of them.
/// </summary>
/// <remarks>What the allocator decides, such as quota, is not part of this rule: an offer has passed those checks.</remarks>
internal static class FitRule
{
    /// <summary>The first misfit of the two steps that do not depend on the task's share of the resources, or null.</summary>
    public static Misfit? FindObjection(WorkNeeds needs, AgentProfile agent, Resources free)
    {
        if (CheckAgent(needs, agent).FirstOrDefault() is { } lasting)
        {
            return lasting;
        }

        return CheckAvailability(needs, agent, free).FirstOrDefault();
    }

    /// <summary>Step one: what rules the agent out, even if it were empty.</summary>
    public static IEnumerable<Misfit> CheckAgent(WorkNeeds needs, AgentProfile agent)
    {
        if (needs.CreatesVolumes && agent.IsRunByMesos)
        {
            yield return new Misfit.RunByMesos();
        }

        if (needs.IsAgentChosen)
        {
            yield break;
        }

        foreach (var misfit in CheckPlace(needs.Task, agent.Place, needs.Peers))
        {
            yield return misfit;
        }
    }

    /// <summary>Step two: why the agent takes no such work at present.</summary>
    public static IEnumerable<Misfit> CheckAvailability(WorkNeeds needs, AgentProfile agent, Resources free)
    {
        if (agent.IsLeaving)
        {
            yield return new Misfit.Leaving();
        }

        // Work that belongs to its agent has nowhere else to go.
        if (needs.BelongsToAgent)
        {
            yield break;
        }

        if (agent.IsInMaintenance)
        {
            yield return new Misfit.MaintenanceWindow();
        }

        if (agent.IsKeptWhole && GpuHeadroom.WouldSplit(needs.Task, free))
        {
            yield return new Misfit.KeptWhole();
        }
    }

    /// <summary>Step three: what the task lacks in the room that it may use.</summary>
    public static IEnumerable<Misfit> CheckRoom(TaskTemplate task, Room room)
    {
        foreach (var misfit in room.MissingVolumes)
        {
            yield return misfit;
        }

        var all = room.All;
        foreach (var shortage in CheckAmounts(task, all))
        {
            yield return shortage.Name == "disk" ? shortage.Including(room.NewRootDisk) : shortage;
        }

        if (CheckPorts(task, all) is { } ports)
        {
            yield return ports;
        }
    }

    /// <summary>The part of step one that the volumes of a group decide.</summary>
    public static Misfit? CheckHome(VolumeHome? home, string agentId) =>
        home is null || home.AgentId == agentId ? null : new Misfit.NotHome(home);

    /// <summary>The part of step one that constraints, regions and the kernel decide.</summary>
    public static IEnumerable<Misfit> CheckPlace(TaskTemplate task, AgentPlace place, Peers peers)
    {
        foreach (var constraint in task.Constraints)
        {
            if (!Constraints.Fits(constraint, place, peers))
            {
                yield return new Misfit.BrokenConstraint(constraint);
            }
        }

        if (place.IsTooFarFor(task))
        {
            yield return new Misfit.OtherRegion();
        }

        if (place.LacksUserNamespaces && MayNeedUserNamespace(task))
        {
            yield return new Misfit.NoUserNamespace();
        }
    }

    /// <summary>The part of step three that takes four comparisons. It rules most offers out before the dearer checks run.</summary>
    public static IEnumerable<Misfit.TooLittle> CheckAmounts(TaskTemplate task, Resources resources)
    {
        foreach (var (name, amount) in TaskAmounts.ScalarsOf(task))
        {
            var held = resources.Milli(name);
            if (held < amount)
            {
                yield return new Misfit.TooLittle(name, amount, held);
            }
        }
    }

    /// <summary>The scheduler does not know which users are a team's, so every one but root counts.</summary>
    private static bool MayNeedUserNamespace(TaskTemplate task)
    {
        var containers = task.Pod?.Containers.Select(container => container.Task) ?? [task];
        return containers.Any(one => TaskBuilder.ImageOf(one) is not null && (one.User ?? task.User) is not (null or UnnamedUsers.Root));
    }

    private static Misfit? CheckPorts(TaskTemplate task, Resources resources)
    {
        var free = HostPorts.In(resources);
        var required = HostPorts.RequiredBy(task);
        if (!free.Contains(required))
        {
            return new Misfit.PortsMissing(required);
        }

        var wanted = HostPorts.CountDynamic(task);
        var held = HostPorts.Numbers(free - required).Take(wanted).Count();
        if (held < wanted)
        {
            return new Misfit.TooFewPorts(wanted, held);
        }

        return null;
    }
}
