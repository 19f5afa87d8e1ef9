using MesosOrleans.Values;
using ValueType = MesosOrleans.Values.ValueType;

namespace MesosOrleans.Allocation;

/// <summary>
/// What all clients of some <see cref="DrfSorter{T}"/>s share: the sum of the slaves' scalars that are not statically reserved. Sums are
/// exact and of 128 bits, so no slave, whatever it claims, overflows them.
/// </summary>
public sealed class DrfPool
{
    private readonly List<string> _names = ["cpus", "disk", "mem"];
    private Int128[] _totals = [];

    /// <summary>Rises with each change; shares of another version are stale.</summary>
    public long Version { get; private set; }

    public void Add(Resources resources) => Change(resources, 1);

    public void Subtract(Resources resources) => Change(resources, -1);

    /// <summary>The same shares in few entries, for resources that will be counted more than once.</summary>
    internal static Resources Condense(Resources resources)
    {
        if (!resources.HasDetails)
        {
            return resources;
        }

        var (cpus, disk, mem) = resources.Common;
        Resources others = default;
        foreach (var entry in resources.Others)
        {
            switch (Counts(entry) ? entry.Name : null)
            {
                case "cpus":
                    cpus += entry.Milli;
                    break;
                case "disk":
                    disk += entry.Milli;
                    break;
                case "mem":
                    mem += entry.Milli;
                    break;
                case not null:
                    others += Resources.Of(entry);
                    break;
            }
        }

        return Resources.OfCommon(cpus, disk, mem) + others;
    }

    /// <summary>Adds <paramref name="resources"/>, <paramref name="sign"/> times, to sums that are ordered as this pool's.</summary>
    internal void Sum(ref Int128[] sums, Resources resources, int sign)
    {
        Array.Resize(ref sums, _names.Count);
        var (cpus, disk, mem) = resources.Common;
        sums[0] += (Int128)cpus * sign;
        sums[1] += (Int128)disk * sign;
        sums[2] += (Int128)mem * sign;
        foreach (var entry in resources.Others)
        {
            if (Counts(entry))
            {
                var index = IndexOf(entry.Name);
                Array.Resize(ref sums, _names.Count);
                sums[index] += (Int128)entry.Milli * sign;
            }
        }
    }

    /// <summary>
    /// The dominant share of these sums; 0 of an empty pool. A quotient of doubles is correctly rounded, so equal fractions, as 3 of 9 and
    /// 6 of 18, are equal numbers and tie as they should.
    /// </summary>
    internal double DominantShare(Int128[] sums)
    {
        var dominant = 0.0;
        for (var i = 0; i < Math.Min(sums.Length, _totals.Length); i++)
        {
            if (_totals[i] > 0)
            {
                dominant = Math.Max(dominant, (double)sums[i] / (double)_totals[i]);
            }
        }

        return dominant;
    }

    // A role must not escape its share by reserving. A shared volume is left out, because each of its users would count it.
    private static bool Counts(Resource entry) => entry.Type == ValueType.Scalar
        && entry is { Role: Resource.AnyRole } or { Details.Stack: [{ Type: ReservationType.Dynamic }, ..], IsShared: false };

    private void Change(Resources resources, int sign)
    {
        Sum(ref _totals, resources, sign);
        Version++;
    }

    // A cluster has few names, so a walk beats a hash.
    private int IndexOf(string name)
    {
        for (var i = 0; i < _names.Count; i++)
        {
            if (_names[i] == name)
            {
                return i;
            }
        }

        _names.Add(name);
        return _names.Count - 1;
    }
}
