namespace MesosOrleans.Services;

/// <summary>A certificate for one host, to be kept as a secret of a role.</summary>
internal sealed record AcmeOrder(string Role, string Host);

/// <summary>Spaces out the orders for each host, because authorities limit both failures and duplicates. Teams take turns.</summary>
internal sealed class AcmeRenewals
{
    private static readonly TimeSpan FirstDelay = TimeSpan.FromMinutes(2), MaxDelay = TimeSpan.FromHours(2);

    /// <summary>One wrong header must not let a certificate expire.</summary>
    private static readonly TimeSpan MaxRetryAfter = TimeSpan.FromDays(1);

    private readonly Dictionary<AcmeOrder, Attempt> _latest = [];
    private readonly Dictionary<string, long> _lastTurns = [];
    private long _turns;

    /// <summary>That of the cluster's account, once it is known.</summary>
    public string? Thumbprint { get; set; }

    public RenewalSchedule Schedule { get; } = new();

    public static string SecretOf(string host) => "acme/" + host;

    public bool MayTry(AcmeOrder order, DateTimeOffset now) => !_latest.TryGetValue(order, out var last) || now >= last.Next;

    /// <summary>The team with the lowest number has waited longest.</summary>
    public long LastTurnOf(string role) => _lastTurns.GetValueOrDefault(Teams.Of(role));

    /// <summary>Null unless the latest order has failed.</summary>
    public string? FailureOf(AcmeOrder order) => _latest.GetValueOrDefault(order) is { Failure: { } failure } last
        ? $"{failure}; the next attempt is at {last.Next.UtcDateTime:u}"
        : null;

    /// <summary>The delay also stops a loop of orders if the new certificate seems due at once, as it does with a wrong clock.</summary>
    public void RecordSuccess(AcmeOrder order, DateTimeOffset now) => Record(order, null, now, TimeSpan.Zero);

    /// <summary>The authority's Retry-After holds only for this order, because one team's rate limit must not stop the others.</summary>
    public void RecordFailure(AcmeOrder order, string reason, DateTimeOffset now, TimeSpan? retryAfter = null) =>
        Record(order, reason, now, Min(retryAfter ?? TimeSpan.Zero, MaxRetryAfter));

    private static TimeSpan Min(TimeSpan one, TimeSpan other) => one < other ? one : other;

    private void Record(AcmeOrder order, string? failure, DateTimeOffset now, TimeSpan retryAfter)
    {
        foreach (var forgotten in _latest.Where(one => now - one.Value.Next > MaxDelay).ToList()) _latest.Remove(forgotten.Key);

        _turns++;
        _lastTurns[Teams.Of(order.Role)] = _turns;

        var delay = _latest.TryGetValue(order, out var last) ? Min(2 * last.Delay, MaxDelay) : FirstDelay;
        var wait = retryAfter > delay ? retryAfter : delay;
        _latest[order] = new(now + wait, delay, failure);
    }

    private sealed record Attempt(DateTimeOffset Next, TimeSpan Delay, string? Failure);
}
