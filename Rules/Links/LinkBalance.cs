namespace MesosOrleans.Links;

/// <summary>A silo's HTTP address, and a number of links.</summary>
internal sealed record SiloLinks(string Master, int Count);

/// <summary>Decides when a silo sends agents to other silos. Each silo decides for itself, and only gives links away.</summary>
internal static class LinkBalance
{
    /// <summary>Each move costs a handshake, so a silo asks at most so many agents in a second.</summary>
    public const int MovesPerStep = 20;

    private const double ToleratedShare = 1.2;

    /// <summary>A smaller surplus costs less than moving it.</summary>
    private const int ToleratedSurplus = 10;

    /// <summary>Returns how many links should go to which silo now, or null.</summary>
    /// <param name="open">This silo's links.</param>
    /// <param name="reported">The other silos' links.</param>
    /// <param name="leaving">
    /// The target of each open link whose agent was asked to move. Such a link stays open for a while, and the target may not have its
    /// successor yet, so it counts as the target's. A silo would otherwise give the same surplus away twice.
    /// </param>
    public static SiloLinks? Plan(int open, IReadOnlyList<SiloLinks> reported, params IReadOnlyList<string> leaving)
    {
        var own = open - leaving.Count;
        var others = reported.Select(silo => silo with { Count = silo.Count + leaving.Count(target => target == silo.Master) }).ToList();
        var share = (own + others.Sum(silo => (double)silo.Count)) / (others.Count + 1);
        var surplus = own - share;
        if (own <= share * ToleratedShare || surplus <= ToleratedSurplus)
        {
            return null;
        }

        var emptiest = others.MinBy(silo => silo.Count)!;
        var room = share - emptiest.Count;
        var count = (int)Math.Ceiling(Math.Min(surplus, room));
        return emptiest with { Count = Math.Min(count, MovesPerStep) };
    }

    /// <summary>
    /// A silo that cannot read the cluster database does not learn that the others have declared it dead. It can tell only by their
    /// silence or their refusals.
    /// </summary>
    public static bool IsIsolated(bool isDatabaseDown, int otherSilos, int answers)
    {
        var hasMajority = 2 * (answers + 1) > otherSilos + 1;
        return isDatabaseDown && !hasMajority;
    }
}
