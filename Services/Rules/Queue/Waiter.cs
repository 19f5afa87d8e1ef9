using MesosOrleans.Connection;

namespace MesosOrleans.Services;

/// <summary>What the queue remembers of one service or job while it waits. A failover only starts these times anew.</summary>
internal sealed class Waiter(DateTimeOffset now)
{
    /// <summary>Without progress, a hold ends after this time, so that a task that never ends cannot keep room idle for good.</summary>
    private static readonly TimeSpan FirstHoldTime = TimeSpan.FromMinutes(10), MaxHoldTime = TimeSpan.FromDays(7);

    private static readonly TimeSpan FirstSearchPause = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan UselessAgentPause = TimeSpan.FromMinutes(2);

    private readonly Dictionary<string, DateTimeOffset> _avoided = [];
    private TimeSpan _searchPause = FirstSearchPause;

    /// <summary>Since when the work has waited without starting a task.</summary>
    public DateTimeOffset Since { get; } = now;

    public DateTimeOffset NextSearchAt { get; private set; } = now;

    /// <summary>It doubles with each hold that expires, so the work outlasts any task in the end.</summary>
    public TimeSpan HoldTime { get; private set; } = FirstHoldTime;

    /// <summary>Until then the work may preempt, but not wait in a hold.</summary>
    public DateTimeOffset RestsUntil { get; private set; }

    /// <summary>The last search would have found room, had no role a guarantee.</summary>
    public bool IsBehindGuarantee { get; set; }

    public void Searched(TimeSpan maxPause, DateTimeOffset at)
    {
        NextSearchAt = at + _searchPause;
        _searchPause = Backoff.Doubled(_searchPause, maxPause);
    }

    public void HoldExpired(DateTimeOffset at)
    {
        RestsUntil = at + FirstHoldTime;
        HoldTime = Backoff.Doubled(HoldTime, MaxHoldTime);
    }

    /// <summary>Room was coming on the agent and the work did not start, for a reason that the queue cannot see.</summary>
    public void Avoid(string agent, DateTimeOffset at) => _avoided[agent] = at + UselessAgentPause;

    public bool Avoids(string agent, DateTimeOffset at) => _avoided.TryGetValue(agent, out var until) && at < until;
}
