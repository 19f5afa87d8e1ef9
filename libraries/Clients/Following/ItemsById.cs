namespace MesosOrleans.Following;

/// <summary>An item that the earlier reading lacked, or had in another state.</summary>
internal readonly record struct ItemChange<T>(T Item, bool IsNew);

/// <summary>
/// The agents, frameworks or tasks of one reading of the cluster, and how they differ from those of an earlier reading. The command
/// line, the web UI and the operator API each put the differences into their own words. Immutable.
/// </summary>
internal sealed class ItemsById<TId, T>
    where TId : notnull
{
    private readonly IReadOnlyList<T> _items;
    private readonly Dictionary<TId, int> _places;

    /// <param name="items">The list must not change afterwards.</param>
    /// <param name="idOf">Returns an item's ID.</param>
    /// <param name="hasEnded">
    /// A framework may reuse the ID of a task that has ended. The ID then means the unfinished task, or else the last one.
    /// </param>
    public ItemsById(IReadOnlyList<T> items, Func<T, TId> idOf, Func<T, bool>? hasEnded = null)
    {
        _items = items;
        _places = new(items.Count);
        for (var place = 0; place < items.Count; place++)
        {
            var id = idOf(items[place]);
            if (!_places.TryGetValue(id, out var known) || hasEnded?.Invoke(items[known]) == true)
            {
                _places[id] = place;
            }
        }
    }

    public bool TryFind(TId id, out T item)
    {
        var isFound = _places.TryGetValue(id, out var place);
        item = isFound ? _items[place] : default!;
        return isFound;
    }

    /// <summary>The items that are new or differ, in the order of this reading.</summary>
    /// <param name="before">The earlier reading.</param>
    /// <param name="differ">Takes the earlier item and the current one. Without it, only new items are returned.</param>
    public IEnumerable<ItemChange<T>> ChangesSince(ItemsById<TId, T> before, Func<T, T, bool>? differ = null)
    {
        foreach (var (id, place) in _places)
        {
            var item = _items[place];
            if (!before.TryFind(id, out var former))
            {
                yield return new(item, IsNew: true);
            }
            else if (differ?.Invoke(former, item) == true)
            {
                yield return new(item, IsNew: false);
            }
        }
    }

    /// <summary>The items of the earlier reading that this one lacks.</summary>
    public IEnumerable<T> RemovedSince(ItemsById<TId, T> before) => before.ChangesSince(this).Select(change => change.Item);
}
