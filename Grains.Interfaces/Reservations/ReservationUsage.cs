using System.Collections.Immutable;
using MesosOrleans.Protocol;
using MesosOrleans.Values;

namespace MesosOrleans.Reservations;

/// <summary>A dynamic reservation or a volume, as listings show it.</summary>
/// <param name="Resource">The entry of the agent's total.</param>
/// <param name="FrameworkId">The framework that made it; null for an operator.</param>
/// <param name="UnusedSince">Null while a task or an executor uses any of it.</param>
[GenerateSerializer, Immutable, Alias("mesos.ReservationUse")]
public sealed record ReservationUse(
    [property: Id(0)] Resource Resource, [property: Id(1)] FrameworkId? FrameworkId, [property: Id(2)] DateTimeOffset? UnusedSince);

/// <summary>Tracks who made each dynamic reservation and volume of one agent, and since when it is unused.</summary>
internal sealed class ReservationUsage
{
    private static readonly Comparer<Resource> ByIdentity = Comparer<Resource>.Create((a, b) => a.CompareIdentity(b));

    /// <summary>Compared by reference. Most steps of a slave leave both lists alone, and need not walk its reservations.</summary>
    private (Resource[]? Total, Resource[]? Used) _observed;

    public ImmutableArray<ReservationUse> All { get; private set; } = [];

    public void Restore(ImmutableArray<ReservationUse> stored)
    {
        All = [.. stored.OrderBy(use => use.Resource, ByIdentity)];
        _observed = default;
    }

    /// <summary>Call after the total or its use has changed. New entries count as made by <paramref name="madeBy"/>.</summary>
    /// <returns>True if <see cref="All"/> has changed.</returns>
    public bool Observe(Resources total, Resources used, DateTimeOffset now, FrameworkId? madeBy = null)
    {
        if ((All.IsEmpty && !total.HasDetails) || _observed == (total.Rest, used.Rest))
        {
            return false;
        }

        _observed = (total.Rest, used.Rest);
        var before = All;
        var known = before.Select(use => use.Resource).ToArray();
        All = [.. total.Rest.Where(entry => entry.IsDynamicallyReserved || entry.IsVolume).Select(entry =>
        {
            var former = Array.BinarySearch(known, entry, ByIdentity) is >= 0 and var index ? before[index] : null;
            var isUsed = Array.BinarySearch(used.Rest, entry, ByIdentity) >= 0;
            return new ReservationUse(entry, former is null ? madeBy : former.FrameworkId, isUsed ? null : former?.UnusedSince ?? now);
        })];
        return !All.SequenceEqual(before);
    }
}
