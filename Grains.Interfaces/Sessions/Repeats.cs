namespace MesosOrleans.Sessions;

/// <summary>
/// Finds the items of a stream that only repeat one which still waits. Schedulers repeat a kill until its task ends, and acknowledge an update each time it comes: before a receiver that does not take
/// them, what waits would grow with time. Without the repeats it grows only with the tasks there.
/// <para>Invariant: each remembered item waits, and nothing behind it has the same subject or renews that.</para>
/// </summary>
internal abstract class Repeats<T>
    where T : notnull
{
    private readonly Dictionary<T, T> _newest = [];

    /// <summary>An item is about to wait. False: it need not, since the newest one about its subject says the same.</summary>
    public bool Enter(T item)
    {
        if (!HasSubject(item, out var subject))
        {
            foreach (var renewed in _newest.Count == 0 ? [] : RenewedBy(item))
            {
                _newest.Remove(renewed);
            }

            return true;
        }

        var isRepeat = _newest.TryGetValue(subject, out var newest) && newest.Equals(item);
        _newest[subject] = item;
        return !isRepeat;
    }

    /// <summary>An item has arrived: the next one about its subject counts, whatever it says.</summary>
    public void Leave(T item)
    {
        if (HasSubject(item, out var subject))
        {
            _newest.Remove(subject);
        }
    }

    /// <summary>False for an item that counts each time.</summary>
    /// <param name="item">Any.</param>
    /// <param name="subject">The item without what a later one may overrule.</param>
    protected abstract bool HasSubject(T item, out T subject);

    /// <summary>The subjects that are something else behind this item, as the kill of a task is behind a launch under its ID.</summary>
    protected abstract IEnumerable<T> RenewedBy(T item);
}
