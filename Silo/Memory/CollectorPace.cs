namespace MesosOrleans.Silo.Memory;

/// <summary>
/// When young garbage is collected before .NET would. A collection stops the process while it looks at each old object that refers to a young one; among 50,000 busy slaves those grow with the time since
/// the young ones were last made old, and .NET goes by bytes alone (docs/performance.md, "Which collector").
/// </summary>
internal sealed class CollectorPace
{
    /// <summary>Between two looks.</summary>
    public static readonly TimeSpan Period = TimeSpan.FromMilliseconds(250);

    /// <summary>Less than so many new bytes are not worth a collection.</summary>
    public const long LeastBytes = 4 << 20;

    private int _collections;
    private long _allocated;

    /// <summary>Asked once in each <see cref="Period"/>. True: there was no collection since the last time, and enough is new; the caller collects once.</summary>
    /// <param name="collections">All so far.</param>
    /// <param name="allocated">All bytes so far.</param>
    public bool IsDue(int collections, long allocated)
    {
        if (collections != _collections)
        {
            (_collections, _allocated) = (collections, allocated);
            return false;
        }

        if (allocated - _allocated < LeastBytes)
        {
            return false;
        }

        (_collections, _allocated) = (collections + 1, allocated);
        return true;
    }
}
