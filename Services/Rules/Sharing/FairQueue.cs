namespace MesosOrleans.Services;

/// <summary>A round-robin queue. An item waits for at most one item of each other principal, after those of its own.</summary>
internal sealed class FairQueue<T>
{
    private readonly Dictionary<string, Queue<T>> _lanes = [];
    private readonly Queue<string> _order = new();

    public int Count { get; private set; }

    public void Enqueue(string principal, T item)
    {
        if (_lanes.TryAdd(principal, new()))
        {
            _order.Enqueue(principal);
        }

        _lanes[principal].Enqueue(item);
        Count++;
    }

    public T Dequeue()
    {
        var principal = _order.Dequeue();
        var lane = _lanes[principal];
        if (lane.Count > 1)
        {
            _order.Enqueue(principal);
        }
        else
        {
            _lanes.Remove(principal);
        }

        Count--;
        return lane.Dequeue();
    }
}
