using System.Runtime.InteropServices;

namespace MesosOrleans.Values;

public readonly partial record struct Resources
{
    /// <summary>Matching entries are added, others appended. Ranges and sets are united.</summary>
    /// <exception cref="OverflowException">A sum exceeds 64 bits of thousandths.</exception>
    public static Resources operator +(Resources left, Resources right) => new(
        Plus("cpus", left._cpus, right._cpus), Plus("disk", left._disk, right._disk), Plus("mem", left._mem, right._mem), ResourceEntries.Plus(left.Rest, right.Rest));

    /// <summary>
    /// Matching entries are subtracted and dropped if nothing is left; entries of <paramref name="right"/> without a match are ignored.
    /// Scalars may become negative: check <see cref="Contains"/> before where that matters.
    /// </summary>
    /// <exception cref="OverflowException">A difference exceeds 64 bits of thousandths.</exception>
    public static Resources operator -(Resources left, Resources right) => new(
        Minus("cpus", left._cpus, right._cpus), Minus("disk", left._disk, right._disk), Minus("mem", left._mem, right._mem), ResourceEntries.Minus(left.Rest, right.Rest));

    /// <summary>
    /// True if <paramref name="other"/> &lt;= this: each of its entries has an entry of the same identity here that is at least
    /// as large. Roles do not stand in for each other; see <see cref="Find"/> for that.
    /// A volume or a MOUNT disk is only contained whole, and a shared volume any number of times.
    /// </summary>
    public bool Contains(Resources other) =>
        Covers(_cpus, other._cpus) && Covers(_disk, other._disk) && Covers(_mem, other._mem) && ResourceEntries.Contain(Rest, other.Rest);

    /// <summary>What both hold. A volume keeps the path and the creator that it has here.</summary>
    public Resources Intersect(Resources other) => new(
        Math.Max(0, Math.Min(_cpus, other._cpus)), Math.Max(0, Math.Min(_disk, other._disk)), Math.Max(0, Math.Min(_mem, other._mem)),
        ResourceEntries.Intersect(Rest, other.Rest));

    /// <summary>
    /// Picks <paramref name="wanted"/>, whatever its roles, out of these: first from <paramref name="role"/>, then from <c>*</c>, then from
    /// the other roles in order. The result is contained in these and says by its roles where each part comes from.
    /// What is not allocatable in <paramref name="wanted"/> (a negative scalar) asks for nothing.
    /// Volumes and PATH or MOUNT disks are never picked.
    /// </summary>
    /// <returns>The parts, or null if these do not hold as much.</returns>
    public Resources? Find(Resources wanted, string role)
    {
        ArgumentNullException.ThrowIfNull(role);
        if (role == Resource.AnyRole && wanted == wanted.Unreserved.Allocatable && Contains(wanted))
            return wanted;

        var (held, found) = (ToEntries(), new List<Resource>());
        foreach (var entry in wanted.Flatten().Entries)
        {
            if (!entry.IsAllocatable)
                continue;

            var missing = entry;
            for (var rank = 0; rank < 3 && !missing.IsNothing; rank++)
                missing = Take(held, missing, rank, role, found);
            if (!missing.IsNothing)
                return null;
        }
        return Of(CollectionsMarshal.AsSpan(found));
    }

    /// <summary>Moves what entries of one rank have of <paramref name="missing"/> to <paramref name="found"/>; returns the rest.</summary>
    private static Resource Take(Resource[] held, Resource missing, int rank, string role, List<Resource> found)
    {
        foreach (var entry in held)
        {
            if (entry.Name != missing.Name || entry.Type != missing.Type || entry.Disk is not null || Rank(entry.Role, role) != rank)
                continue;

            var part = entry.Common(missing);
            if (part.IsNothing)
                continue;

            found.Add(part);
            missing = missing.Minus(part);
        }
        return missing;
    }

    private static int Rank(string role, string preferred) => role == preferred ? 0 : role == Resource.AnyRole ? 1 : 2;

    private static long Plus(string name, long left, long right) => Resource.Sum(name, Resource.AnyRole, left, right);

    private static long Minus(string name, long left, long right) => left == 0 ? 0 : Resource.Difference(name, Resource.AnyRole, left, right);

    private static bool Covers(long held, long wanted) => wanted == 0 || (held != 0 && wanted <= held);
}
