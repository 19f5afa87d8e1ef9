namespace MesosOrleans.Log;

/// <summary>
/// What one replica is told of what was chosen: in its order, one request at a time, and together what has come meanwhile. So each is decided upon what the one before has left, however many are written
/// in a second. Of a replica that does not keep up no more than a bounded number wait: a later catch-up fills the rest.
/// </summary>
/// <param name="line">To the replica.</param>
/// <param name="teach">Asks it to learn; never throws.</param>
internal sealed class ReplicaLessons(ReplicaLine line, Func<ReplicaLine, LearnRequest, Task<bool>> teach)
{
    private const int WaitingMax = 1024;
    private const int TogetherMax = LogReplica.RowsMax / 2;
    private const int BytesMax = 1 << 20;

    private readonly Lock _lock = new();
    private readonly Queue<LearnRequest> _waiting = [];
    private Task _teaching = Task.CompletedTask;
    private bool _teaches;

    /// <summary>Never waits, and nobody waits for it.</summary>
    public void Add(LearnRequest learn)
    {
        TaskCompletionSource teaching;
        lock (_lock)
        {
            if (_waiting.Count == WaitingMax)
            {
                line.Missed(learn.First);
                return;
            }

            _waiting.Enqueue(learn);
            if (_teaches)
                return;
            _teaches = true;
            _teaching = (teaching = new TaskCompletionSource()).Task;
        }

        _ = Teach(teaching);
    }

    /// <summary>Ends when all has been told, or has failed.</summary>
    public Task Settled()
    {
        lock (_lock)
            return _teaching;
    }

    private async Task Teach(TaskCompletionSource teaching)
    {
        while (Next() is { } next)
            await teach(line, next);
        teaching.SetResult();
    }

    private LearnRequest? Next()
    {
        lock (_lock)
        {
            if (!_waiting.TryDequeue(out var first))
            {
                _teaches = false;
                return null;
            }

            var (last, actions, bytes) = (first, first.Actions.ToBuilder(), Size(first));
            while (_waiting.TryPeek(out var next) && next.First == first.First + actions.Count && next.Proposal == first.Proposal
                && actions.Count + next.Count <= TogetherMax && bytes + Size(next) <= BytesMax)
            {
                last = _waiting.Dequeue();
                actions.AddRange(last.Actions);
                bytes += Size(last);
            }

            return ReferenceEquals(last, first) ? first : new LearnRequest(first.Log, first.Proposal, first.First, actions.DrainToImmutable(), last.Seen);
        }
    }

    private static long Size(LearnRequest learn)
    {
        var size = 0L;
        foreach (var action in learn.Actions)
            size += action.Bytes?.Length ?? 0;
        return size;
    }
}
