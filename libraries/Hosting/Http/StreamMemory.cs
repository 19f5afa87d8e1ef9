namespace MesosOrleans.Http;

/// <summary>
/// What waits for the readers of all event streams of a process together. Each stream has a limit of its own; but many slow readers at once shall not take more memory than there is. If they hold too much, one after
/// the other is cut off: of those that hold no less than the average, the one that has taken nothing for longest. So neither who keeps up nor who has just come makes room for who does not read. Safe for several threads.
/// </summary>
/// <param name="most">Bytes.</param>
public sealed class StreamMemory(long most)
{
    /// <summary>What a silo or an agent lets wait.</summary>
    public const long HeldMax = 512 << 20;

    private readonly HashSet<Share> _shares = [];
    private readonly Lock _gate = new();
    private long _held;
    private long _turn;

    /// <summary>Somebody begins to read a stream: what waits in it counts from now on.</summary>
    /// <param name="share">Of the stream.</param>
    /// <param name="cutOff">Ends it; called on any thread, at most once.</param>
    public void Join(Share share, Action cutOff)
    {
        ArgumentNullException.ThrowIfNull(share);
        lock (_gate)
        {
            (share.CutOff, share.LastTaken) = (cutOff, ++_turn);
            _shares.Add(share);
            _held += share.Held;
        }

        MakeRoom();
    }

    /// <summary>Nobody reads the stream any more, and what waits in it is given up.</summary>
    public void Leave(Share share)
    {
        lock (_gate)
        {
            Remove(share);
        }
    }

    /// <summary>More waits.</summary>
    /// <returns>How much it is then in this stream.</returns>
    public long Add(Share share, long bytes)
    {
        var held = Change(share, bytes);
        MakeRoom();
        return held;
    }

    /// <summary>The reader has taken something.</summary>
    public void Take(Share share, long bytes)
    {
        lock (_gate)
        {
            Change(share, -bytes);
            share.LastTaken = ++_turn;
        }
    }

    private long Change(Share share, long bytes)
    {
        lock (_gate)
        {
            _held += _shares.Contains(share) ? bytes : 0;
            return share.Held += bytes;
        }
    }

    private void Remove(Share share) => _held -= _shares.Remove(share) ? share.Held : 0;

    private void MakeRoom()
    {
        while (Slowest() is { } slowest)
        {
            slowest.CutOff!();
        }
    }

    /// <summary>Who has to go now; null: there is room.</summary>
    private Share? Slowest()
    {
        lock (_gate)
        {
            if (_held <= most)
            {
                return null;
            }

            var average = _held / _shares.Count;
            var slowest = _shares.Where(share => share.Held >= average).MinBy(share => share.LastTaken)!;
            Remove(slowest);
            return slowest;
        }
    }

    /// <summary>What one stream holds.</summary>
    public sealed class Share
    {
        internal long Held { get; set; }

        internal long LastTaken { get; set; }

        internal Action? CutOff { get; set; }
    }
}
