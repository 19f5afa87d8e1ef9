using System.Diagnostics.CodeAnalysis;
using MesosOrleans.Protocol;

namespace MesosOrleans.Frameworks;

/// <summary>
/// What a framework has on its slaves, found by its ID, and all of one slave without a look at the others: one framework may have something on each of 50,000 slaves, and each of them speaks.
/// </summary>
public sealed class BySlave<TKey, TValue>
    where TKey : notnull
{
    private readonly Dictionary<TKey, (SlaveId Slave, LinkedListNode<TValue> Node)> _all = [];
    private readonly Dictionary<SlaveId, LinkedList<TValue>> _slaves = [];

    public int Count => _all.Count;

    public IEnumerable<TValue> Values => _all.Values.Select(entry => entry.Node.Value);

    public IEnumerable<SlaveId> Slaves => _slaves.Keys;

    public bool ContainsKey(TKey key) => _all.ContainsKey(key);

    public bool TryGetValue(TKey key, [MaybeNullWhen(false)] out TValue value)
    {
        var isHere = _all.TryGetValue(key, out var entry);
        value = isHere ? entry.Node.Value : default;
        return isHere;
    }

    /// <summary>Adds it, in place of what has the key.</summary>
    public void Set(TKey key, SlaveId slave, TValue value)
    {
        Remove(key, out _);
        if (!_slaves.TryGetValue(slave, out var there))
        {
            _slaves.Add(slave, there = new LinkedList<TValue>());
        }

        _all.Add(key, (slave, there.AddLast(value)));
    }

    public bool Remove(TKey key, [MaybeNullWhen(false)] out TValue value)
    {
        if (!_all.Remove(key, out var entry))
        {
            value = default;
            return false;
        }

        var there = entry.Node.List!;
        there.Remove(entry.Node);
        if (there.Count == 0)
        {
            _slaves.Remove(entry.Slave);
        }

        value = entry.Node.Value;
        return true;
    }

    /// <summary>All that is on one slave now, oldest first.</summary>
    public TValue[] Of(SlaveId slave) => _slaves.TryGetValue(slave, out var there) ? [.. there] : [];

    public void Clear()
    {
        _all.Clear();
        _slaves.Clear();
    }
}
