namespace MesosOrleans.Bench.Scale;

/// <summary>Counters of all silos together. Reading the heap collects it, so that happens outside the span of the other counters.</summary>
internal sealed record SiloTotals(HeapState Heap, double PausedSeconds, double Calls)
{
    public static async Task<SiloTotals> Before(BenchSilos silos, CancellationToken cancel)
    {
        var heap = await ReadHeap(silos, cancel);
        return await ReadCounters(silos, cancel) with { Heap = heap };
    }

    public static async Task<SiloTotals> After(BenchSilos silos, CancellationToken cancel) =>
        await ReadCounters(silos, cancel) with { Heap = await ReadHeap(silos, cancel) };

    public static async Task<SiloTotals> ReadCounters(BenchSilos silos, CancellationToken cancel)
    {
        var (paused, calls) = (0.0, 0.0);
        foreach (var silo in silos.All)
        {
            calls += (await SiloMetrics.Messages(silo, cancel)).Calls;
            paused += await SiloMetrics.PausedSeconds(silo, cancel);
        }

        return new(default, paused, calls);
    }

    private static async Task<HeapState> ReadHeap(BenchSilos silos, CancellationToken cancel)
    {
        var heaps = await Task.WhenAll(silos.All.Select(silo => HeapFilter.Ask(silo, cancel)));
        return new(heaps.Sum(heap => heap.InUse), heaps.Sum(heap => heap.Allocated));
    }
}
