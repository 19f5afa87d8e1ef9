namespace MesosOrleans.Silo.Memory;

/// <summary>What is to be done about old garbage.</summary>
internal enum FullCollection
{
    /// <summary>Nothing yet.</summary>
    None,

    /// <summary>It is collected while the silo goes on; that leaves gaps.</summary>
    Background,

    /// <summary>The silo stands still while the gaps are closed.</summary>
    Compacting,
}

/// <summary>What a collection has left.</summary>
/// <param name="Number">Tells it from the others; 0: there was none.</param>
/// <param name="Used">Bytes of old objects.</param>
/// <param name="Gaps">Bytes between them.</param>
internal readonly record struct OldHeap(long Number, long Used, long Gaps);

/// <summary>
/// When old garbage is collected before .NET would, so that a silo's memory stays flat: once it is a fifth of what is in use. .NET can be told that too, but then marks a heap that grows, or a large and busy one,
/// without a break; here the larger it is, the longer the rest between two collections (docs/reference/performance.md, "Which collector").
/// </summary>
internal sealed class OldGarbagePace
{
    /// <summary>So many bytes in use ask for a second of rest: marking them takes about a hundredth of that.</summary>
    public const long BytesPerSecond = 4 << 20;

    /// <summary>In a larger heap the gaps are left to .NET, which closes them from six tenths on: a silo that stands still for seconds is taken for dead.</summary>
    public const long CompactedMax = 256 << 20;

    private const double Growth = 1.2, GapsMax = 0.3;

    private long _last;
    private TimeSpan _rested;

    /// <summary>Asked once in each <see cref="CollectorPace.Period"/>; the caller does what is answered.</summary>
    /// <param name="left">By the last full collection, whoever began it.</param>
    /// <param name="now">By the last one of any kind.</param>
    public FullCollection Due(OldHeap left, OldHeap now)
    {
        (_rested, _last) = (left.Number == _last ? _rested + CollectorPace.Period : TimeSpan.Zero, left.Number);
        if (left.Number == 0 || now.Used < left.Used * Growth || _rested.TotalSeconds < (double)now.Used / BytesPerSecond)
        {
            return FullCollection.None;
        }

        _rested = TimeSpan.Zero;
        return now.Used <= CompactedMax && now.Gaps > (now.Used + now.Gaps) * GapsMax ? FullCollection.Compacting : FullCollection.Background;
    }
}
