namespace MesosOrleans.Router.Table;

/// <summary>A copy, and how it wants the traffic of one address.</summary>
internal sealed record Target(Backend Backend, CopyRoute Route);

/// <summary>Chooses among the copies that serve one address: in round-robin order, or by a client's affinity.</summary>
/// <param name="targets">The copies.</param>
/// <param name="whenEmpty">What a client is told if there are none.</param>
internal sealed class Balancer(Target[] targets, Failure whenEmpty)
{
    /// <summary>Bounds the time that a request spends on copies that do not answer.</summary>
    private const int MaxAttempts = 8;

    private long _turn = Random.Shared.Next();

    public static Balancer Empty { get; } = new([], Failure.NoCopy);

    public Failure WhenEmpty => whenEmpty;

    /// <summary>The next copy that has not been tried, or null. A copy that has failed lately comes last.</summary>
    public Target? Pick(long now, List<Backend>? tried = null, Affinity? affinity = null)
    {
        if (tried?.Count >= MaxAttempts) return null;

        var order = affinity is null ? targets : [.. targets.OrderByDescending(target => affinity.RankOf(target.Backend))];
        var first = affinity is null ? Interlocked.Increment(ref _turn) : 0;
        Target? suspect = null;
        for (var skipped = 0; skipped < order.Length; skipped++)
        {
            var target = order[(first + skipped) % order.Length];
            if (tried?.Contains(target.Backend) == true) continue;

            suspect ??= target;
            if (!target.Backend.MayTry(now)) continue;

            // The neighbour of a failed copy must not get both shares.
            if (skipped > 0) Interlocked.Add(ref _turn, skipped);
            return target;
        }

        return suspect;
    }
}
