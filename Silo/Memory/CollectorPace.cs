namespace MesosOrleans.Silo.Memory;

/// <summary>
/// When young garbage is collected before .NET would. A collection stops the process while it looks at each old object that refers to a young one; among 50,000 busy slaves those grow with the time since
/// the young ones were last made old, and .NET goes by bytes alone. In a small heap there are few of them, and the cost is in copying what is under way: so there a burst of work is
/// left to .NET, up to a limit (docs/internals/runtime.md, "Which collector").
/// </summary>
internal sealed class CollectorPace
{
    /// <summary>Between two looks.</summary>
    public static readonly TimeSpan Period = TimeSpan.FromMilliseconds(250);

    /// <summary>Less than so many new bytes are not worth a collection.</summary>
    public const long LeastBytes = 4 << 20;

    /// <summary>So many in one period are a burst.</summary>
    public const long BurstBytes = 8 << 20;

    /// <summary>So many are collected in a burst too. .NET allows at most as many to each of its heaps (<c>Silo.csproj</c>).</summary>
    public const long MostBytes = 128 << 20;

    private int _collections;
    private long _allocated;
    private long _seen;

    /// <summary>Asked once in each <see cref="Period"/>. True: there was no collection since the last time, and enough is new; the caller collects once.</summary>
    /// <param name="collections">All so far.</param>
    /// <param name="allocated">All bytes so far.</param>
    /// <param name="isHeapLarge">Then no burst is waited for.</param>
    public bool IsDue(int collections, long allocated, bool isHeapLarge)
    {
        var enough = !isHeapLarge && allocated - _seen >= BurstBytes ? MostBytes : LeastBytes;
        _seen = allocated;
        if (collections != _collections)
        {
            (_collections, _allocated) = (collections, allocated);
            return false;
        }

        if (allocated - _allocated < enough)
        {
            return false;
        }

        (_collections, _allocated) = (collections + 1, allocated);
        return true;
    }
}
