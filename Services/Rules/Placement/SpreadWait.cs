namespace MesosOrleans.Services;

/// <summary>
/// Offers arrive one by one, so an agent gets only its share while a service waits for the offers of others. The first period expects all
/// known agents, and the second only those that had room left. After that the service takes any offer.
/// </summary>
internal sealed class SpreadWait(DateTimeOffset queuedAt)
{
    /// <summary>Longer than the default allocation interval, after which an offer that another framework has declined comes here.</summary>
    public static readonly TimeSpan Period = TimeSpan.FromSeconds(1.5);

    private Dictionary<string, AgentPlace> _deferred = [];
    private int _periods;

    public DateTimeOffset QueuedAt => queuedAt;

    /// <summary>Null until the scheduler has a list of the agents.</summary>
    public Dictionary<string, AgentPlace>? Expected { get; set; }

    /// <summary>The end of the period. It is null while no offer is deferred.</summary>
    public DateTimeOffset? Until { get; private set; }

    public DateTimeOffset Defer(OfferPool pool, DateTimeOffset now, bool isExpected)
    {
        if (isExpected)
        {
            _deferred[pool.Offer.SlaveId.Value] = pool.Place;
        }

        return Until ??= now + Period;
    }

    public void Prolong(DateTimeOffset now) => Until = Until is null ? null : now + Period;

    public void EndPeriod() => (Expected, _deferred, Until) = (++_periods == 1 ? _deferred : [], [], null);
}
