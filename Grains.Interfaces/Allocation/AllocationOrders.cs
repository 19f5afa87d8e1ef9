using System.Collections.Immutable;
using MesosOrleans.Protocol;

namespace MesosOrleans.Allocation;

/// <summary>What operators have ordered while the cluster runs. It outlives every silo.</summary>
[GenerateSerializer, Immutable, Alias("mesos.AllocationOrders")]
internal sealed record AllocationOrders
{
    /// <summary>Weights of roles, above 0, in place of those of <c>--weights</c>.</summary>
    [Id(0)]
    public ImmutableDictionary<string, double> Weights { get; init; } = ImmutableDictionary<string, double>.Empty;

    /// <summary>Slaves of which nothing is offered. Their tasks go on, except as <see cref="Drains"/> says.</summary>
    [Id(1)]
    public ImmutableHashSet<SlaveId> Deactivated { get; init; } = [];

    /// <summary>Those of them whose tasks are ended.</summary>
    [Id(2)]
    public ImmutableDictionary<SlaveId, SlaveDrain> Drains { get; init; } = ImmutableDictionary<SlaveId, SlaveDrain>.Empty;

    /// <summary>Host names and agent IDs that a drain, a roll or repair has taken out. Only the machines grain changes them.</summary>
    [Id(10)]
    internal ImmutableArray<string> Cordons { get => field.IsDefault ? [] : field; init; }

    /// <summary><see cref="Cordons"/> is sorted.</summary>
    internal bool IsCordoned(SlaveId slave, string hostname) => !Cordons.IsEmpty
        && (Cordons.BinarySearch(slave.Value, StringComparer.Ordinal) >= 0
            || Cordons.BinarySearch(hostname.ToLowerInvariant(), StringComparer.Ordinal) >= 0);

    /// <summary>The sick machines, of which only reservations are offered, sorted. Their tasks go on.</summary>
    [Id(11)]
    internal ImmutableArray<string> Withheld { get => field.IsDefault ? [] : field; init; }

    internal bool IsWithheld(string hostname) =>
        !Withheld.IsEmpty && Withheld.BinarySearch(hostname.ToLowerInvariant(), StringComparer.Ordinal) >= 0;

    /// <summary>The IDs of cordoned or sick agents that still offer all to the service scheduler. They are not stored.</summary>
    [Id(12)]
    internal ImmutableArray<string> Opened { get => field.IsDefault ? [] : field; init; }

    /// <summary>By agent ID: the amounts of each <see cref="AgentHold"/>. Only the service scheduler changes them.</summary>
    [Id(13)]
    internal ImmutableDictionary<string, Values.Resources> Holds { get => field ?? []; init; }

    /// <summary>Whether a cordon keeps the agent from every framework.</summary>
    internal bool IsClosed(SlaveId slave, string hostname) => IsCordoned(slave, hostname) && !Opened.Contains(slave.Value);

    internal bool OffersOnlyReservations(SlaveId slave, string hostname) => IsWithheld(hostname) && !Opened.Contains(slave.Value);

    internal AllocationOrders WithCordons(IEnumerable<string> cordons) =>
        this with { Cordons = [.. cordons.Order(StringComparer.Ordinal)] };

    /// <summary>Weights of all roles that have one.</summary>
    /// <param name="roles">As the flags say.</param>
    public IReadOnlyDictionary<string, double> Over(IReadOnlyDictionary<string, double> roles) => roles.ToImmutableDictionary().SetItems(Weights);

    /// <summary>Nothing of a slave is offered; a drain of it goes on.</summary>
    public AllocationOrders Deactivate(SlaveId slave) => Deactivated.Contains(slave) ? this : this with { Deactivated = Deactivated.Add(slave) };

    /// <summary>A slave is emptied, anew if it was before.</summary>
    public AllocationOrders Drain(SlaveId slave, SlaveDrain drain) => Deactivate(slave) with { Drains = Drains.SetItem(slave, drain) };

    /// <summary>Why a slave cannot be offered again; null: it can (Mesos 1.9 <c>src/master/http.cpp</c>).</summary>
    public string? ObjectionToReactivate(SlaveId slave) =>
        !Deactivated.Contains(slave) ? "Agent is not deactivated"
        : Drains.GetValueOrDefault(slave) is { IsDone: false } ? "Agent is still in the DRAINING state"
        : null;

    /// <summary>There are no orders about a slave any more.</summary>
    public AllocationOrders Forget(SlaveId slave) =>
        Deactivated.Contains(slave) ? this with { Deactivated = Deactivated.Remove(slave), Drains = Drains.Remove(slave) } : this;
}
