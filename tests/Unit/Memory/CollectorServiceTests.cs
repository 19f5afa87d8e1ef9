using System.Globalization;
using System.Runtime;
using MesosOrleans.Linux;
using MesosOrleans.Silo.Memory;
using MesosOrleans.Tests.Support;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MesosOrleans.Tests.Unit.Memory;

/// <summary>With the collector of this process, so no other test runs meanwhile.</summary>
[Collection(nameof(CollectorServiceTests)), CollectionDefinition(nameof(CollectorServiceTests), DisableParallelization = true)]
public sealed class CollectorServiceTests
{
    private const int NicestOfLinux = 19;

    [Fact]
    public void Both_young_generations_are_collected_when_a_burst_is_over()
    {
        // No thread can be made less nice again, and the other test begins with none that is.
        using var service = new CollectorService(TimeProvider.System, NullLogger<CollectorService>.Instance) { LargeHeap = long.MaxValue };
        // In such a region .NET collects nothing by itself.
        Assert.True(GC.TryStartNoGCRegion(16 * CollectorPace.LeastBytes));
        try
        {
            service.Look();
            var (young, full) = (GC.CollectionCount(1), GC.CollectionCount(2));
            for (var i = 0; i < 2 * CollectorPace.BurstBytes / 1024; i++)
                GC.KeepAlive(new string('x', 512));
            service.Look();
            Assert.Equal((young, full), (GC.CollectionCount(1), GC.CollectionCount(2)));

            service.Look();
            Assert.NotEqual(young, GC.CollectionCount(1));
        }
        finally
        {
            if (GCSettings.LatencyMode == GCLatencyMode.NoGCRegion)
                GC.EndNoGCRegion();
        }
    }

    [Fact]
    public async Task The_threads_that_collect_in_the_background_give_way_on_request_once_the_heap_is_large_and_no_others()
    {
        var time = new FakeTimeProvider();
        var usual = Threads().Single(thread => thread.Id == Environment.ProcessId).Nice;
        var log = NullLogger<CollectorService>.Instance;
        using var byDefault = new CollectorService(time, log) { LargeHeap = 0 };
        using var ofSmallHeap = new CollectorService(time, log) { LargeHeap = long.MaxValue, LowersPriority = true };
        await Eventually.Holds("there are such threads", () =>
        {
            GC.Collect(2, GCCollectionMode.Forced, blocking: false);
            return Threads().Any(thread => thread.Name == CollectorService.ThreadName);
        });
        byDefault.Look();
        ofSmallHeap.Look();
        Assert.All(Threads(), thread => Assert.Equal(usual, thread.Nice));

        using var service = new CollectorService(time, log) { LargeHeap = 1 << 20, LowersPriority = true };
        await service.StartAsync(TestContext.Current.CancellationToken);
        await Eventually.Holds("they are nicer", () =>
        {
            GC.Collect(2, GCCollectionMode.Forced, blocking: false);
            time.Advance(CollectorPace.Period);
            var collectors = Threads().Where(thread => thread.Name == CollectorService.ThreadName).ToArray();
            return collectors.Length > 0 && collectors.All(thread => thread.Nice == Math.Min(usual + Niceness.Nicer, NicestOfLinux));
        });
        Assert.All(Threads().Where(thread => thread.Name != CollectorService.ThreadName), thread => Assert.Equal(usual, thread.Nice));
    }

    private static List<(int Id, int Nice, string Name)> Threads()
    {
        // Of the fields after the name (proc_pid_stat(5)).
        const int Nice = 16;
        var threads = new List<(int, int, string)>();
        foreach (var thread in Directory.GetDirectories("/proc/self/task"))
        {
            try
            {
                var stat = File.ReadAllText(Path.Combine(thread, "stat"));
                var (open, close) = (stat.IndexOf('('), stat.LastIndexOf(')'));
                threads.Add((Number(stat[..open]), Number(stat[(close + 2)..].Split(' ')[Nice]), stat[(open + 1)..close]));
            }
            catch (IOException)
            {
                // It has ended meanwhile.
            }
        }

        return threads;
    }

    private static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);
}
