using System.Globalization;
using MesosOrleans.Linux;

namespace MesosOrleans.Silo.Memory;

/// <summary>
/// Keeps the collector of a large heap from delaying calls: young garbage goes at the <see cref="CollectorPace"/>.
/// With <see cref="LowersPriority"/>, on Linux, the threads that collect old garbage in the background give way to the others.
/// A server has up to one of them for each processor, and as equals they take half of the machine while they work.
/// </summary>
/// <remarks>
/// They also work while the silo stands still, and give way to other processes of its scheduling group then: so a silo should have one of
/// its own (docs/internals/runtime.md).
/// </remarks>
internal sealed partial class CollectorService(TimeProvider time, ILogger<CollectorService> log) : BackgroundService
{
    /// <summary>What .NET calls those threads.</summary>
    public const string ThreadName = ".NET BGC";

    private readonly CollectorPace _pace = new();
    private int _fullCollections;

    /// <summary>
    /// Once a collection leaves so many bytes the heap is large, and they give way, for good. With a small heap on a busy machine that
    /// made the silo stand still for longer (docs/internals/runtime.md).
    /// </summary>
    public long LargeHeap { get; init; } = 256 << 20;

    /// <summary>Off by default: on a busy machine, a starved collector thread can prolong a pause of the whole silo.</summary>
    public bool LowersPriority { get; init; }

    private bool IsLarge => GC.GetGCMemoryInfo().HeapSizeBytes >= LargeHeap;

    /// <summary>What is done in each period.</summary>
    public void Look()
    {
        if (_pace.IsDue(GC.CollectionCount(0), GC.GetTotalAllocatedBytes(), IsLarge))
        {
            // Only this form is carried out during a background collection, which lasts for many seconds: .NET makes a blocking one wait for its end, and skips one that is not compacting.
            GC.Collect(1, GCCollectionMode.Forced, blocking: false, compacting: true);
        }

        // The threads are made when a full collection needs them.
        if (LowersPriority && GC.CollectionCount(2) is var full && full != _fullCollections && OperatingSystem.IsLinux())
        {
            _fullCollections = full;
            if (IsLarge)
            {
                GiveWay();
            }
        }
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(CollectorPace.Period, time);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            Look();
        }
    }

    private void GiveWay()
    {
        try
        {
            foreach (var thread in Directory.GetDirectories("/proc/self/task").Where(IsCollector))
            {
                Niceness.GiveWay(int.Parse(Path.GetFileName(thread), CultureInfo.InvariantCulture));
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // As when there are no file descriptors left: no reason to end a silo.
            LogNotFound(log, e.Message);
        }
    }

    private static bool IsCollector(string thread)
    {
        try
        {
            return File.ReadAllText(Path.Combine(thread, "comm")).TrimEnd() == ThreadName;
        }
        catch (IOException)
        {
            // It has ended meanwhile.
            return false;
        }
    }

    [LoggerMessage(140, LogLevel.Information, "The collector's threads were not found, and are looked for again after the next full collection: {Reason}")]
    private static partial void LogNotFound(ILogger log, string reason);
}
