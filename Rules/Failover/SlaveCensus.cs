using MesosOrleans.Protocol;
using MesosOrleans.Sessions;

namespace MesosOrleans.Failover;

/// <summary>
/// Finds the slaves of frameworks whose grains were lost, with one question to each slave for all of them (design, "Failover").
/// <para>A search is complete when every admitted slave has answered a question that was sent after the search began, and its agent has
/// confirmed that answer. Nothing older is reused, so a lost or duplicate census does no harm.</para>
/// <para>After each <see cref="Read"/> the host calls <see cref="TryBeginPass"/>. In a pass it calls <see cref="BeginRound"/> if
/// <see cref="NeedsRegistry"/>, then <see cref="Record"/> for each of <see cref="Pending"/>, and always <see cref="EndPass"/>.</para>
/// </summary>
internal sealed class SlaveCensus(Func<Guid> newUuid)
{
    /// <summary>A search is dropped when its framework has not read it for this long.</summary>
    private static readonly TimeSpan SearchLifetime = TimeSpan.FromMinutes(1);

    /// <summary>A large pass is followed by a pause of this much for each call, which leaves time for registrations.</summary>
    private static readonly TimeSpan PausePerCall = TimeSpan.FromMicroseconds(200);

    /// <summary>The pause between passes doubles within these limits, so frameworks that return one by one share rounds.</summary>
    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(250), PauseMax = TimeSpan.FromSeconds(2);

    private readonly Guid _id = newUuid();
    private readonly Dictionary<Guid, Search> _searches = [];

    // The slaves that owe an answer, each with the first round that waits for it.
    private readonly Dictionary<SlaveId, long> _pending = [];
    private ILookup<FrameworkId, Search>? _searchesOfPass;
    private DateTimeOffset _nextPass;
    private DateTimeOffset _busySince;
    private long _round;
    private long _loadedRound;
    private long _completeRound;
    private int _calls;

    public bool NeedsRegistry => _loadedRound < _round;

    /// <summary>Names the question to the slaves. An agent's confirmation counts only for the round in which it was requested.</summary>
    public Epoch Round => new(_id, _round);

    public SlaveId[] Pending() => [.. _pending.Keys];

    public CensusPage Read(FrameworkId framework, CensusCursor cursor, DateTimeOffset now)
    {
        if (!_searches.TryGetValue(cursor.Search, out var search))
        {
            cursor = new(newUuid(), 0);
            _searches.Add(cursor.Search, search = new(framework, _round + 1));
        }

        search.ReadAt = now;
        return new(cursor with { Count = search.Found.Count }, [.. search.Found.Skip(cursor.Count)], search.Round <= _completeRound);
    }

    public bool TryBeginPass(DateTimeOffset now)
    {
        if (_searchesOfPass is not null || now < _nextPass)
        {
            return false;
        }

        foreach (var (id, _) in _searches.Where(search => now - search.Value.ReadAt > SearchLifetime))
        {
            _searches.Remove(id);
        }

        var open = _searches.Values.Where(search => search.Round > _completeRound).ToList();
        if (open.Count == 0)
        {
            return false;
        }

        _round = Math.Max(_round, open.Max(search => search.Round));
        _busySince = now - _nextPass > PauseMax ? now : _busySince;
        (_searchesOfPass, _calls) = (open.ToLookup(search => search.Framework), 0);
        return true;
    }

    /// <summary>Takes the admitted slaves, which the host has read during this pass.</summary>
    public void BeginRound(IEnumerable<SlaveId> admitted)
    {
        foreach (var slave in admitted)
        {
            _pending.TryAdd(slave, _loadedRound + 1);
        }

        _loadedRound = _round;
    }

    public void Record(SlaveId slave, CensusAnswer answer)
    {
        _calls++;
        var concerned = answer.State == CensusState.AskDirectly
            ? _searchesOfPass!.SelectMany(searches => searches)
            : answer.Frameworks.SelectMany(framework => _searchesOfPass![framework]);
        foreach (var search in concerned)
        {
            search.Add(slave);
        }

        if (answer.State != CensusState.Pending)
        {
            _pending.Remove(slave);
        }
    }

    public void EndPass(DateTimeOffset now)
    {
        _completeRound = _pending.Count == 0 ? _loadedRound : _pending.Values.Min() - 1;
        var backoff = Math.Clamp((now - _busySince).Ticks, PauseMin.Ticks, PauseMax.Ticks);
        _nextPass = now.AddTicks(Math.Max(backoff, PausePerCall.Ticks * _calls));
        _searchesOfPass = null;
    }

    private sealed record Search(FrameworkId Framework, long Round)
    {
        private readonly HashSet<SlaveId> _known = [];

        public List<SlaveId> Found { get; } = [];

        public DateTimeOffset ReadAt { get; set; }

        public void Add(SlaveId slave)
        {
            if (_known.Add(slave))
            {
                Found.Add(slave);
            }
        }
    }
}
