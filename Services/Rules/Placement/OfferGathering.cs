namespace MesosOrleans.Services;

/// <summary>Offers arrive one by one. This holds them briefly while a known agent that has not offered would spread better.</summary>
internal sealed class OfferGathering(ServiceTable table, AgentDirectory agents)
{
    /// <summary>These bound the work of one look. Larger demands simply wait for all known agents.</summary>
    private const int DemandsMax = 16, CopiesMax = 64;

    /// <summary>Longer than the default allocation interval, after which an offer that another framework has declined comes here.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1.5);

    public DateTimeOffset? Until { get; private set; }

    public bool NeedsAgents => Spreading.Any();

    private IEnumerable<LaunchDemand> Spreading => table.Waiting.SelectMany(service => service.Demands).Where(demand =>
        demand is { Count: > 0, Definition.EveryAgent: false, Service.Definition.Instances: > 1 }
        && (demand.Definition.Volumes.IsEmpty || demand.Numbers.Except(demand.Service.Copies.Select(copy => copy.Number)).Any()));

    public bool Waits(IReadOnlyCollection<OfferPool> offers, Action<ServiceState, Action> guard)
    {
        // Offers that time out meanwhile do not restart the wait, or a short --offer_timeout would prevent every launch.
        if (offers.Count == 0)
        {
            Until = table.Waiting.Count > 0 ? Until : null;
            return false;
        }

        var waits = false;
        foreach (var demand in Until <= table.Now ? [] : Spreading.Take(DemandsMax).ToList())
        {
            guard(demand.Service, () => waits = waits || CouldSpreadBetter(demand, offers));
        }

        table.Turn.Revive |= waits && Until is null;
        Until = waits ? Until ?? table.Now + Timeout : null;
        return waits;
    }

    private bool CouldSpreadBetter(LaunchDemand demand, IReadOnlyCollection<OfferPool> offers)
    {
        var task = demand.Definition.Task;
        var fitting = offers.Where(pool => OfferMatcher.Match(task, pool, demand.Peers, out _) is not null)
            .Select(pool => (Id: pool.Offer.SlaveId.Value, pool.Place)).ToList();
        if (fitting.Count == 0 || agents.Candidates(demand) is not { } known)
        {
            return fitting.Count > 0;
        }

        var offered = offers.Where(pool => pool.Offer.Role == task.Role).Select(pool => pool.Offer.SlaveId.Value);
        var (missing, spread) = (known.ExceptBy(offered, agent => agent.Id).ToList(), new Spread(demand));
        for (var count = 0; count < demand.Count && missing.Count > 0; count++)
        {
            var (id, place) = fitting.MinBy(agent => spread.RankOf(agent.Id, agent.Place));
            var rank = spread.RankOf(id, place);
            if (count == CopiesMax || missing.Exists(agent => spread.RankOf(agent.Id, agent.Place).CompareTo(rank) < 0))
            {
                return true;
            }

            spread.Add(id, place);
        }

        return false;
    }
}
