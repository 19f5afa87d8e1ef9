namespace MesosOrleans.Services;

/// <summary>The offers that may still be large enough for the tasks of one role and size.</summary>
internal sealed class OfferShortlist(IEnumerable<OfferPool> pools)
{
    public List<OfferPool> Pools { get; private set; } = [.. pools];

    /// <summary>How many offers have left the list, by cause.</summary>
    public Dictionary<OfferMismatch, int> RuledOut { get; } = [];

    public void Narrow(TaskTemplate task)
    {
        var remaining = new List<OfferPool>(Pools.Count);
        foreach (var pool in Pools)
        {
            if (FindMismatch(task, pool) is { } mismatch)
            {
                RuledOut[mismatch] = RuledOut.GetValueOrDefault(mismatch) + 1;
            }
            else
            {
                remaining.Add(pool);
            }
        }

        Pools = remaining;
    }

    private static OfferMismatch? FindMismatch(TaskTemplate task, OfferPool pool)
    {
        if (!pool.IsFor(task))
        {
            return OfferMismatch.UnfulfilledRole;
        }

        // A copy that returns to its volume may also use what is withheld for it.
        if (pool.Withheld.Count > 0)
        {
            return null;
        }

        return FitRule.CheckAmounts(task, pool.Left).FirstOrDefault()?.Mismatch;
    }
}
