namespace MesosOrleans.Sessions;

/// <summary>Where a stream goes on; the default is the beginning of a new one.</summary>
internal readonly record struct StreamPosition(Guid? Stream, long Next);

/// <summary>
/// The streams of one grain to many receivers. Any slave may speak to any framework, which makes millions of streams, nearly all of them silent: so an outbox lives only while something waits in it, and leaves
/// its position to the next. The receiver sees one stream, and can still tell that it has missed something (<see cref="Inbox.Misses"/>). For a grain's own scheduler alone.
/// </summary>
/// <param name="make">Makes an empty outbox to a receiver.</param>
internal sealed class Outboxes<TKey, T>(Func<TKey, Outbox<T>> make)
    where TKey : notnull
    where T : notnull
{
    private readonly Dictionary<TKey, (Outbox<T>? Outbox, StreamPosition Position)> _streams = [];
    private bool _closed;

    /// <summary>All that were ever sent anything, but those whose stream was closed.</summary>
    public IEnumerable<TKey> Receivers => _streams.Keys;

    /// <summary>Everything was answered. Looks at each stream.</summary>
    public bool IsEmpty => Living.All(outbox => outbox.Count == 0);

    private IEnumerable<Outbox<T>> Living => _streams.Values.Select(stream => stream.Outbox).OfType<Outbox<T>>();

    /// <summary>The outbox to a receiver, to add to at once: it is not to be kept beyond an <c>await</c>.</summary>
    public Outbox<T> To(TKey receiver) => Find(receiver) ?? Open(receiver);

    /// <summary>Null: nothing waits for this receiver.</summary>
    public Outbox<T>? Find(TKey receiver) => _streams.TryGetValue(receiver, out var stream) ? stream.Outbox : null;

    /// <summary>Whether the receiver has a stream, silent or not.</summary>
    public bool Knows(TKey receiver) => _streams.ContainsKey(receiver);

    /// <summary>Ends when everything added so far was answered.</summary>
    public Task Flush() => Task.WhenAll(Living.Select(outbox => outbox.Flush()));

    /// <summary>Drops what waits for a receiver; what it is sent later is a new stream.</summary>
    public void Close(TKey receiver)
    {
        _streams.Remove(receiver, out var stream);
        stream.Outbox?.Close();
    }

    /// <summary>The grain ends: all that waits is dropped, and so is what comes later.</summary>
    public void Close()
    {
        _closed = true;
        foreach (var outbox in Living)
        {
            outbox.Close();
        }
    }

    private Outbox<T> Open(TKey receiver)
    {
        var outbox = make(receiver);
        outbox.Continue(_streams.GetValueOrDefault(receiver).Position, position => _streams[receiver] = (null, position));
        _streams[receiver] = (outbox, default);
        if (_closed)
        {
            outbox.Close();
        }

        return outbox;
    }
}
