using System.Runtime;

namespace MesosOrleans.Web;

/// <summary>
/// Returns the garbage of the start to the system, once, when the process first rests. An idle process allocates too little for .NET to do
/// that. A silo on the server collector keeps the memory, because it is about to need it.
/// </summary>
internal sealed class StartGarbageService(TimeProvider time) : BackgroundService
{
    /// <summary>A process that allocates less in a period is at rest.</summary>
    private const long RestingBytes = 2 << 20;

    /// <summary>Compacting a larger heap would pause the process for too long.</summary>
    private const long MaxHeapBytes = 64 << 20;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(3);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        long before;
        do
        {
            before = GC.GetTotalAllocatedBytes();
            await Task.Delay(Period, time, stoppingToken);
        }
        while (GC.GetTotalAllocatedBytes() - before >= RestingBytes);

        if (!GCSettings.IsServerGC && GC.GetTotalMemory(forceFullCollection: false) <= MaxHeapBytes)
        {
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive);
        }
    }
}
