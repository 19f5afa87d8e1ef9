using System.Collections.Immutable;
using MesosOrleans.Storage;

namespace MesosOrleans.Log;

/// <summary>See <see cref="Acceptor.Decide"/>.</summary>
internal delegate AcceptorDecision AcceptorRule(string member, ReplicaState state, LogRequest request);

/// <summary>
/// The acceptor over a store. It decides upon what it remembers of the last commit, or expects of one that is under way, so a write is one
/// round trip to the store, and the next need not wait for it; if the store stands otherwise, it says how, and the acceptor decides again.
/// Only a commit proves that what was remembered is true: an answer that writes nothing is given upon a fresh read. Calls may overlap.
/// </summary>
public sealed class LogReplica : ILogReplica
{
    // Each further attempt means that somebody else's commit came between; so many in a row is a store that does not do what it says.
    private const int AttemptsMax = 64;

    /// <summary>How many positions are remembered: those that will be learned next.</summary>
    internal const int RowsMax = 128;

    // What the last commits left, or will leave if all goes well: the metadata, and the last rows.
    private ReplicaState? _remembered;

    private readonly IReplicaStore _store;
    private readonly AcceptorRule _decide;

    public LogReplica(IReplicaStore store)
        : this(store, Acceptor.Decide)
    {
    }

    /// <summary>With rules that a test has broken, to see that breaking them is noticed.</summary>
    internal LogReplica(IReplicaStore store, AcceptorRule decide) => (_store, _decide) = (store, decide);

    public string Name => _store.Name;

    public async Task<LogReply> Ask(LogRequest request, CancellationToken cancellation)
    {
        var state = Recall(request);
        if (state is null || _decide(Name, state, request).Change is null)
            state = await _store.Load(request.First, request.Count, cancellation);

        for (var attempt = 0; attempt < AttemptsMax; attempt++)
        {
            var decision = _decide(Name, state, request);
            if (decision.Change is null)
                return decision.Reply;

            var expected = Remember(decision.Change.Clears ? null : Volatile.Read(ref _remembered), decision.Change.Over(state, state));
            Volatile.Write(ref _remembered, expected);
            var result = await _store.Commit(state, decision.Change, cancellation);
            state = result.State;
            if (!result.Applied)
            {
                // Somebody else has changed it: the rest of what was remembered may be gone too.
                Volatile.Write(ref _remembered, null);
                continue;
            }

            // Unless another call has gone on from there.
            Interlocked.CompareExchange(ref _remembered, expected with { Metadata = state.Metadata }, expected);
            return decision.Reply with { Metadata = state.Metadata, Changed = decision.Change.Durable };
        }

        throw new StoreException($"{Name}: {AttemptsMax} commits in a row found another state than the one before had shown.");
    }

    public Task<IReadOnlyList<PositionRow>> Read(long from, long to, CancellationToken cancellation) => _store.Read(from, to, cancellation);

    public Task<IReadOnlyList<long>> Missing(long from, long to, int limit, CancellationToken cancellation) =>
        _store.Missing(from, to, limit, cancellation);

    public async Task<ReplicaMetadata> Describe(CancellationToken cancellation) => (await _store.Load(0, 0, cancellation)).Metadata;

    /// <summary>The state of after, and with it the rows of before that touch it.</summary>
    private static ReplicaState Remember(ReplicaState? before, ReplicaState after)
    {
        if (before is null)
            return after;
        var (first, next) = (before.First, before.First + before.Rows.Length);
        if (after.Rows.IsEmpty)
            return before with { Metadata = after.Metadata };
        if (after.First < first || after.First > next)
            return after;

        var rows = ImmutableArray.CreateBuilder<PositionRow?>(before.Rows.Length + after.Rows.Length);
        rows.AddRange(before.Rows.AsSpan()[..(int)(after.First - first)]);
        rows.AddRange(after.Rows);
        if (after.First + after.Rows.Length is var end && end < next)
            rows.AddRange(before.Rows.AsSpan()[(int)(end - first)..]);
        var gone = Math.Max(0, rows.Count - RowsMax);
        rows.RemoveRange(0, gone);
        return new ReplicaState(after.Metadata, first + gone, rows.DrainToImmutable());
    }

    private ReplicaState? Recall(LogRequest request)
    {
        if (Volatile.Read(ref _remembered) is not { } remembered)
            return null;

        var rows = ImmutableArray.CreateBuilder<PositionRow?>(request.Count);
        for (var position = request.First; position < request.First + request.Count; position++)
        {
            if (position >= remembered.First && position < remembered.First + remembered.Rows.Length)
                rows.Add(remembered[position]);
            else if (position > remembered.Metadata.End)
                rows.Add(null);
            else
                return null;
        }

        return new ReplicaState(remembered.Metadata, request.First, rows.MoveToImmutable());
    }
}
