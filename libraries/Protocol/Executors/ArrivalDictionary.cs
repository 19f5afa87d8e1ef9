using System.Collections;
using System.Diagnostics.CodeAnalysis;

namespace MesosOrleans.Executors;

/// <summary>A dictionary that hands out its values in the order in which their keys came, and removes one in constant time, whatever came after it. Not safe for several threads.</summary>
public sealed class ArrivalDictionary<TKey, TValue> : IReadOnlyDictionary<TKey, TValue>
    where TKey : notnull
{
    private readonly Dictionary<TKey, LinkedListNode<KeyValuePair<TKey, TValue>>> _places = [];
    private readonly LinkedList<KeyValuePair<TKey, TValue>> _order = new();

    /// <inheritdoc/>
    public int Count => _order.Count;

    /// <inheritdoc/>
    public IEnumerable<TKey> Keys => _order.Select(entry => entry.Key);

    /// <inheritdoc/>
    public IEnumerable<TValue> Values => _order.Select(entry => entry.Value);

    /// <inheritdoc/>
    public TValue this[TKey key] => _places[key].Value.Value;

    /// <summary>Adds what is not there yet.</summary>
    /// <exception cref="ArgumentException">The key is there.</exception>
    public void Add(TKey key, TValue value)
    {
        var place = new LinkedListNode<KeyValuePair<TKey, TValue>>(new(key, value));
        _places.Add(key, place);
        _order.AddLast(place);
    }

    /// <summary>Removes what is there.</summary>
    public bool Remove(TKey key) => Remove(key, out _);

    /// <summary>Removes what is there, and hands it out.</summary>
    public bool Remove(TKey key, [MaybeNullWhen(false)] out TValue value)
    {
        var found = _places.Remove(key, out var place);
        value = found ? place!.Value.Value : default;
        if (found)
            _order.Remove(place!);
        return found;
    }

    /// <summary>Removes all.</summary>
    public void Clear()
    {
        _places.Clear();
        _order.Clear();
    }

    /// <inheritdoc/>
    public bool ContainsKey(TKey key) => _places.ContainsKey(key);

    /// <inheritdoc/>
    public bool TryGetValue(TKey key, [MaybeNullWhen(false)] out TValue value)
    {
        var found = _places.TryGetValue(key, out var place);
        value = found ? place!.Value.Value : default;
        return found;
    }

    /// <inheritdoc/>
    public IEnumerator<KeyValuePair<TKey, TValue>> GetEnumerator() => _order.GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
