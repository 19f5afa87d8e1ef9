namespace MesosOrleans.AgentHost.Containerizers.Mesos;

/// <summary>As which of all a container has asked for a spare, and when.</summary>
internal readonly record struct Turn(long Number, long Timestamp);

/// <summary>What short containers leave that the next can use, for as long as they come in a stream. One that runs alone leaves nothing. Safe for several threads.</summary>
internal sealed class SparesService<T> : IDisposable
    where T : class
{
    /// <summary>When none was kept for so long the stream is over, and all are discarded.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(100);

    /// <summary>Who runs for longer pays little for new things, and somebody may have had the time to change what it has.</summary>
    public static readonly TimeSpan Short = TimeSpan.FromSeconds(1);

    private const int SparesMax = 64;

    private readonly List<T> _spares = [];
    private readonly Lock _gate = new();
    private readonly Action<T> _discard;
    private readonly TimeProvider _time;
    private readonly ITimer _over;
    private long _turns;
    private bool _isDisposed;

    /// <param name="time">Times the patience.</param>
    /// <param name="discard">Ends one that nobody has taken.</param>
    public SparesService(TimeProvider time, Action<T> discard)
    {
        (_time, _discard) = (time, discard);
        _over = time.CreateTimer(_ => DiscardAll(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>The newest that fits; null if there is none.</summary>
    /// <param name="fits">Whether one can be used.</param>
    /// <param name="turn">For <see cref="IsWanted"/>.</param>
    public T? Take(Predicate<T> fits, out Turn turn)
    {
        lock (_gate)
        {
            turn = new Turn(++_turns, _time.GetTimestamp());
            var index = _spares.FindLastIndex(fits);
            if (index < 0) return null;
            var spare = _spares[index];
            _spares.RemoveAt(index);
            return spare;
        }
    }

    /// <summary>Whether that turn was a short time ago, and another has asked since.</summary>
    public bool IsWanted(Turn turn) => turn.Number != Volatile.Read(ref _turns) && _time.GetElapsedTime(turn.Timestamp) <= Short;

    /// <summary>It is taken by the next, or discarded.</summary>
    public void Keep(T spare)
    {
        T? oldest = null;
        lock (_gate)
        {
            _spares.Add(spare);
            if (_isDisposed || _spares.Count > SparesMax)
            {
                oldest = _spares[0];
                _spares.RemoveAt(0);
            }

            _over.Change(Patience, Timeout.InfiniteTimeSpan);
        }

        if (oldest is not null) _discard(oldest);
    }

    public void Dispose()
    {
        lock (_gate) _isDisposed = true;
        _over.Dispose();
        DiscardAll();
    }

    private void DiscardAll()
    {
        T[] all;
        lock (_gate)
        {
            all = [.. _spares];
            _spares.Clear();
        }

        Array.ForEach(all, _discard);
    }
}
