using System.Numerics;

namespace MesosOrleans.Services;

/// <summary>Ended work, and what its removal frees in one share.</summary>
internal sealed record Eviction(EndedWork Work, Holding Holding);

/// <summary>Chooses the ended work that gives way, so that little is lost.</summary>
internal static class Evictions
{
    /// <summary>History that frees less than one such part of an excess is not worth losing for it.</summary>
    private const int WorthwhileDivisor = 64;

    /// <summary>The least loss comes first, then the largest. Of those that have about the same size, the oldest does.</summary>
    public static IEnumerable<Eviction> OfShare(IEnumerable<Eviction> candidates) => candidates
        .OrderBy(one => one.Work.Loss)
        .ThenByDescending(one => BitOperations.Log2((ulong)one.Holding.Amount))
        .ThenBy(one => one.Work.EndedAt);

    /// <summary>The least loss comes first, then the principal that would still have the most ended work.</summary>
    public static IEnumerable<Eviction> OfPool(IEnumerable<IEnumerable<Eviction>> shares) => shares.SelectMany(WithRest)
        .OrderBy(one => one.Eviction.Work.Loss)
        .ThenByDescending(one => one.Left)
        .Select(one => one.Eviction);

    /// <summary>
    /// Takes the first candidates that free enough, and spares those among them that the later ones make needless. If all together are not
    /// enough, it takes only history that frees a good part, because anything else would be lost in vain.
    /// </summary>
    /// <param name="ordered">The candidates.</param>
    /// <param name="needed">What must be freed.</param>
    /// <param name="slack">It is freed as well, if that is possible without losing any results.</param>
    public static List<Eviction> Choose(List<Eviction> ordered, long needed, long slack)
    {
        if (ordered.Sum(one => one.Holding.Amount) < needed)
        {
            return ordered.FindAll(one => one.Work.Loss == Loss.History && one.Holding.Amount >= needed / WorthwhileDivisor);
        }

        var cheap = ordered.Where(one => one.Work.Loss < Loss.Results).Sum(one => one.Holding.Amount);
        var missing = cheap >= needed + slack ? needed + slack : needed;
        var taken = 0;
        while (missing > 0 && taken < ordered.Count)
        {
            missing -= ordered[taken++].Holding.Amount;
        }

        List<Eviction> chosen = [];
        foreach (var one in ordered.Take(taken).Reverse())
        {
            if (one.Holding.Amount <= -missing) missing += one.Holding.Amount;
            else chosen.Add(one);
        }

        chosen.Reverse();
        return chosen;
    }

    private static IEnumerable<(Eviction Eviction, long Left)> WithRest(IEnumerable<Eviction> share)
    {
        var rest = share.Sum(one => one.Holding.Amount);
        foreach (var one in OfShare(share))
        {
            yield return (one, rest);
            rest -= one.Holding.Amount;
        }
    }
}
