namespace MesosOrleans.Services;

/// <summary>What a user loses with some ended work, from the least to the most.</summary>
internal enum Loss
{
    /// <summary>Something newer has taken its place, or it never began.</summary>
    History,

    Job,

    /// <summary>A failure that nobody may have seen, or results that nobody may have collected.</summary>
    Results,
}

/// <summary>Something that has ended, and that no live work needs. <c>Remove</c> does nothing if it is gone already.</summary>
internal sealed record EndedWork(DateTimeOffset EndedAt, Loss Loss, Holding[] Holdings, Action<Turn> Remove);

internal interface IEndedWorkSource
{
    /// <summary>What had ended by this time. The holdings of a whole leave out those of its parts.</summary>
    IEnumerable<EndedWork> Find(DateTimeOffset until);
}

/// <summary>
/// Lets ended work give way. <see cref="SharedCapacity"/> admits new work as if the ended work were gone, and this removes it at the end of
/// the turn, so a refused request removes nothing. Nothing goes while there is room:
/// <list type="number">
/// <item>A principal that has grown beyond half of a pool loses its own. Others cannot move that limit.</item>
/// <item>If a whole pool is still overfull, the principal with the most ended work in it loses first.</item>
/// </list>
/// <see cref="Evictions"/> chooses what goes.
/// </summary>
internal sealed class EndedWorkCollector
{
    /// <summary>A user who waits for a run must get to see its end.</summary>
    public static readonly TimeSpan MinAge = TimeSpan.FromMinutes(1);

    /// <summary>A search reads all jobs and services, so one that has left little room is not repeated at once.</summary>
    public static readonly TimeSpan SearchPause = TimeSpan.FromSeconds(5);

    /// <summary>A collection frees this part of the limit as well, so that searches are rare.</summary>
    private const int SlackDivisor = 32;

    private readonly SharedCapacity _capacity;
    private readonly IEndedWorkSource[] _sources;
    private DateTimeOffset _now, _nextCount, _nextCollection;

    public EndedWorkCollector(SharedCapacity capacity, IEndedWorkSource[] sources, Turn turn)
    {
        _capacity = capacity;
        _sources = sources;
        _now = turn.Now;
        capacity.CountEnded = CountIfStale;
    }

    public void Begin(Turn turn) => _now = turn.Now;

    public void Collect(Turn turn)
    {
        if (turn.Now < _nextCollection) return;

        var grown = _capacity.TakeGrown();
        if (!IsOverfull(grown)) return;

        var candidates = Search().SelectMany(work => work.Holdings, (work, holding) => new Eviction(work, holding))
            .ToLookup(one => ShareKey.Of(one.Holding));
        var hasSlack = true;
        foreach (var share in grown)
        {
            var limit = share.Pool.LargestShare;
            hasSlack &= Trim(Evictions.OfShare(candidates[share]), () => _capacity.HeldIn(share) - limit, limit / SlackDivisor, turn);
        }

        foreach (var pool in SharedPool.All.Where(IsOverfull))
        {
            var ordered = Evictions.OfPool(candidates.Where(share => share.Key.Pool == pool));
            hasSlack &= Trim(ordered, () => _capacity.CountedIn(pool) - pool.Capacity, pool.Capacity / SlackDivisor, turn);
        }

        if (!hasSlack) _nextCollection = turn.Now + SearchPause;
    }

    /// <summary>Removes work until nothing is in excess. Returns false if it had to, and could not free the slack as well.</summary>
    private static bool Trim(IEnumerable<Eviction> ordered, Func<long> excess, long slack, Turn turn)
    {
        if (excess() <= 0) return true;

        // Work that has gone with its job, or for another pool, frees nothing now, so one choice may not be enough.
        var left = ordered.ToList();
        while (excess() > 0 && Evictions.Choose(left, excess(), slack) is [_, ..] chosen)
        {
            chosen.ForEach(one => one.Work.Remove(turn));
            left = [.. left.Except(chosen)];
        }

        return excess() <= -slack;
    }

    private bool IsOverfull(SharedPool pool) => _capacity.CountedIn(pool) > pool.Capacity;

    private bool IsOverfull(List<ShareKey> grown) =>
        grown.Exists(share => _capacity.HeldIn(share) > share.Pool.LargestShare || IsOverfull(share.Pool));

    private void CountIfStale()
    {
        if (_now >= _nextCount) Search();
    }

    private List<EndedWork> Search()
    {
        var found = _sources.SelectMany(source => source.Find(_now - MinAge)).ToList();
        _capacity.SetEnded(found.SelectMany(work => work.Holdings));
        _nextCount = _now + SearchPause;
        return found;
    }
}
