using MesosOrleans.Values;

namespace MesosOrleans.Allocation;

/// <summary>
/// One that holds a part of a <see cref="DrfPool"/>: a role, or a framework. It keeps its account also while no sorter has it.
/// </summary>
public sealed class DrfClient<T>(DrfPool pool, T item, string name, double weight = 1)
{
    private Int128[] _held = [];
    private double _weight = weight;

    public T Item { get; } = item;

    public string Name { get; } = name;

    /// <summary>
    /// The dominant share by the weight, of the totals at the last change of either (<see cref="DrfSorter{T}.Order"/> makes it
    /// current).
    /// </summary>
    public double Share { get; private set; }

    /// <summary>How often it was given something.</summary>
    public long Allocations { get; private set; }

    internal double CurrentShare => pool.DominantShare(_held) / _weight;

    internal DrfSorter<T>? Sorter { get; set; }

    /// <summary>It is given something: a larger share, and an allocation more.</summary>
    public void Allocate(Resources resources)
    {
        var at = Place();
        pool.Sum(ref _held, resources, 1);
        Allocations++;
        Settle(at);
    }

    /// <summary>It turns out to hold something.</summary>
    public void Hold(Resources resources) => Change(resources, 1);

    /// <summary>It holds something no longer.</summary>
    public void Release(Resources resources) => Change(resources, -1);

    /// <summary>Its share counts by another weight.</summary>
    public void Weigh(double weight)
    {
        var at = Place();
        _weight = weight;
        Settle(at);
    }

    /// <summary>A client that was away counts its allocations from 0 (rule 7.6).</summary>
    public void ResetAllocations()
    {
        var at = Place();
        Allocations = 0;
        Settle(at);
    }

    /// <summary>A client of weight 1 that holds the same.</summary>
    internal DrfClient<T> CopyHoldings() => new(pool, Item, Name) { _held = [.. _held] };

    internal void Refresh() => Share = CurrentShare;

    private void Change(Resources resources, int sign)
    {
        var at = Place();
        pool.Sum(ref _held, resources, sign);
        Settle(at);
    }

    // The place is found by the old keys, so before they change.
    private int Place() => Sorter?.IndexOf(this) ?? -1;

    private void Settle(int at)
    {
        Refresh();
        Sorter?.Settle(at);
    }
}
