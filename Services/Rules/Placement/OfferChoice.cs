namespace MesosOrleans.Services;

/// <summary>Chooses among one turn's offers for one demand, and defers those of agents that have their share.</summary>
internal sealed class OfferChoice
{
    private readonly ServiceTable _table;
    private readonly AgentDirectory _agents;
    private readonly LaunchDemand _demand;
    private readonly SpreadWait? _wait;
    private readonly List<OfferPool> _open, _deferred = [];

    /// <summary>An offer can use up the role's limit, so keeping it would prevent the others.</summary>
    private readonly bool _hasLimit;

    private bool _hasChanged;
    private int _ahead;

    public OfferChoice(ServiceTable table, AgentDirectory agents, LaunchDemand demand, List<OfferPool> fitting)
    {
        (_table, _agents, _demand, _open) = (table, agents, demand, [.. fitting]);
        (_wait, _hasLimit) = (demand.Service.SpreadWait, agents.HasLimit(demand.Definition.Task.Role));
        _wait?.Expected ??= agents.Candidates(demand.Definition);
    }

    private Spread Spread => field ??= NewSpread();

    public OfferPool? Best()
    {
        if (_open.Count == 0 && _hasChanged)
        {
            _open.AddRange(_deferred);
            _deferred.Clear();
            _hasChanged = false;
        }

        // Tasks may have been killed for this room.
        return _open.Find(pool => pool.Hold?.Work == _demand.Service.Id && !pool.Served.ContainsKey(_demand.Service.Id))
            ?? _open.MinBy(pool =>
                GpuPacking.RankOf(_demand.Definition.Task, pool.Left, pool.IsKeptWhole, Spread.RankOf(pool.AgentId, pool.Place)));
    }

    /// <summary>Call this before a copy takes a new place.</summary>
    public bool Defers(OfferPool pool)
    {
        if (_wait is null || pool.Hold?.Work == _demand.Service.Id
            || (_wait.Expected is not null && !Spares(pool)
                && Spread.IsWithinShare(pool.Offer.SlaveId.Value, pool.Place, _demand.Count, out _ahead)))
        {
            return false;
        }

        _deferred.Add(pool);
        return _open.Remove(pool);
    }

    /// <summary>Leaves the lower numbers to agents that have yet to offer, so that the copies stay spread after scaling down.</summary>
    public int NumberAmong(List<int> open) => open[Math.Min(_ahead, Math.Min(open.Count, _demand.Count) - 1)];

    public void Took(OfferPool pool)
    {
        Spread.Add(pool.Offer.SlaveId.Value, pool.Place);
        _hasChanged = true;
        if (_hasLimit)
        {
            _wait?.Prolong(_table.Now);
        }
    }

    public void Refuse(OfferPool pool, OfferMismatch why)
    {
        _open.Remove(pool);
        // A small offer does not show that its agent is full, because the rest may be on offer to another role.
        var isFinal = (pool.IsUsed && !_hasLimit) || why is OfferMismatch.UnfulfilledConstraint or OfferMismatch.AgentMaintenance;
        if (isFinal && _wait?.Expected?.Remove(pool.Offer.SlaveId.Value) == true)
        {
            Spread.Expect(pool.Offer.SlaveId.Value, pool.Place, -1);
            _hasChanged = true;
        }
    }

    public void KeepDeferred()
    {
        foreach (var pool in _demand.Count > 0 ? _deferred : [])
        {
            var until = _wait!.Defer(pool, _table.Now, isExpected: !GpuPacking.HasGpus(pool.Left));
            _table.Wake(_demand.Service, until);
            pool.YieldsQuota |= _hasLimit && _wait.Expected is not null;
            pool.KeptUntil = pool.KeptUntil < until ? pool.KeptUntil : until;
        }
    }

    /// <summary>Work without GPUs leaves a GPU machine alone while other machines may still offer.</summary>
    private bool Spares(OfferPool pool) => _demand.Definition.Task.Gpus == 0 && GpuPacking.HasGpus(pool.Left)
        && _wait?.Expected is { Count: > 0 } expected && !expected.ContainsKey(pool.Offer.SlaveId.Value);

    private Spread NewSpread()
    {
        var spread = new Spread(_demand, _agents);
        foreach (var (agent, place) in _wait?.Expected ?? [])
        {
            spread.Expect(agent, place, 1);
        }

        return spread;
    }
}
