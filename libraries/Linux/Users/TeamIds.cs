using System.Text;

namespace MesosOrleans.Linux;

/// <summary>One line of a user namespace's map of user or group IDs.</summary>
internal readonly record struct IdExtent(uint Inside, uint Outside, uint Count)
{
    /// <summary>A map in which two IDs change places, and all others stay.</summary>
    public static List<IdExtent> Swap(uint one, uint other)
    {
        if (one == other) return [new(0, 0, uint.MaxValue)];

        var low = Math.Min(one, other);
        var high = Math.Max(one, other);
        List<IdExtent> map = [Kept(0, low), new(low, high, 1), Kept(low + 1, high), new(high, low, 1), Kept(high + 1, uint.MaxValue)];
        return map.FindAll(extent => extent.Count > 0);

        static IdExtent Kept(uint first, uint end) => new(first, first, end - first);
    }
}

/// <summary>
/// The IDs of a team's user namespace. Root inside is the team's Unix user, and IDs 1 to 65,534 lie in a range that the cluster has
/// assigned, so a file has the same owner on every machine.
/// </summary>
/// <param name="UserId">The team's user on this machine.</param>
/// <param name="GroupId">That user's primary group.</param>
/// <param name="FirstId">The start of the team's range.</param>
/// <param name="Groups">Further groups of this machine that the namespace may have.</param>
internal sealed record TeamIds(uint UserId, uint GroupId, uint FirstId, uint[] Groups)
{
    public const uint RangeSize = 1 << 16;

    /// <summary>Systems with 16-bit IDs reserve this one, so no image has it.</summary>
    private const uint Spare = RangeSize - 1;

    /// <summary>The kernel takes a map in one write of less than a page.</summary>
    private const int MaxGroups = 128;

    public List<IdExtent> UserMap => MapOf(UserId);

    public List<IdExtent> GroupMap
    {
        get
        {
            var map = MapOf(GroupId);
            foreach (var group in Groups)
            {
                var inside = group < RangeSize ? RangeSize + group : group;
                var isTaken = map.Exists(one => one.Outside == group || one.Inside == inside);
                if (!isTaken && map.Count < MaxGroups) map.Add(new(inside, group, 1));
            }

            return map;
        }
    }

    public static bool IsInRange(uint id, uint firstId) => id >= firstId && id - firstId < RangeSize;

    /// <summary>The form of <c>/proc/PID/uid_map</c>.</summary>
    public static string Format(List<IdExtent> map)
    {
        var text = new StringBuilder();
        foreach (var one in map) text.Append(one.Inside).Append(' ').Append(one.Outside).Append(' ').Append(one.Count).Append('\n');
        return text.ToString();
    }

    /// <summary>Whether a user ID of the machine is one of the team's.</summary>
    public bool Owns(uint userId) => userId == UserId || IsInRange(userId, FirstId);

    /// <summary>The machine's ID of a user of the namespace, or null if the range is too small for it.</summary>
    public uint? OutsideUser(uint inside) => Outside(inside, UserId);

    public uint? OutsideGroup(uint inside) => Outside(inside, GroupId);

    /// <summary>The namespace's IDs of those of <see cref="Groups"/> that it has.</summary>
    public uint[] InsideGroups() => [.. GroupMap.FindAll(one => Groups.Contains(one.Outside)).ConvertAll(one => one.Inside)];

    private uint? Outside(uint inside, uint root)
    {
        if (inside == 0) return root;
        return inside < Spare ? FirstId + inside : null;
    }

    private List<IdExtent> MapOf(uint root)
    {
        List<IdExtent> map = [new(0, root, 1), new(1, FirstId + 1, Spare - 1)];

        // A backup that was taken outside the namespace names this number, and its restore must be able to set it.
        if (root >= Spare) map.Add(new(root, FirstId + Spare, 1));
        return map;
    }
}
