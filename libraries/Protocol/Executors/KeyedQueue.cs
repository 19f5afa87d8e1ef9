using System.Threading.Channels;

namespace MesosOrleans.Executors;

/// <summary>Items of which several are dealt with at once, those of one key one after the other in the order in which they came. So no key waits for what another has still to come. Safe for several threads.</summary>
internal sealed class KeyedQueue<TKey, T>
    where TKey : notnull
{
    private readonly Lock _gate = new();

    // Keys that are being dealt with, and what waits behind them.
    private readonly Dictionary<TKey, Queue<T>> _behind = [];
    private readonly Channel<(TKey Key, T Item)> _ready = Channel.CreateUnbounded<(TKey, T)>();

    public void Add(TKey key, T item)
    {
        lock (_gate)
        {
            if (_behind.TryGetValue(key, out var behind))
            {
                behind.Enqueue(item);
            }
            else
            {
                _behind.Add(key, new Queue<T>());
                _ready.Writer.TryWrite((key, item));
            }
        }
    }

    /// <summary>Deals with what comes, until cancelled.</summary>
    /// <param name="width">So many at once.</param>
    /// <param name="deal">With one item; it does not fail.</param>
    /// <param name="cancel">Ends it.</param>
    /// <exception cref="OperationCanceledException">Always, in the end.</exception>
    public Task Run(int width, Func<T, Task> deal, CancellationToken cancel) => Parallel.ForEachAsync(
        _ready.Reader.ReadAllAsync(cancel),
        new ParallelOptions { MaxDegreeOfParallelism = width, CancellationToken = cancel },
        async (next, _) =>
        {
            await deal(next.Item);
            Dealt(next.Key);
        });

    private void Dealt(TKey key)
    {
        lock (_gate)
        {
            if (_behind[key].TryDequeue(out var next))
            {
                _ready.Writer.TryWrite((key, next));
            }
            else
            {
                _behind.Remove(key);
            }
        }
    }
}
