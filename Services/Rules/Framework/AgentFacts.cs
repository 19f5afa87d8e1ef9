using System.Collections.Immutable;
using MesosOrleans.Allocation;
using MesosOrleans.Protocol;
using MesosOrleans.Quota;
using MesosOrleans.Slaves;
using MesosOrleans.Values;

namespace MesosOrleans.Services;

/// <summary>What the scheduler needs to know besides the operators' orders. Each part has a cost in a large cluster.</summary>
/// <param name="ListsAll">The scheduler needs the list of agents.</param>
/// <param name="ReadsQuota">The scheduler needs the roles' usage.</param>
/// <param name="Inspect">The agents whose tasks and volumes the scheduler needs.</param>
internal sealed record AgentQuery(bool ListsAll, bool ReadsQuota, ImmutableArray<string> Inspect)
{
    /// <summary>The drained or sick agents that should still offer to the scheduler, sorted.</summary>
    public ImmutableArray<string> Opened { get; init; } = [];

    /// <summary>The stored holds. The allocator must read them again if it has others.</summary>
    public ImmutableDictionary<string, Resources> Holds { get; init; } = [];

    public bool HasHoldsOf(AllocationOrders orders) => Holds.Count == orders.Holds.Count && Holds.All(orders.Holds.Contains);
}

/// <summary>What offers do not tell, and a framework outside the silos would read from <c>/machines</c> and <c>/slaves</c>.</summary>
/// <param name="Draining">Agent IDs, and host names in lower case.</param>
/// <param name="Deactivated">Agent IDs.</param>
/// <param name="Agents">The reachable agents by ID. It is null unless the query asked for them.</param>
internal sealed record AgentFacts(
    ImmutableHashSet<string> Draining, ImmutableHashSet<string> Deactivated, IReadOnlyDictionary<string, SlaveInfo>? Agents)
{
    /// <summary>The facts are no older than this.</summary>
    public DateTimeOffset AskedAt { get; init; }

    public ImmutableArray<SlaveInfo> Unreachable { get; init; } = [];

    /// <summary>The inspected agents that are connected. Any other agent's view proves nothing.</summary>
    public ImmutableArray<SlaveView> Inspected { get; init; } = [];

    /// <summary>The roles that use more than their limit, and so would not get back what they free. Null unless asked for.</summary>
    public ImmutableHashSet<string>? OverQuota { get; init; }

    /// <summary>The roles that have a limit. Null unless asked for.</summary>
    public ImmutableHashSet<string>? Limited { get; init; }

    /// <summary>Null unless asked for.</summary>
    public UsageReport? Usage { get; init; }

    /// <summary>The room that the allocator keeps from other frameworks, by agent ID. The views are newer than this.</summary>
    public ImmutableDictionary<string, Resources> Holds { get; init; } = [];

    /// <summary>The host names, in lower case, of the machines that offer only their reservations.</summary>
    public ImmutableHashSet<string> Sick { get; init; } = [];

    public AddressOwners Owners { get; init; } = AddressOwners.None;

    public static AgentFacts Of(
        AllocationOrders orders, IEnumerable<SlaveInfo>? agents, Func<SlaveId, bool> isUnreachable, IEnumerable<SlaveView> views,
        UsageReport? usage)
    {
        var byOutage = agents?.ToLookup(agent => isUnreachable(agent.Id!.Value));

        // No task must be stopped to make room on an agent that gets no new work.
        var closed = orders.Deactivated.Union(views.Where(view => view.NeedsUpgrade).Select(view => view.Info.Id!.Value));
        return new(
            [.. orders.Cordons, .. orders.Drains.Keys.Select(id => id.Value)], [.. closed.Select(id => id.Value)],
            byOutage?[false].ToDictionary(agent => agent.Id!.Value.Value))
        {
            Usage = usage,
            Holds = orders.Holds,
            Sick = [.. orders.Withheld],
            Unreachable = [.. byOutage?[true] ?? []],
            Inspected = [.. views.Where(view => view.Connected)],
            Limited = usage?.Roles.Where(role => role.Value.Quota.Limits.Count > 0).Select(role => role.Key).ToImmutableHashSet(),
            OverQuota = usage?.Roles
                .Where(role => role.Value.Quota.Limits.Any(limit => role.Value.Consumed.GetValueOrDefault(limit.Key) > limit.Value))
                .Select(role => role.Key).ToImmutableHashSet(),
        };
    }

    public bool IsSameAs(AgentFacts other) => Draining.SetEquals(other.Draining) && Deactivated.SetEquals(other.Deactivated)
        && Owners.IsSameAs(other.Owners)
        && (OverQuota ?? []).SetEquals(other.OverQuota ?? []) && Agents?.Count == other.Agents?.Count
        && (Agents == other.Agents || Agents!.All(pair => other.Agents!.TryGetValue(pair.Key, out var agent)
            && agent.Resources == pair.Value.Resources && AgentPlace.Of(agent) == AgentPlace.Of(pair.Value)));

    /// <summary>The reachable agents that have the address of an unreachable one.</summary>
    public IEnumerable<string> Successors(IReadOnlySet<string> of)
    {
        var addresses = Unreachable.Where(agent => of.Contains(agent.Id!.Value.Value)).Select(AddressOf).ToHashSet();
        return Agents?.Where(pair => addresses.Contains(AddressOf(pair.Value))).Select(pair => pair.Key) ?? [];
    }

    /// <summary>The unreachable or awaited agents whose address a connected agent has. Their processes and tasks are gone.</summary>
    public HashSet<string> Replaced(IEnumerable<string> awaited)
    {
        var taken = Inspected.Where(view => Agents?.ContainsKey(view.Info.Id!.Value.Value) == true).Select(view => AddressOf(view.Info))
            .ToHashSet();
        var absent = awaited.Except(Inspected.Select(view => view.Info.Id!.Value.Value)).Select(id => Agents?.GetValueOrDefault(id))
            .OfType<SlaveInfo>().Concat(Unreachable);
        return [.. absent.Where(agent => taken.Contains(AddressOf(agent))).Select(agent => agent.Id!.Value.Value)];
    }

    private static (string Host, string? Ip, int Port) AddressOf(SlaveInfo agent) => (agent.Hostname, agent.Ip, agent.Port);
}
