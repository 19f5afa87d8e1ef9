using System.Collections.Immutable;

namespace MesosOrleans.Log;

/// <summary>
/// Whom a write goes to: no more replicas than a quorum, so that the others cost a single write nothing. They learn soon after what was chosen,
/// many positions at once. When one of the first does not accept, or is late, the others are asked too; those that have answered are asked
/// first from then on.
/// </summary>
internal sealed class WriteQuorum(ImmutableArray<ReplicaLine> lines, TimeProvider time)
{
    // A few times what a write takes when nothing is in its way.
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(5);

    private ImmutableArray<ReplicaLine> _order = lines;

    /// <summary>For one write: those that are not asked at once; null if a quorum takes them all.</summary>
    public Spares? Spare(int quorum) => quorum < _order.Length ? new Spares(this, _order[quorum..], time) : null;

    /// <summary>The replicas that one write can do without, until they are called.</summary>
    public sealed class Spares : IDisposable
    {
        private readonly TaskCompletionSource<bool> _called = new();
        private readonly WriteQuorum _writers;
        private readonly ImmutableArray<ReplicaLine> _lines;
        private readonly ITimer _patience;

        public Spares(WriteQuorum writers, ImmutableArray<ReplicaLine> lines, TimeProvider time)
        {
            (_writers, _lines) = (writers, lines);
            _patience = time.CreateTimer(_ => Call(), null, Patience, Timeout.InfiniteTimeSpan);
        }

        public bool Contain(ReplicaLine line) => _lines.Contains(line);

        /// <summary>They are asked now, if they were not yet.</summary>
        public void Call() => _called.TrySetResult(true);

        /// <summary>Asks it when it is called; if it never is, nobody waits for the answer.</summary>
        public async Task<ReplicaAnswer<T>> Ask<T>(ReplicaLine line, Func<ILogReplica, CancellationToken, Task<T>> request)
            where T : class =>
            await _called.Task ? await line.Ask(request) : new ReplicaAnswer<T>(line, null, new OperationCanceledException($"{line.Name} was not needed."));

        /// <summary>The write is done, with the answers of these.</summary>
        public void Settle(IReadOnlyCollection<ReplicaLine> answered)
        {
            if (_called.Task.IsCompleted)
                _writers._order = [.. answered, .. _writers._order.Except(answered)];
        }

        public void Dispose()
        {
            _patience.Dispose();
            _called.TrySetResult(false);
        }
    }
}
