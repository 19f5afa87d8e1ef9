using System.Globalization;
using System.Text.Json.Nodes;
using MesosOrleans.Connection;
using MesosOrleans.Flags;
using MesosOrleans.Silo.Memory;
using MesosOrleans.Values;
using Microsoft.Extensions.Logging.Abstractions;

namespace MesosOrleans.Bench.Scale;

/// <summary>
/// <c>mesos bench launches</c>: the load of the Mesos paper's figure on scalability. Every slave always runs a task of 30 s, so with 50,000 of them 1,667 are launched a second; what a launch takes is
/// measured for them, and for one framework more that launches a task a second.
/// </summary>
internal static class LaunchesBench
{
    /// <summary>A gateway reads 5,000 messages a second of one connection, which a real scheduler has for itself; all frameworks here send more.</summary>
    private const int Connections = 8;

    /// <summary>Of a slave; a task takes all of it.</summary>
    private static readonly Resources Each = Resources.Parse("cpus:1;mem:64");

    private static readonly TimeSpan TaskTime = TimeSpan.FromSeconds(30);

    public static async Task<JsonObject> Run(FlagValues flags, CancellationToken cancel)
    {
        var (slaves, count, time) = (flags.Get(BenchFlags.BusySlaves), flags.Get(BenchFlags.BusyFrameworks), TimeSpan.FromSeconds(flags.Get(BenchFlags.BusySeconds)));
        await using var silos = await BenchSilos.Start();
        // Real agents have a small heap each. These share one that is as large as the silo's, and it is kept in the same way.
        using var collector = new CollectorService(TimeProvider.System, NullLogger<CollectorService>.Instance);
        await collector.StartAsync(cancel);
        // What is connected to the silo ends with this process: the farewell of so many would take longer than the bench.
        var connection = await MasterConnection.Connect(silos.Masters, cancel: cancel);
        _ = await BenchAgents.Emulated(silos.Masters, slaves, Each, cancel);
        var shared = await Task.WhenAll(Enumerable.Range(0, Connections).Select(_ => MasterConnection.Connect(silos.Masters, cancel: cancel)));
        var rhythm = new TaskRhythm(TaskTime);
        var frameworks = await Task.WhenAll(Enumerable.Range(0, count).Select(i => BusyFramework.Start(shared[i % Connections], rhythm.Next)));
        await Task.Delay(rhythm.Settled, cancel);

        var (paused, ownPaused, ownCpu) = (await SiloMetrics.PausedSeconds(silos.First, cancel), GC.GetTotalPauseDuration(), Environment.CpuUsage.TotalTime);
        var (mass, cpu) = (new Percentiles(), silos.CpuSeconds);
        Array.ForEach(frameworks, framework => framework.Measure(mass));
        var begin = TimeProvider.System.GetTimestamp();
        using var eachSecond = new PeriodicTimer(TimeSpan.FromSeconds(1));
        _ = flags.Get(BenchFlags.Verbose) ? Tell(mass, eachSecond) : null;
        var (launch, wish) = await ProbeFramework.Run(connection, time, cancel);
        Array.ForEach(frameworks, framework => framework.Measure(null));
        var seconds = TimeProvider.System.GetElapsedTime(begin).TotalSeconds;
        if (Array.Find(frameworks, framework => framework.Reading.IsCompleted) is { } ended)
        {
            throw new InvalidOperationException("a framework lost its events, so the load was not whole", ended.Reading.Exception);
        }

        return new JsonObject
        {
            ["bench"] = "launches",
            ["slaves"] = slaves,
            ["frameworks"] = count,
            ["seconds"] = Math.Round(seconds, 1),
            ["launches_per_s"] = Math.Round(mass.Count / seconds, 1),
            ["p50_ms"] = mass.At(0.5),
            ["p99_ms"] = mass.At(0.99),
            ["max_ms"] = mass.At(1),
            ["probe_p50_ms"] = launch.At(0.5),
            ["probe_p99_ms"] = launch.At(0.99),
            ["probe_with_offer_p50_ms"] = wish.At(0.5),
            ["probe_with_offer_p99_ms"] = wish.At(0.99),
            ["failed"] = frameworks.Sum(framework => framework.Failed),
            ["silo_cores"] = Math.Round((silos.CpuSeconds - cpu) / seconds, 2),
            ["silo_rss_mb"] = silos.ResidentMegabytes,
            ["silo_paused"] = Math.Round((await SiloMetrics.PausedSeconds(silos.First, cancel) - paused) / seconds, 3),
            ["bench_cores"] = Math.Round((Environment.CpuUsage.TotalTime - ownCpu).TotalSeconds / seconds, 2),
            ["bench_paused"] = Math.Round((GC.GetTotalPauseDuration() - ownPaused).TotalSeconds / seconds, 3),
        };
    }

    /// <summary>One p99 of five minutes does not say whether a few seconds made it, or all.</summary>
    private static async Task Tell(Percentiles mass, PeriodicTimer timer)
    {
        for (var told = 0; await timer.WaitForNextTickAsync();)
        {
            var last = mass.After(told);
            told += last.Count;
            await Console.Error.WriteLineAsync(string.Create(
                CultureInfo.InvariantCulture, $"{TimeProvider.System.GetUtcNow():HH:mm:ss.f} {last.Count} launches, p50 {last.At(0.5):0} ms, p99 {last.At(0.99):0} ms"));
        }
    }
}
