namespace MesosOrleans.Services;

/// <summary>Decides when the scheduler asks about the agents: regularly, and sooner when it needs more than the last answer had.</summary>
internal sealed class SurveyPacing
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1), ShortPause = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan HurriedPause = TimeSpan.FromMilliseconds(2), PausePerAgent = TimeSpan.FromMilliseconds(1);

    private (bool ListsAll, bool ReadsQuota) _last;
    private DateTimeOffset? _restedAt = DateTimeOffset.MinValue;

    public DateTimeOffset AskedAt { get; private set; }

    /// <summary>Null while a survey is under way.</summary>
    public DateTimeOffset? DueAt(bool listsAll, bool readsQuota, bool isHurried = false)
    {
        if (isHurried) return _restedAt + HurriedPause;

        var asksMore = (listsAll && !_last.ListsAll) || (readsQuota && !_last.ReadsQuota);
        return _restedAt + (asksMore ? ShortPause : Pause);
    }

    public AgentQuery Begin(AgentQuery query, DateTimeOffset now)
    {
        (_last, _restedAt, AskedAt) = ((query.ListsAll, query.ReadsQuota), null, now);
        return query;
    }

    public void End(AgentFacts? facts, DateTimeOffset now) => _restedAt = now + (PausePerAgent * (facts?.Agents?.Count ?? 0));
}
