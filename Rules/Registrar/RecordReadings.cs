using System.Collections.Immutable;

namespace MesosOrleans.Registrar;

/// <summary>
/// The paged reads that are under way. A read keeps the records that it selected, so all its pages show one moment whatever is written
/// meanwhile. It shares their values with the registry.
/// </summary>
internal sealed class RecordReadings
{
    /// <summary>A reader that asks for no page within this time has failed.</summary>
    private static readonly TimeSpan IdleTimeout = TimeSpan.FromMinutes(1);

    private readonly Dictionary<Guid, (List<ImmutableArray<RegistryRecord>> Pages, DateTimeOffset UsedAt)> _open = [];

    /// <summary>Returns page 0.</summary>
    public RecordPage Begin(Guid reading, IEnumerable<RegistryRecord> records, DateTimeOffset now)
    {
        foreach (var (abandoned, _) in _open.Where(pair => now - pair.Value.UsedAt > IdleTimeout).ToList())
        {
            _open.Remove(abandoned);
        }

        _open[reading] = (RecordSizes.Split(records, RecordSizes.MaxBatch), now);
        return Continue(reading, 0, now)!;
    }

    /// <summary>Returns null if the read has ended or was begun by another registrar.</summary>
    public RecordPage? Continue(Guid reading, int page, DateTimeOffset now)
    {
        if (!_open.Remove(reading, out var open))
        {
            return null;
        }

        var hasMore = page + 1 < open.Pages.Count;
        if (hasMore)
        {
            _open[reading] = (open.Pages, now);
        }

        return new(open.Pages[page], hasMore ? reading : null);
    }
}
