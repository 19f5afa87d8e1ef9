using MesosOrleans.Values;

namespace MesosOrleans.Allocation;

/// <summary>
/// The free reservations of one slave, grouped by role. An allocation asks for many roles' part of a slave, and the groups spare it
/// a walk over every labelled entry for each of them.
/// </summary>
internal sealed class FreeReservations
{
    private readonly Group[] _groups;

    private FreeReservations(Group[] groups) => _groups = groups;

    public bool IsEmpty => Array.TrueForAll(_groups, static group => group.Free.IsEmpty);

    /// <summary>Null if nothing is reserved.</summary>
    public static FreeReservations? Of(Resources available)
    {
        Group[] groups = [];
        foreach (var entry in available.Others)
        {
            if (entry.Role != Resource.AnyRole && !Has(groups, entry.Role))
            {
                groups = [.. groups, new(entry.Role, available.ForRole(entry.Role))];
            }
        }

        return groups.Length == 0 ? null : new(groups);
    }

    /// <summary>What is reserved for the role or one of its ancestors.</summary>
    public ReservedPart For(string role)
    {
        ReservedPart sum = default;
        foreach (ref readonly var group in _groups.AsSpan())
        {
            if (!group.Free.IsEmpty && RolePath.IsWithin(role, group.Role))
            {
                sum = new(sum.Resources + group.Free, sum.IsInherited || group.Role.Length < role.Length, sum.IsOfUse || group.IsOfUse);
            }
        }

        return sum;
    }

    public void Remove(string role, Resources taken)
    {
        foreach (ref var group in _groups.AsSpan())
        {
            if (RolePath.IsWithin(role, group.Role))
            {
                group = new(group.Role, group.Free - taken);
            }
        }
    }

    /// <summary>Removes all of the role's own reservations, and returns them condensed.</summary>
    public Resources RemoveOwn(string role)
    {
        foreach (ref var group in _groups.AsSpan())
        {
            if (group.Role == role)
            {
                var condensed = group.Condensed;
                group = new(role, default);
                return condensed;
            }
        }

        return default;
    }

    private static bool Has(Group[] groups, string role)
    {
        foreach (ref readonly var group in groups.AsSpan())
        {
            if (group.Role == role)
            {
                return true;
            }
        }

        return false;
    }

    private readonly record struct Group(string Role, Resources Free)
    {
        public Resources Condensed { get; } = DrfPool.Condense(Free);

        public bool IsOfUse { get; } = AllocationSlave.IsOfUse(Free);
    }
}

/// <summary>The free reservations that a role may be offered.</summary>
/// <param name="Resources">All of them.</param>
/// <param name="IsInherited">Some are an ancestor's.</param>
/// <param name="IsOfUse">They are known to be worth an offer by themselves.</param>
internal readonly record struct ReservedPart(Resources Resources, bool IsInherited, bool IsOfUse);
